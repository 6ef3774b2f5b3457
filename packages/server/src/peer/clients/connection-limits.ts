/**
 * Limits the number of connections to one client port, both in total (`maxCnxns`) and per client
 * address (`maxClientCnxns`). A refused connection counts towards the limits until its socket is
 * closed.
 */

import type { PeerConfig } from '../api/peer-config.ts';

/** A reload may change them; connections that are already open stay. */
export type Limits = Pick<PeerConfig, 'maxCnxns' | 'maxClientCnxns'>;

export interface TooMany {
  /** The per-address limit is reached, whether or not the total limit is. */
  readonly isOfHost: boolean;
  readonly reason: string;
  /** By how many connections `maxClientCnxns` is exceeded, if no other limit is. */
  readonly excessCount?: number;
}

export class ConnectionLimits {
  readonly #config: Limits;
  readonly #perHost = new Map<string, number>();
  #count = 0;

  constructor(config: Limits) {
    this.#config = config;
  }

  /**
   * Returns the limit that the new connection exceeds, or null. `affordable` is the number of
   * connections from this address that the memory allows.
   */
  onOpen(host: string, affordable = Number.POSITIVE_INFINITY): TooMany | null {
    const fromHost = this.#perHost.get(host) ?? 0;
    const all = this.#count;
    const { maxCnxns, maxClientCnxns } = this.#config;
    this.#perHost.set(host, fromHost + 1);
    this.#count++;
    const isOfHost = maxClientCnxns > 0 && fromHost >= maxClientCnxns;
    if (maxCnxns > 0 && all >= maxCnxns) {
      return {
        isOfHost,
        reason: `Too many connections ${all} - max is ${maxCnxns} (maxCnxns)`,
      };
    }
    if (fromHost >= affordable) {
      const why = 'while memory is low (see zabra.memoryLimit)';
      return { isOfHost: true, reason: `Too many connections from ${host} ${why}` };
    }
    if (!isOfHost) return null;
    return {
      isOfHost,
      reason: `Too many connections from ${host} - max is ${maxClientCnxns} (maxClientCnxns)`,
      excessCount: fromHost + 1 - maxClientCnxns,
    };
  }

  onClosed(host: string): void {
    this.#count--;
    const fromHost = (this.#perHost.get(host) ?? 1) - 1;
    if (fromHost > 0) this.#perHost.set(host, fromHost);
    else this.#perHost.delete(host);
  }
}
