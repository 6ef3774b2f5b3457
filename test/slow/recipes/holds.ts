/**
 * Exercises for recipes that admit one holder or a limited number. No client may acquire while that
 * would conflict with another that still considers itself a holder, and tokens must increase.
 */

import {
  type LockWork,
  lead,
  withLease,
  withLock,
  withReadLock,
  withWriteLock,
  type ZooKeeperClient,
} from '@zabra/client';
import type { Exercise } from './exercise.ts';
import { passes } from './recipe-drill.ts';
import { SESSION_MS, type User } from './recipe-world.ts';

const HELD_MS = 50;
/** Long enough for a session to end meanwhile. */
const HELD_LONG_MS = 1.5 * SESSION_MS;
const LONG_ONE_OF = 10;
const LEASES = 2;

export interface Way {
  /** The holder's share of the resource. Holders conflict if their shares add up to more than 1. */
  readonly part: number;
  readonly hold: (zk: ZooKeeperClient, work: LockWork<void>) => Promise<void>;
}

interface Believer {
  readonly name: string;
  readonly part: number;
  readonly signal: AbortSignal;
}

export class HoldExercise implements Exercise {
  readonly name: string;
  readonly #ways: readonly Way[];
  readonly #believers = new Set<Believer>();
  /** The highest token seen for each value of `part`. */
  readonly #tokens = new Map<number, bigint>();
  readonly #faults = new Set<string>();
  #count = 0;

  constructor(name: string, ...ways: readonly Way[]) {
    this.name = name;
    this.#ways = ways;
  }

  async use({ name, zk }: User): Promise<void> {
    const way = this.#ways[this.#count++ % this.#ways.length] as Way;
    const heldMs = this.#count % LONG_ONE_OF === 0 ? HELD_LONG_MS : HELD_MS;
    await way.hold(zk, async (signal, token) => {
      const own = { name, part: way.part, signal };
      this.#believers.add(own);
      this.#check(own, token);
      for (let ms = 0; ms < heldMs && !signal.aborted; ms += HELD_MS) await passes(HELD_MS);
      this.#believers.delete(own);
    });
  }

  #check({ name, part }: Believer, token: bigint): void {
    const all = [...this.#believers].filter(({ signal }) => !signal.aborted);
    if (all.reduce((sum, other) => sum + other.part, 0) > 1) {
      this.#faults.add(`${this.name}: ${all.map((one) => one.name).join(' and ')} have it at once`);
    }
    for (const [other, highest] of this.#tokens) {
      if (other + part > 1 && token <= highest)
        this.#faults.add(`${this.name}: old token of ${name}`);
    }
    const highest = this.#tokens.get(part) ?? 0n;
    this.#tokens.set(part, token > highest ? token : highest);
  }

  faults(): Promise<readonly string[]> {
    return Promise.resolve([...this.#faults]);
  }
}

const part = 1;

export function allHolds(): readonly Exercise[] {
  const both = (['curator', 'kazoo'] as const).flatMap((znodes) => {
    const options = { znodes };
    const lease = 1 / LEASES;
    return [
      new HoldExercise(`lock of ${znodes}`, {
        part,
        hold: (zk, work) => withLock(zk, `/lock-${znodes}`, work, options),
      }),
      new HoldExercise(
        `read-write lock of ${znodes}`,
        { part: 0.1, hold: (zk, work) => withReadLock(zk, `/shared-${znodes}`, work, options) },
        { part, hold: (zk, work) => withWriteLock(zk, `/shared-${znodes}`, work, options) },
      ),
      new HoldExercise(`semaphore of ${znodes}`, {
        part: lease,
        hold: (zk, work) => withLease(zk, `/leases-${znodes}`, LEASES, work, options),
      }),
    ];
  });
  const election = {
    part,
    hold: (zk: ZooKeeperClient, work: LockWork<void>) => lead(zk, '/election', work),
  };
  return [...both, new HoldExercise('election', election)];
}
