/**
 * Normalizes the ACL in a create or setACL request, like ZooKeeper's `fixupACL` (client-protocol.md
 * 13.2). It removes duplicate entries and validates each entry's scheme and id, but not its
 * permission bits. It also replaces each `auth` entry with one entry per authenticated identity of
 * the client. Any duplicates that this replacement creates are kept.
 */

import { type Acl, ErrorCode, type Id } from '@zabra/protocol';
import { ANYONE, AUTH_SCHEME, type AuthProviders, WORLD_SCHEME } from '../identity/auth.ts';

/** The size of an empty entry: perms and the lengths of scheme and id. */
export const ENTRY_BYTES_MIN = 12;

export class AclFixUp {
  /** The result after `run` has returned OK. It is the input list if nothing changed. */
  acl: readonly Acl[] = [];
  readonly #providers: AuthProviders;
  readonly #bytesMax: number;
  /** A lower bound on the size of the `auth` entries expanded so far. */
  #bytes = 0;
  /** The last list, and its entries without duplicates. `AclMemo` returns the same list again. */
  #lastAcl: readonly Acl[] | null = null;
  #distinct: readonly Acl[] = [];

  /** `bytesMax` is the maximum transaction size. */
  constructor(providers: AuthProviders, bytesMax: number) {
    this.#providers = providers;
    this.#bytesMax = bytesMax;
  }

  /** Returns true once after an ACL was rejected for exceeding the maximum transaction size. */
  takeOversized(): boolean {
    const isOversized = this.#bytes > this.#bytesMax;
    this.#bytes = 0;
    return isOversized;
  }

  /**
   * Returns OK, INVALIDACL, or MARSHALLINGERROR if a required id is null or the list does not fit
   * in a transaction.
   */
  run(acl: readonly Acl[] | null, identities: readonly Id[]): number {
    if (acl === null || acl.length === 0) return ErrorCode.INVALIDACL;
    if (isWorldOnly(acl)) {
      this.acl = acl;
      return ErrorCode.OK;
    }
    const expanded: Acl[] = [];
    this.#bytes = 0;
    if (acl !== this.#lastAcl) [this.#lastAcl, this.#distinct] = [acl, withoutDuplicates(acl)];
    for (const entry of this.#distinct) {
      const code = this.#append(expanded, entry, identities);
      if (code !== ErrorCode.OK) return code;
    }
    this.acl = isSame(expanded, acl) ? acl : expanded;
    return ErrorCode.OK;
  }

  #append(expanded: Acl[], entry: Acl, identities: readonly Id[]): number {
    if (entry.scheme === AUTH_SCHEME) return this.#expand(expanded, entry, identities);
    if (entry.scheme === WORLD_SCHEME && entry.id === null) return ErrorCode.MARSHALLINGERROR;
    if (!isAnyone(entry)) {
      const provider = this.#providers.find(entry.scheme);
      if (provider === undefined) return ErrorCode.INVALIDACL;
      if (entry.id === null) return ErrorCode.MARSHALLINGERROR;
      if (!provider.isValid(entry.id)) return ErrorCode.INVALIDACL;
    }
    expanded.push(entry);
    return ErrorCode.OK;
  }

  #expand(expanded: Acl[], entry: Acl, identities: readonly Id[]): number {
    let found = false;
    for (const { scheme, id } of identities) {
      if (this.#providers.find(scheme)?.isAuthenticating !== true) continue;
      // Expanding many entries for many identities could take seconds and exhaust memory.
      this.#bytes += ENTRY_BYTES_MIN + scheme.length + id.length;
      if (this.#bytes > this.#bytesMax) return ErrorCode.MARSHALLINGERROR;
      expanded.push({ perms: entry.perms, scheme, id });
      found = true;
    }
    return found ? ErrorCode.OK : ErrorCode.INVALIDACL;
  }
}

/** Whether the list has only one entry, for `world:anyone`. */
export function isWorldOnly(acl: readonly Acl[]): boolean {
  return acl.length === 1 && isAnyone(acl[0] as Acl);
}

function isSame(a: readonly Acl[], b: readonly Acl[]): boolean {
  return a.length === b.length && a.every((entry, index) => entry === b[index]);
}

function isAnyone(entry: Acl): boolean {
  return entry.scheme === WORLD_SCHEME && entry.id === ANYONE;
}

/** Removes later duplicates. Keys are length-prefixed, so different entries cannot collide. */
function withoutDuplicates(acl: readonly Acl[]): readonly Acl[] {
  if (acl.length === 1) return acl;
  const seen = new Set<string>();
  return acl.filter((entry) => {
    const key = `${entry.perms} ${entry.scheme.length} ${entry.scheme} ${entry.id ?? '\0'}`;
    if (seen.has(key)) return false;
    seen.add(key);
    return true;
  });
}
