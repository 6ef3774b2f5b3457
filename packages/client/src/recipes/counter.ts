/**
 * Implements a shared counter. The value is stored in the format of Curator's
 * DistributedAtomicLong, Curator's SharedCount or kazoo's Counter. Concurrent increments from one
 * client are combined into one write.
 */

import type { ZooKeeperClient } from '../client/client.ts';
import { refusal } from '../client/errors.ts';
import { type Waiter, waitFor } from '../client/waits.ts';
import { rule } from '../session/value-rules.ts';
import { compareAndSet } from './compare-and-set.ts';
import { checkChoice, checkOptions } from './options.ts';
import { type AclOptions, ensurePath } from './paths.ts';
import { perClient } from './per-client.ts';
import { fresh, nullIfMissing, steady } from './steady.ts';
import { until } from './waiting.ts';

/** Options of `count`. */
export interface CounterOptions extends AclOptions {
  /** How the value is stored: `long` (8 bytes, the default), `int` (4 bytes) or decimal `text`. */
  readonly form?: 'long' | 'int' | 'text' | undefined;
}

type FormName = NonNullable<CounterOptions['form']>;

interface Form {
  /** Describes the values that `fits` accepts, for error messages. */
  readonly range: string;
  fits(value: number): boolean;
  /** Returns NaN if the data is in another format. */
  read(bytes: Buffer): number;
  write(value: number): Uint8Array;
}

const DECIMAL = /^\s*[-+]?(?:\d+\.?\d*|\.\d+)(?:e[-+]?\d+)?\s*$/i;

const FORMS: Readonly<Record<FormName, Form>> = {
  long: {
    range: 'a safe integer',
    fits: Number.isSafeInteger,
    read: (bytes) => (bytes.length === 8 ? Number(bytes.readBigInt64BE()) : Number.NaN),
    write: (value) => {
      const bytes = Buffer.alloc(8);
      bytes.writeBigInt64BE(BigInt(value));
      return bytes;
    },
  },
  int: {
    range: 'a 32-bit integer',
    fits: (value) => value === (value | 0),
    read: (bytes) => (bytes.length === 4 ? bytes.readInt32BE() : Number.NaN),
    write: (value) => {
      const bytes = Buffer.alloc(4);
      bytes.writeInt32BE(value);
      return bytes;
    },
  },
  text: {
    range: 'a number in the safe integer range',
    fits: (value) => Math.abs(value) <= Number.MAX_SAFE_INTEGER,
    read: (bytes) => (DECIMAL.test(bytes.toString()) ? Number(bytes.toString()) : Number.NaN),
    write: (value) => Buffer.from(String(value)),
  },
};

const countersOf = perClient<Counter>();

/**
 * Adds `by` (default 1) to the counter at `path`, and returns the new value. A new counter starts
 * at 0. To read the counter without changing it, pass 0.
 * @throws CONNECTIONLOSS with `outcome: 'unknown'` if the counter may or may not have changed
 * @throws BADARGUMENTS if the stored data does not match `options.form`, or the new value is out of
 * range
 */
export async function count(
  zk: ZooKeeperClient,
  path: string,
  by = 1,
  options: CounterOptions = {},
): Promise<number> {
  const given = checkOptions('count', options);
  const form = checkChoice('count', 'form', options.form, ['long', 'int', 'text']);
  const { range, fits } = FORMS[form];
  const fault = rule(range, (value) => typeof value === 'number' && fits(value))(by, 'the amount');
  if (fault !== '') throw refusal('BADARGUMENTS', 'count', path, fault);
  const { signal } = given;
  signal?.throwIfAborted();
  if (by === 0) {
    const read = () => fresh(zk, () => zk.getData(path).catch(nullIfMissing));
    const found = await until(signal, steady(zk, read, signal));
    if (found === null) await ensurePath(zk, path, given);
    return numberIn(path, form, found?.data ?? null);
  }
  const counter = countersOf(zk).get(form + path) ?? new Counter(zk, path, form, given.acl);
  return await counter.add(by, signal);
}

function numberIn(path: string, form: FormName, data: Uint8Array | null): number {
  if (data === null || data.length === 0) return 0;
  const { read, fits, range } = FORMS[form];
  const value = read(Buffer.from(data));
  if (fits(value)) return value;
  const why = `its ${data.length} bytes are not ${range} in "${form}" format. Check options.form`;
  throw refusal('BADARGUMENTS', 'count', path, why);
}

interface Addition {
  readonly by: number;
  sum: number;
}

/** The pending additions of one client to one znode. It exists as long as there are any. */
class Counter {
  readonly #zk: ZooKeeperClient;
  readonly #path: string;
  readonly #form: FormName;
  readonly #pending = new Map<Waiter, Addition>();
  readonly #idle = new AbortController();

  constructor(zk: ZooKeeperClient, path: string, form: FormName, acl: AclOptions['acl']) {
    this.#zk = zk;
    this.#path = path;
    this.#form = form;
    countersOf(zk).set(form + path, this);
    void this.#run({ signal: this.#idle.signal, acl });
  }

  async add(by: number, signal: AbortSignal | undefined): Promise<number> {
    const addition = { by, sum: 0 };
    await waitFor(
      signal,
      (waiter) => this.#pending.set(waiter, addition),
      (waiter) => {
        if (!this.#pending.delete(waiter) || this.#pending.size > 0) return;
        countersOf(this.#zk).delete(this.#form + this.#path);
        this.#idle.abort();
      },
    );
    return addition.sum;
  }

  async #run(options: AclOptions): Promise<void> {
    while (!this.#idle.signal.aborted) {
      let batch: Waiter[] | null = null;
      try {
        await compareAndSet(this.#zk, this.#path, options, (data) => {
          const sum = this.#sum(numberIn(this.#path, this.#form, data));
          batch = [...this.#pending.keys()];
          return batch.length === 0 ? undefined : FORMS[this.#form].write(sum);
        });
        for (const waiter of batch ?? ([] as Waiter[])) waiter.resolve();
      } catch (error) {
        for (const waiter of batch ?? [...this.#pending.keys()]) waiter.reject(error);
      }
    }
  }

  /** Records the running total for each addition, and rejects those that would go out of range. */
  #sum(start: number): number {
    const { fits, range } = FORMS[this.#form];
    let sum = start;
    for (const [waiter, addition] of this.#pending) {
      if (fits(sum + addition.by)) addition.sum = sum += addition.by;
      else {
        const why = `${sum} plus ${addition.by} is not ${range}`;
        waiter.reject(refusal('BADARGUMENTS', 'count', this.#path, why));
      }
    }
    return sum;
  }
}
