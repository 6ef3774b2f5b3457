/**
 * Determines the kind of a znode from its ephemeralOwner field, using ZooKeeper's encoding
 * (storage-and-config.md 6.2). The field holds 0, a session id, or one of two special encodings
 * that no session id can equal.
 *
 *   00000000 00000000   a persistent znode
 *   80000000 00000000   a container znode
 *   ff0000tt tttttttt   a TTL znode, if extended types are enabled; t is the TTL in ms (40 bits)
 *   anything else       an ephemeral znode; the value is the id of the session that owns it
 */

export const CONTAINER_OWNER_HI = -0x80000000;
export const CONTAINER_OWNER_LO = 0;

const TTL_MARK = 0xff;

export const NodeKind = { PERSISTENT: 0, EPHEMERAL: 1, CONTAINER: 2, TTL: 3 } as const;

export type NodeKind = (typeof NodeKind)[keyof typeof NodeKind];

export function nodeKind(ownerHi: number, ownerLo: number, extendedTypes: boolean): NodeKind {
  if (ownerHi === 0 && ownerLo === 0) return NodeKind.PERSISTENT;
  if (ownerHi === CONTAINER_OWNER_HI && ownerLo === CONTAINER_OWNER_LO) return NodeKind.CONTAINER;
  if (extendedTypes && ownerHi >>> 24 === TTL_MARK) return NodeKind.TTL;
  return NodeKind.EPHEMERAL;
}
