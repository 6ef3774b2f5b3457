/**
 * Stores state that is shared by all recipes that use the same client. Also provides `inTurn`, an
 * in-process mutex: calls with the same client and key run one at a time.
 */

import type { ZooKeeperClient } from '../client/client.ts';
import { type Waiter, waitIn } from '../client/waits.ts';

/** Returns a function that gives each client a map of its own. */
export function perClient<Value>(): (zk: ZooKeeperClient) => Map<string, Value> {
  const maps = new WeakMap<ZooKeeperClient, Map<string, Value>>();
  return (zk) => {
    const map = maps.get(zk) ?? new Map<string, Value>();
    maps.set(zk, map);
    return map;
  };
}

const turnsOf = perClient<Set<Waiter>>();

/** Runs the calls with the same client and key one after another, in the order of their arrival. */
export async function inTurn<T>(
  zk: ZooKeeperClient,
  key: string,
  work: () => Promise<T>,
  signal?: AbortSignal,
): Promise<T> {
  const turns = turnsOf(zk);
  const waiting = turns.get(key) ?? new Set();
  if (turns.has(key)) await waitIn(waiting, signal);
  else turns.set(key, waiting);
  try {
    return await work();
  } finally {
    const [next] = waiting;
    if (next === undefined) turns.delete(key);
    else next.resolve();
  }
}
