/**
 * Caches the result of a query briefly, and shares it among all web console users, so that the
 * number of requests to the servers does not grow with the number of open browser tabs.
 */

export class Cached<Value> {
  readonly #lifetimeMs: number;
  readonly #load: () => Promise<Value>;
  #value: Promise<Value> | null = null;

  /** The cached value expires `lifetimeMs` after its load completes. */
  constructor(lifetimeMs: number, load: () => Promise<Value>) {
    this.#lifetimeMs = lifetimeMs;
    this.#load = load;
  }

  get(): Promise<Value> {
    this.#value ??= this.#load().finally(() => {
      setTimeout(() => (this.#value = null), this.#lifetimeMs).unref();
    });
    return this.#value;
  }
}
