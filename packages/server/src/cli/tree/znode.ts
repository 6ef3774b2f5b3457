/**
 * A znode as the commands over trees see it, wherever the tree is: on servers, in a snapshot or in
 * a text. Only what can be made again somewhere else is compared and copied.
 */

import type { Acl } from '@zabra/client';
import { NodeKind, nodeKind } from '../../tree/owner.ts';

export type ZnodeKind = 'persistent' | 'ephemeral' | 'container' | 'ttl';

export interface Znode {
  readonly data: Uint8Array | null;
  /** Empty where nobody asked for it, or nothing is said of it. */
  readonly acl: readonly Acl[];
  readonly kind: ZnodeKind;
  /** How long an unused one lives; 0 unless its kind is `ttl`. */
  readonly ttlMs: number;
  /** Number of the next sequential child. */
  readonly counter: number;
  readonly version: number;
  readonly mtimeMs: number;
  /** Only on running servers. */
  readonly czxid?: bigint;
  /** Names. */
  readonly children: readonly string[];
  /** An export does not say what its data is, so a copy leaves that alone. */
  readonly isDataOmitted: boolean;
}

export interface TreeSource {
  /** Its `/zookeeper` is that of an ensemble, not an application's. */
  readonly hasSystemZnode: boolean;
  /** About how much a read of the path would return, if that is known beforehand. */
  bytesOf?(path: string): number;
  /** Null for those that are not there. */
  read(paths: readonly string[]): Promise<readonly (Znode | null)[]>;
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

/** Out of the halves of an ephemeralOwner. */
export function kindOf(hi: number, lo: number): Pick<Znode, 'kind' | 'ttlMs'> {
  const kind = KINDS[nodeKind(hi, lo, true)];
  return { kind, ttlMs: kind === 'ttl' ? (hi & TTL_HI_MASK) * 2 ** 32 + (lo >>> 0) : 0 };
}

/** `below` is a path from the root of a subtree on: empty for that itself. */
export function pathAt(root: string, below: string): string {
  return root === '/' ? below || '/' : root + below;
}
