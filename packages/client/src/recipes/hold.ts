/**
 * A Hold represents the ownership of a lock, a semaphore lease or a claimed queue item. The Hold's
 * AbortSignal fires as soon as it is possible that another client has become the owner. This
 * happens in three cases:
 * - The client begins to close its session.
 * - The owner's ephemeral znode is deleted.
 * - No server has answered for so long that the session may have expired.
 */

import type { ZooKeeperClient } from '../client/client.ts';
import { onClosing } from '../client/closing.ts';
import type { Returnable } from '../client/disposable.ts';
import type { OwnedZnode } from './owned-znode.ts';
import { abortable, ignore, untilWithGrace } from './waiting.ts';

/**
 * Reports that a lock, a semaphore lease, a reserved queue item or a group membership was lost. It
 * is the abort reason of the corresponding `signal`.
 */
export class HoldLostError extends Error {
  override readonly name = 'HoldLostError';
}

/** The ownership of a lock, a semaphore lease or a reserved queue item. */
export interface Hold extends Returnable {
  /** Aborted with a `HoldLostError` when the ownership is lost. */
  readonly signal: AbortSignal;
  /**
   * The path of the owner's ephemeral znode. Add a `check` of this path to a multi to make the
   * multi fail once the znode is gone.
   */
  readonly path: string;
  /**
   * A fencing token: a number that is higher than the token of every earlier owner. A protected
   * resource can use it to reject writes from earlier owners.
   */
  readonly token: bigint;
  /**
   * Gives up the ownership, and resolves once another client can acquire it. May be called more
   * than once.
   */
  release(): Promise<void>;
}

/** Clocks and timers are inexact, so a session counts as expired a tenth of its timeout early. */
const MARGIN = 0.1;
const SILENT = 'the session may have expired, because no server has answered in time';

/**
 * Calls `listener`, possibly immediately, when the session may have expired. Returns a function
 * that cancels the call.
 */
export function onSilence(zk: ZooKeeperClient, listener: (why: string) => void): () => void {
  let timer: NodeJS.Timeout | undefined;
  const check = (): void => {
    const leftMs = zk.sessionLeftMs - zk.sessionTimeoutMs * MARGIN;
    if (leftMs <= 0) listener(SILENT);
    else timer = setTimeout(check, leftMs);
  };
  check();
  return () => clearTimeout(timer);
}

export function holdOf(zk: ZooKeeperClient, znode: OwnedZnode, what: string): Hold {
  const controller = new AbortController();
  let stopTimer = ignore;
  let offClosing = ignore;
  const lose = (why: string | null): void => {
    stopTimer();
    offClosing();
    controller.abort(new HoldLostError(`Lost ${what}: ${why}`));
  };
  if (znode.loss === null) {
    znode.onLoss(() => lose(znode.loss));
    stopTimer = onSilence(zk, lose);
    offClosing = onClosing(zk, () => lose('the session has ended'));
  } else lose(znode.loss);
  const release = async (): Promise<void> => {
    stopTimer();
    offClosing();
    await znode.release();
  };
  const { path, zxid: token } = znode;
  return { signal: controller.signal, path, token, release, [Symbol.asyncDispose]: release };
}

/** Retries `attempt` until it returns null or a hold that is not lost. Undefined means retry. */
export function acquireHold<Result extends Hold | null>(
  zk: ZooKeeperClient,
  signal: AbortSignal | undefined,
  attempt: () => Promise<Result | undefined>,
): Promise<Result> {
  const acquire = async (): Promise<Result> => {
    for (;;) {
      signal?.throwIfAborted();
      const hold = await attempt();
      if (hold === undefined) continue;
      if (hold?.signal.aborted !== true) return hold;
      await hold.release();
    }
  };
  return abortable(zk, signal, acquire, (hold) => hold?.release());
}

/** Runs `work` and releases the hold. Rejects if the hold was lost before the work was done. */
export async function whileHeld<T>(
  zk: ZooKeeperClient,
  hold: Hold,
  signal: AbortSignal | undefined,
  work: (signal: AbortSignal, token: bigint) => T | Promise<T>,
): Promise<T> {
  let result: T;
  try {
    hold.signal.throwIfAborted();
    result = await work(hold.signal, hold.token);
    hold.signal.throwIfAborted();
    // Check again here, because synchronous work keeps the expiry timer from firing.
    if (zk.sessionLeftMs <= 0) throw new HoldLostError(`Lost "${hold.path}": ${SILENT}`);
  } catch (error) {
    await releaseUnlessAborted(zk, hold, signal).catch(ignore);
    throw error;
  }
  await releaseUnlessAborted(zk, hold, signal);
  return result;
}

/** After an abort, the release continues in the background. */
async function releaseUnlessAborted(
  zk: ZooKeeperClient,
  hold: Hold,
  signal: AbortSignal | undefined,
): Promise<void> {
  try {
    await untilWithGrace(zk, signal || undefined, hold.release());
  } catch (error) {
    if (signal?.aborted !== true) throw error;
  }
}
