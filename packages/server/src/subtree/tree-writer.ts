/**
 * Sends the writes of a copy command to running servers, in order. It groups the changes into multi
 * requests, and keeps several requests in flight. A method can therefore return before its change
 * has been applied. If that change fails, a later method call or `end()` throws the error.
 */

import { randomBytes } from 'node:crypto';
import type { Acl, CreateOp, DeleteOp, SetDataOp, ZooKeeperClient } from '@zabra/client';
import { hasCode } from './failure.ts';
import { pathAt } from './znode.ts';

export type Change = CreateOp | DeleteOp | SetDataOp;

/** The destination of a copy. */
export interface TreeTarget {
  write(change: Change): Promise<void>;
  setAcl(path: string, acl: readonly Acl[]): Promise<void>;
  /** As `setAcl`, but nothing that follows is sent unless this has succeeded. */
  protect(path: string, acl: readonly Acl[]): Promise<void>;
  /** Rejects if the servers would refuse that ACL as invalid. Changes nothing. */
  checkAcl(path: string, acl: readonly Acl[]): Promise<void>;
  /** The znode's next sequential child gets a number that is higher by `count`. */
  raiseCounter(path: string, count: number, onStep: () => void): Promise<void>;
  /** Resolves when all changes are written. */
  end(): Promise<void>;
}

const OPS_MAX = 200;
/** Far below the servers' request size limit. */
const BYTES_MAX = 256 * 1024;
const IN_FLIGHT_MAX = 8;
/** Random, because no existing child may have this name. */
const COUNTING_NAME = `zabra-counter-${randomBytes(4).toString('hex')}`;

export class TreeWriter implements TreeTarget {
  readonly #client: ZooKeeperClient;
  readonly #guard: string | null;
  #changes: Change[] = [];
  #bytes = 0;
  readonly #inFlight = new Set<Promise<void>>();
  #failure: unknown = null;

  /** With `guard`, every transaction fails unless that znode exists. */
  constructor(client: ZooKeeperClient, guard: string | null = null) {
    this.#client = client;
    this.#guard = guard;
  }

  write(change: Change): Promise<void> {
    return this.#add([change]);
  }

  async setAcl(path: string, acl: readonly Acl[]): Promise<void> {
    await this.#send();
    await this.#begin(async () => void (await this.#client.setACL(path, acl)));
  }

  async protect(path: string, acl: readonly Acl[]): Promise<void> {
    await this.setAcl(path, acl);
    await this.end();
  }

  async checkAcl(path: string, acl: readonly Acl[]): Promise<void> {
    const create = { op: 'create', path: pathAt(path, `/${COUNTING_NAME}`), acl } as const;
    await this.#client.multi([create, create]).catch((error: unknown) => {
      if (hasCode(error, 'INVALIDACL'))
        throw new Error(`Cannot set the ACL of "${path}": it is invalid`);
    });
  }

  /** Only creating a child advances the counter. */
  async raiseCounter(path: string, count: number, onStep: () => void): Promise<void> {
    const child = pathAt(path, `/${COUNTING_NAME}`);
    for (let done = 0; done < count; done++) {
      onStep();
      await this.#add([
        { op: 'create', path: child },
        { op: 'delete', path: child },
      ]);
    }
  }

  async end(): Promise<void> {
    await this.#send();
    await Promise.all(this.#inFlight);
    this.#check();
  }

  /** Waits for the requests in flight, whatever their outcome, and sends no more. */
  async settle(): Promise<void> {
    this.#changes = [];
    await Promise.all(this.#inFlight);
  }

  /** Adds changes that must be in the same transaction. */
  async #add(changes: readonly Change[]): Promise<void> {
    const bytes = changes.reduce((sum, change) => sum + bytesOf(change), 0);
    const isFull = this.#changes.length + changes.length > OPS_MAX;
    if (isFull || this.#bytes + bytes > BYTES_MAX) await this.#send();
    this.#changes.push(...changes);
    this.#bytes += bytes;
  }

  async #send(): Promise<void> {
    const changes = this.#changes;
    if (changes.length === 0) return;
    this.#changes = [];
    this.#bytes = 0;
    await this.#begin(() => this.#run(changes));
  }

  async #begin(work: () => Promise<void>): Promise<void> {
    while (this.#inFlight.size >= IN_FLIGHT_MAX) await Promise.race(this.#inFlight);
    this.#check();
    const done = work()
      .catch((error: unknown) => {
        this.#failure ??= error;
      })
      .finally(() => this.#inFlight.delete(done));
    this.#inFlight.add(done);
  }

  #check(): void {
    if (this.#failure !== null) throw this.#failure;
  }

  async #run(changes: readonly Change[]): Promise<void> {
    const [only] = changes;
    if (this.#guard !== null) {
      await this.#client.multi([{ op: 'check', path: this.#guard, version: -1 }, ...changes]);
      return;
    }
    // A change near the request size limit would not fit into a multi.
    if (changes.length === 1 && only !== undefined) await this.#runAlone(only);
    else await this.#client.multi(changes);
  }

  async #runAlone(change: Change): Promise<void> {
    const { path } = change;
    if (change.op === 'create') {
      const { data = null, acl, container, ttlMs } = change;
      await this.#client.create(path, data, { acl, container, ttlMs });
    } else if (change.op === 'delete') await this.#client.delete(path, { version: change.version });
    else await this.#client.setData(path, change.data, { version: change.version });
  }
}

function bytesOf(change: Change): number {
  const acl = change.op === 'create' ? JSON.stringify(change.acl ?? []) : '';
  const dataBytes = 'data' in change ? (change.data?.length ?? 0) : 0;
  return Buffer.byteLength(change.path + acl) + dataBytes;
}
