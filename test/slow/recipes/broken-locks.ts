/** Locks with common implementation mistakes, each of which the simulation must detect. */

import type { LockWork, ZooKeeperClient } from '@zabra/client';
import { acquireLock, ensurePath } from '@zabra/client';
import { HoldExercise } from './holds.ts';
import { passes } from './recipe-drill.ts';

const part = 1;
const LOOK_AGAIN_MS = 20;

/** A lock whose holder is never notified that its session has ended. */
export const deafLock = (): HoldExercise =>
  new HoldExercise('deaf lock', {
    part,
    hold: async (zk, work) => {
      const hold = await acquireLock(zk, '/deaf');
      try {
        await work(new AbortController().signal, hold.token);
      } finally {
        await hold.release();
      }
    },
  });

/** A lock that orphans its znode if the create's reply is lost, which blocks later waiters. */
export const forgetfulLock = (): HoldExercise =>
  new HoldExercise('forgetful lock', {
    part,
    hold: async (zk, work) => {
      await ensurePath(zk, '/forgetful');
      const mode = { ephemeral: true, sequential: true };
      const { path, stat } = await zk.create2('/forgetful/lock-', null, mode);
      await useInTurn(zk, path, () => work(new AbortController().signal, stat.czxid));
    },
  });

async function useInTurn(
  zk: ZooKeeperClient,
  path: string,
  use: () => ReturnType<LockWork<void>>,
): Promise<void> {
  for (;;) {
    const { children } = await zk.getChildren('/forgetful');
    if (path.endsWith(children.toSorted()[0] ?? '')) break;
    await passes(LOOK_AGAIN_MS);
  }
  await use();
  await zk.delete(path);
}
