/**
 * WatchStream delivers watch events as an async iterable, and buffers them until they are read. It
 * ends when it is closed or when the session ends, but not when a connection is lost. One stream
 * can serve any number of one-shot watches.
 */

import { RingQueue } from '@zabra/protocol';
import { isFunction, orNull, rule } from '../session/value-rules.ts';
import type { Watcher, WatchEvent as WireWatchEvent } from '../session/watcher.ts';
import type { Returnable } from './disposable.ts';
import { misuse } from './errors.ts';
import { publicEvent, type WatchEvent } from './public-records.ts';

const CLOSER = orNull(rule('a function', isFunction));

const DONE: IteratorReturnResult<undefined> = { done: true, value: undefined };

/**
 * An async iterable of watch events. Pass it as the `watch` option of a read.
 * @example
 * await using changes = new WatchStream();
 * let { children } = await zk.getChildren('/jobs', { watch: changes });
 * for await (const event of changes) {
 *   ({ children } = await zk.getChildren('/jobs', { watch: changes }));
 * }
 */
export class WatchStream
  implements Watcher, Returnable, AsyncIterableIterator<WatchEvent, undefined>
{
  readonly #events = new RingQueue<WatchEvent>();
  /** Invariant: empty unless `#events` is empty. */
  readonly #waiting = new RingQueue<(result: IteratorResult<WatchEvent, undefined>) => void>();
  #isEnded = false;
  /** Removes the watch from the server. Null if there is nothing to remove. */
  #onClose: (() => Promise<void>) | null;
  /** Notifies the sessions that track this stream when it ends. */
  readonly #endListeners = new Set<() => void>();

  constructor(onClose: (() => Promise<void>) | null = null) {
    const fault = CLOSER(onClose, 'onClose');
    if (fault !== '') throw misuse('new WatchStream', fault);
    this.#onClose = onClose;
  }

  get isEnded(): boolean {
    return this.#isEnded;
  }

  /** Internal. Registers a listener for the end of the stream, once per session. */
  onEnd(listener: () => void): void {
    this.#endListeners.add(listener);
  }

  /** Internal. Adds an event to the stream. */
  onWatchEvent(event: WireWatchEvent): void {
    if (this.#isEnded) return;
    const resolve = this.#waiting.shift();
    if (resolve === undefined) this.#events.push(publicEvent(event));
    else resolve({ done: false, value: publicEvent(event) });
  }

  /** Internal. Ends the stream after the buffered events have been read. */
  end(): void {
    this.#isEnded = true;
    this.#onClose = null;
    for (const listener of this.#endListeners) listener();
    this.#endListeners.clear();
    for (const resolve of this.#waiting) resolve(DONE);
    this.#waiting.clear();
  }

  /**
   * Ends the stream immediately and drops unread events. If `addWatch` returned this stream, the
   * watch is also removed from the server.
   */
  async close(): Promise<void> {
    const onClose = this.#onClose;
    this.end();
    this.#events.clear();
    if (onClose !== null) await onClose();
  }

  next(): Promise<IteratorResult<WatchEvent, undefined>> {
    const event = this.#events.shift();
    if (event !== undefined) return Promise.resolve({ done: false, value: event });
    if (this.#isEnded) return Promise.resolve(DONE);
    return new Promise((resolve) => {
      this.#waiting.push(resolve);
    });
  }

  /** Closes the stream. It is called automatically when a `for await` loop exits early. */
  async return(): Promise<IteratorResult<WatchEvent, undefined>> {
    await this.close();
    return DONE;
  }

  [Symbol.asyncIterator](): this {
    return this;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.close();
  }
}
