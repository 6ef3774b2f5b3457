/**
 * ConnectionLimits: how many connections one listener may have, in all (`maxCnxns`) and from one
 * address (`maxClientCnxns`). A refused connection counts until it is gone.
 */

export interface TooMany {
  /** The limit of its address is reached, whether or not that of all is. */
  readonly isOfHost: boolean;
  readonly reason: string;
}

export class ConnectionLimits {
  readonly #countMax: number;
  readonly #perHostMax: number;
  readonly #perHost = new Map<string, number>();
  #count = 0;

  /** 0 is no limit. */
  constructor(countMax: number, perHostMax: number) {
    this.#countMax = countMax;
    this.#perHostMax = perHostMax;
  }

  /** Null, or why there is one too many. */
  onOpen(host: string): TooMany | null {
    const fromHost = this.#perHost.get(host) ?? 0;
    const all = this.#count;
    this.#perHost.set(host, fromHost + 1);
    this.#count++;
    const isOfHost = this.#perHostMax > 0 && fromHost >= this.#perHostMax;
    if (this.#countMax > 0 && all >= this.#countMax) {
      return {
        isOfHost,
        reason: `Too many connections ${all} - max is ${this.#countMax} (maxCnxns)`,
      };
    }
    if (!isOfHost) return null;
    return {
      isOfHost,
      reason: `Too many connections from ${host} - max is ${this.#perHostMax} (maxClientCnxns)`,
    };
  }

  onClosed(host: string): void {
    this.#count--;
    const fromHost = (this.#perHost.get(host) ?? 1) - 1;
    if (fromHost > 0) this.#perHost.set(host, fromHost);
    else this.#perHost.delete(host);
  }
}
