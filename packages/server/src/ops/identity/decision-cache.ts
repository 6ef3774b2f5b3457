/**
 * Caches the results of permission checks against long ACLs. One check can take tens of
 * milliseconds, and a client can pipeline thousands of small writes that all need the same check.
 * The cache is emptied when it reaches its size limit. It holds only weak references to ACLs, so
 * unused ACLs can still be garbage-collected.
 */

import type { Acl, Id } from '@zabra/protocol';

const KEY_LENGTHS_MAX = 256 * 1024;

export class DecisionCache {
  readonly #serials = new WeakMap<readonly Acl[], number>();
  readonly #decisions = new Map<string, boolean>();
  #lastSerial = 0;
  #keyLengths = 0;

  /** Calls `decide` only if the result is not known. Lists are compared by identity. */
  get(
    acl: readonly Acl[],
    wanted: number,
    identities: readonly Id[],
    decide: () => boolean,
  ): boolean {
    const serial = this.#serials.get(acl) ?? ++this.#lastSerial;
    this.#serials.set(acl, serial);
    const key = JSON.stringify([serial, wanted, identities.map(({ scheme, id }) => [scheme, id])]);
    const known = this.#decisions.get(key);
    if (known !== undefined) return known;
    if (this.#keyLengths > KEY_LENGTHS_MAX) {
      this.#decisions.clear();
      this.#keyLengths = 0;
    }
    const decision = decide();
    this.#decisions.set(key, decision);
    this.#keyLengths += key.length;
    return decision;
  }
}
