/**
 * A whole number that many change: as kazoo's Counter keeps it, a text, or as Curator's SharedCount
 * and DistributedAtomicLong do, four bytes and eight.
 */

import type { ZooKeeperClient } from '../client/client.ts';
import type { CallOptions } from '../client/client-options.ts';
import { ensurePath, hasCode, steady } from './steady.ts';
import { checkSpelling } from './options.ts';

export interface CounterOptions extends CallOptions {
  /** Whose number it is. Default `long`, of DistributedAtomicLong. */
  readonly form?: 'long' | 'int' | 'text' | undefined;
}

interface Form {
  read(bytes: Buffer): number;
  write(value: number): Uint8Array;
}

const FORMS: Readonly<Record<NonNullable<CounterOptions['form']>, Form>> = {
  long: {
    read: (bytes) => Number(bytes.readBigInt64BE()),
    write: (value) => {
      const bytes = Buffer.alloc(8);
      bytes.writeBigInt64BE(BigInt(value));
      return bytes;
    },
  },
  int: {
    read: (bytes) => bytes.readInt32BE(),
    write: (value) => {
      const bytes = Buffer.alloc(4);
      bytes.writeInt32BE(value);
      return bytes;
    },
  },
  text: {
    read: (bytes) => Number(bytes.toString()),
    write: (value) => Buffer.from(String(value)),
  },
};

/**
 * Adds to the number, which begins at 0, and returns what it is then.
 * @throws CONNECTIONLOSS with `outcome: 'unknown'`: it may have been added.
 */
export async function count(
  zk: ZooKeeperClient,
  path: string,
  by = 1,
  options: CounterOptions = {},
): Promise<number> {
  checkSpelling('count', options);
  const { form = 'long', signal } = options;
  const { read, write } = FORMS[form];
  await ensurePath(zk, path, { signal });
  for (;;) {
    const { data, stat } = await steady(zk, () => zk.getData(path), signal);
    const before = data === null || data.length === 0 ? 0 : read(Buffer.from(data));
    if (by === 0) return before;
    try {
      await zk.setData(path, write(before + by), { version: stat.version, signal });
      return before + by;
    } catch (error) {
      if (!hasCode(error, 'BADVERSION')) throw error;
    }
  }
}
