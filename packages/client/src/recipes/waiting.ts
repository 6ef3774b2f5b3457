/**
 * Provides the functions that recipes use to sleep, to wait for a promise, or to wait until other
 * code wakes them. Each function removes its timers and listeners when the wait ends.
 */

import type { ZooKeeperClient } from '../client/client.ts';
import { type Waiter, waitFor } from '../client/waits.ts';
import { isConnected, isOver } from '../session/index.ts';

/** How long an aborted call waits for its cleanup while a server is connected. */
const GRACE_MS = 100;
const RECHECK_MS = 50;

type Signal = AbortSignal | undefined;

export const ignore = (): void => {};

/** Waits until `begin` calls its argument. `begin` returns a cleanup function. */
async function waitUntil(signal: Signal, begin: (done: () => void) => () => void): Promise<void> {
  let undo = ignore;
  const start = (waiter: Waiter): void => {
    undo = begin(waiter.resolve);
  };
  await waitFor(signal, start, () => undo());
}

/** Sleeps for `ms`, or until the client stops. */
export async function pause(zk: ZooKeeperClient, ms: number, signal?: AbortSignal): Promise<void> {
  if (isOver(zk.state)) return;
  await waitUntil(signal, (done) => {
    const timer = setTimeout(done, ms);
    const offState = zk.onState(() => {
      if (isOver(zk.state)) done();
    });
    return () => {
      clearTimeout(timer);
      offState();
    };
  });
}

/** Returns the result of `work`, or rejects with the abort reason if the signal fires first. */
export function until<T>(signal: Signal, work: Promise<T>): Promise<T> {
  if (signal === undefined) return work;
  work.catch(ignore);
  const begin = (waiter: Waiter): void => void work.then(waiter.resolve, waiter.resolve);
  return waitFor(signal, begin, ignore).then(() => work);
}

/**
 * Rejects when the signal is aborted, even if `work` is blocked. `work` keeps running, and must
 * check the signal and clean up. If it still succeeds, its result is passed to `undo`.
 */
export async function abortable<T>(
  zk: ZooKeeperClient,
  signal: Signal,
  work: () => Promise<T>,
  undo: (result: T) => unknown = ignore,
): Promise<T> {
  signal?.throwIfAborted();
  return await untilWithGrace(zk, signal, work(), undo);
}

/** Like `abortable`, for work that has already started. */
export async function untilWithGrace<T>(
  zk: ZooKeeperClient,
  signal: Signal,
  work: Promise<T>,
  undo: (result: T) => unknown = ignore,
): Promise<T> {
  try {
    return await until(signal, work);
  } catch (error) {
    const cleanup = work.then(undo).catch(ignore);
    if (isConnected(zk.state)) await withinGrace(cleanup);
    throw error;
  }
}

function withinGrace(cleanup: Promise<unknown>): Promise<void> {
  return waitUntil(undefined, (end) => {
    const timer = setTimeout(end, GRACE_MS);
    void cleanup.then(end);
    return () => clearTimeout(timer);
  });
}

/**
 * Returns the result of `work`, or undefined once no server has answered for a session timeout. By
 * then, the servers expire the session if they are running. `work` is not canceled.
 */
export async function whileSessionLasts<T>(
  zk: ZooKeeperClient,
  work: Promise<T>,
): Promise<T | undefined> {
  let timer: NodeJS.Timeout | undefined;
  const silence = new Promise<undefined>((resolve) => {
    const check = (): void => {
      const leftMs = zk.sessionLeftMs;
      if (leftMs <= 0 && zk.state === 'CONNECTING') resolve(undefined);
      else timer = setTimeout(check, Math.max(leftMs, RECHECK_MS));
    };
    check();
  });
  try {
    return await Promise.race([work, silence]);
  } finally {
    clearTimeout(timer);
  }
}

/** Wakes a loop so that it checks again. A call to `wake` before `wait` is not lost. */
export class Wakeup {
  #isDue = false;
  #onWake = ignore;

  readonly wake = (): void => {
    this.#isDue = true;
    this.#onWake();
  };

  /** Waits until `wake` is called or the session ends. */
  async wait(zk: ZooKeeperClient, signal: Signal): Promise<void> {
    if (!this.#isDue && !isOver(zk.state)) {
      await waitUntil(signal, (done) => {
        this.#onWake = done;
        const offState = zk.onState((state) => {
          if (isOver(state)) done();
        });
        return () => {
          this.#onWake = ignore;
          offState();
        };
      });
    }
    this.#isDue = false;
  }
}
