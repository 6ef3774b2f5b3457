/**
 * Queues the requests that must wait because too many writes are in flight. The requests of one
 * session keep their order, but a small write need not wait for other clients' large writes.
 *
 * The queue alternates between two steps. First, it releases the oldest request, so that no request
 * starves. Then it releases requests from the sessions that have queued the fewest bytes, as long
 * as these requests together are no larger than that oldest request.
 *
 * Once `peek` has returned a request, that request stays at the head of the queue. Otherwise, small
 * writes could keep overtaking a large write that is waiting for the writes in flight to finish,
 * and the large write would never start.
 */

interface OfSession {
  readonly sessionHi: number;
  readonly sessionLo: number;
}

interface Entry<T> {
  readonly request: T;
  readonly session: string;
  readonly bytes: number;
  /** The bytes that the session has queued since its queue was last empty. */
  readonly load: number;
}

export class HeldRequests<T extends OfSession> {
  readonly #byAge = new Set<Entry<T>>();
  /** Sorted by descending load. Among equal loads, the oldest entry comes last. */
  readonly #byLoad: Entry<T>[] = [];
  readonly #lastBySession = new Map<string, Entry<T>>();
  #head: T | undefined;
  /** How many bytes may still overtake the oldest request. */
  #creditBytes = 0;

  get length(): number {
    return this.#byLoad.length + (this.#head === undefined ? 0 : 1);
  }

  /** If `bytes` is always 0, all requests stay in arrival order. */
  push(request: T, bytes: number): void {
    const session = `${request.sessionHi} ${request.sessionLo}`;
    const load = (this.#lastBySession.get(session)?.load ?? 0) + bytes;
    const entry = { request, session, bytes, load };
    this.#lastBySession.set(session, entry);
    this.#byAge.add(entry);
    let [low, high] = [0, this.#byLoad.length];
    while (low < high) {
      const middle = (low + high) >>> 1;
      if ((this.#byLoad[middle] as Entry<T>).load > load) low = middle + 1;
      else high = middle;
    }
    this.#byLoad.splice(low, 0, entry);
  }

  peek(): T | undefined {
    if (this.#byLoad.length > 0) this.#head ??= this.#takeNext();
    return this.#head;
  }

  shift(): T | undefined {
    const request = this.peek();
    this.#head = undefined;
    return request;
  }

  #takeNext(): T {
    let entry = this.#byLoad.at(-1) as Entry<T>;
    this.#creditBytes -= entry.bytes;
    if (this.#creditBytes < 0) {
      entry = this.#byAge.values().next().value as Entry<T>;
      this.#creditBytes = entry.bytes;
    }
    this.#byAge.delete(entry);
    this.#byLoad.splice(this.#byLoad.lastIndexOf(entry), 1);
    if (this.#lastBySession.get(entry.session) === entry) this.#lastBySession.delete(entry.session);
    return entry.request;
  }
}
