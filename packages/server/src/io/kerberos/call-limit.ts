/**
 * CallLimit limits how many asynchronous calls run at once. Further calls wait in order of arrival.
 */

export class CallLimit {
  readonly #waiting: (() => void)[] = [];
  #freeCount: number;

  constructor(countMax: number) {
    this.#freeCount = countMax;
  }

  async run<T>(call: () => Promise<T>): Promise<T> {
    if (this.#freeCount > 0) this.#freeCount--;
    else await new Promise<void>((resolve) => this.#waiting.push(resolve));
    try {
      return await call();
    } finally {
      const next = this.#waiting.shift();
      if (next === undefined) this.#freeCount++;
      else next();
    }
  }
}
