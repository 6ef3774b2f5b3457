/**
 * Encodes the TTL of a znode that createTTL creates. As in ZooKeeper, the TTL is stored in the
 * `ephemeralOwner` field of the znode's Stat (storage-and-config.md 6.2).
 */

import { numberHi, numberLo } from '@zabra/protocol';

export { CONTAINER_OWNER_HI, CONTAINER_OWNER_LO, NodeKind, nodeKind } from '../../tree/owner.ts';

export const TTL_MS_MAX = 2 ** 40 - 1;

const TTL_HI = 0xff000000 | 0;

export function isTtl(ttlMs: number): boolean {
  return ttlMs >= 1 && ttlMs <= TTL_MS_MAX;
}

export function ttlOwnerHi(ttlMs: number): number {
  return TTL_HI | numberHi(ttlMs);
}

export function ttlOwnerLo(ttlMs: number): number {
  return numberLo(ttlMs);
}
