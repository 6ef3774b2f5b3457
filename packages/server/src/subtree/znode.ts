/**
 * Defines how the tree commands represent a znode, whether the znode comes from servers, a snapshot
 * or an export file. The commands compare and copy only the properties that a client can set, such
 * as the data and the ACL.
 */

import type { Acl } from '@zabra/client';
import { NodeKind, nodeKind } from '../tree/owner.ts';

export type ZnodeKind = 'persistent' | 'ephemeral' | 'container' | 'ttl';

export interface Znode {
  readonly data: Uint8Array | null;
  /** Empty if the ACL was not requested or is not specified. */
  readonly acl: readonly Acl[];
  readonly kind: ZnodeKind;
  /** The time to live; 0 unless the kind is `ttl`. */
  readonly ttlMs: number;
  /** Number of the next sequential child. */
  readonly counter: number;
  readonly version: number;
  readonly mtimeMs: number;
  /** Set only for znodes read from running servers. */
  readonly czxid?: bigint;
  /** The names of the children. */
  readonly children: readonly string[];
  /** The export omits the data, so a copy leaves the target's data unchanged. */
  readonly isDataOmitted: boolean;
}

export interface TreeSource {
  /** Whether `/zookeeper` is an ensemble's system znode rather than application data. */
  readonly hasSystemZnode: boolean;
  /** The approximate size of a read of the path, if it is known in advance. */
  bytesOf?(path: string): number;
  /**
   * Returns null for znodes that do not exist. It may leave out the last paths, but not the first,
   * to list at most `nameCountMax` children.
   */
  read(paths: readonly string[], nameCountMax?: number): Promise<readonly (Znode | null)[]>;
  close(): Promise<void>;
}

/** A tree, or the part of one from `root` down. */
export interface Subtree {
  readonly tree: TreeSource;
  readonly root: string;
}

const KINDS: Readonly<Record<NodeKind, ZnodeKind>> = {
  [NodeKind.PERSISTENT]: 'persistent',
  [NodeKind.EPHEMERAL]: 'ephemeral',
  [NodeKind.CONTAINER]: 'container',
  [NodeKind.TTL]: 'ttl',
};

/** The lower 40 bits of the owner of a znode with a TTL. */
const TTL_HI_MASK = 0xff;

/** Decodes the kind from the two halves of an ephemeralOwner. */
export function kindOf(hi: number, lo: number): Pick<Znode, 'kind' | 'ttlMs'> {
  const kind = KINDS[nodeKind(hi, lo)];
  return { kind, ttlMs: kind === 'ttl' ? (hi & TTL_HI_MASK) * 2 ** 32 + (lo >>> 0) : 0 };
}

/** `below` is relative to the root of a subtree, and empty for the root itself. */
export function pathAt(root: string, below: string): string {
  return root === '/' ? below || '/' : root + below;
}
