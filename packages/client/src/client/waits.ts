/**
 * Creates promises that are rejected when an AbortSignal fires. A program may pass the same signal
 * to many concurrent calls, but Node warns about a leak when a signal has more than ten listeners.
 * All promises for the same signal therefore share one listener.
 */

export interface Waiter {
  resolve(): void;
  reject(error: unknown): void;
}

interface Listening {
  readonly callbacks: Set<() => void>;
  readonly listener: () => void;
}

const listening = new WeakMap<AbortSignal, Listening>();

/** Hands the waiter to `begin`; `end` is called before the promise is settled. */
export function waitFor(
  signal: AbortSignal | undefined,
  begin: (waiter: Waiter) => void,
  end: (waiter: Waiter) => void,
): Promise<void> {
  return new Promise((resolve, reject) => {
    if (signal?.aborted === true) return reject(signal.reason);
    const settle = (finish: () => void) => {
      forgetSignal();
      end(waiter);
      finish();
    };
    const waiter: Waiter = {
      resolve: () => settle(resolve),
      reject: (error) => settle(() => reject(error)),
    };
    const giveUp = (): void => waiter.reject(signal?.reason);
    const forgetSignal = signal === undefined ? () => {} : onAborted(signal, giveUp);
    begin(waiter);
  });
}

/** Waits as a member of `waiters`, and leaves the set when the wait ends. */
export function waitIn(waiters: Set<Waiter>, signal: AbortSignal | undefined): Promise<void> {
  return waitFor(
    signal,
    (waiter) => waiters.add(waiter),
    (waiter) => waiters.delete(waiter),
  );
}

/** Calls `callback` when the signal is aborted. Returns a function that unregisters it. */
function onAborted(signal: AbortSignal, callback: () => void): () => void {
  const { callbacks, listener } = listening.get(signal) ?? listenTo(signal);
  callbacks.add(callback);
  return () => {
    callbacks.delete(callback);
    if (callbacks.size > 0) return;
    signal.removeEventListener('abort', listener);
    listening.delete(signal);
  };
}

function listenTo(signal: AbortSignal): Listening {
  const callbacks = new Set<() => void>();
  const listener = (): void => {
    for (const callback of callbacks) callback();
  };
  signal.addEventListener('abort', listener, { once: true });
  listening.set(signal, { callbacks, listener });
  return { callbacks, listener };
}
