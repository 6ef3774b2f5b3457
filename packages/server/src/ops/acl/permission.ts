/**
 * Checks whether a connection has a permission on a znode (client-protocol.md 13.4). The check
 * passes in any of these cases:
 * - An ACL entry grants one of the required permissions to `world:anyone` or to one of the
 *   connection's identities.
 * - The znode has no ACL.
 * - The connection has an identity of scheme `super`.
 */

import type { Acl, Id } from '@zabra/protocol';
import { ANYONE, type AuthProviders, SUPER_SCHEME, WORLD_SCHEME } from '../identity/auth.ts';

/** Checking a shorter list is faster than a lookup in the cache. */
const CACHED_ENTRIES_MIN = 16;

/** `wanted` may have several bits of `Perms`: any of them suffices. */
export function isPermitted(
  acl: readonly Acl[],
  wanted: number,
  identities: readonly Id[],
  providers: AuthProviders,
): boolean {
  if (acl.length < CACHED_ENTRIES_MIN) return decide(acl, wanted, identities, providers);
  return decideOnce(acl, wanted, identities, providers);
}

const decideOnce: typeof isPermitted = (acl, wanted, identities, providers) => {
  return providers.decisions.get(acl, wanted, identities, () => {
    return decide(acl, wanted, identities, providers);
  });
};

function decide(
  acl: readonly Acl[],
  wanted: number,
  identities: readonly Id[],
  providers: AuthProviders,
): boolean {
  if (acl.length === 0) return true;
  // Most ACLs start with a `world` entry, whose result does not depend on the identities.
  for (let index = 0; index < acl.length; index++) {
    const entry = acl[index] as Acl;
    if ((entry.perms & wanted) === 0) continue;
    if (entry.scheme === WORLD_SCHEME && entry.id === ANYONE) return true;
  }
  for (let index = 0; index < identities.length; index++) {
    if ((identities[index] as Id).scheme === SUPER_SCHEME) return true;
  }
  for (let index = 0; index < acl.length; index++) {
    const entry = acl[index] as Acl;
    if ((entry.perms & wanted) !== 0 && isMeant(entry, identities, providers)) return true;
  }
  return false;
}

function isMeant(entry: Acl, identities: readonly Id[], providers: AuthProviders): boolean {
  const provider = providers.find(entry.scheme);
  if (provider === undefined) return false;
  for (let index = 0; index < identities.length; index++) {
    const identity = identities[index] as Id;
    if (identity.scheme !== entry.scheme) continue;
    if (provider.matches(identity.id, entry.id ?? '')) return true;
  }
  return false;
}
