/**
 * Decides whether a watcher may see an event. Queued events are delivered one watcher at a time,
 * and most of them share a few ACLs, so the results are cached for the current watcher.
 */

import type { Acl, Id } from '@zabra/protocol';
import { WORLD_SCHEME } from '../identity/auth.ts';

type Check = (acl: readonly Acl[], identities: readonly Id[]) => boolean;

export class EventFilter {
  readonly #check: Check;
  readonly #results = new Map<readonly Acl[], boolean>();
  /** A connection that authenticates gets a new array, so comparing references is enough. */
  #identities: readonly Id[] | null = null;

  constructor(check: Check) {
    this.#check = check;
  }

  permits(acl: readonly Acl[], identities: readonly Id[]): boolean {
    if (acl.length === 1 && acl[0]?.scheme === WORLD_SCHEME) return this.#check(acl, identities);
    if (identities !== this.#identities) this.clear();
    this.#identities = identities;
    const result = this.#results.get(acl) ?? this.#check(acl, identities);
    this.#results.set(acl, result);
    return result;
  }

  /** Releases the cached ACLs. */
  clear(): void {
    if (this.#results.size > 0) this.#results.clear();
  }
}
