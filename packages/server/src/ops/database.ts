/**
 * Database: what every operation may reach of the replicated state: tree, sessions, watches, and
 * how they were configured. Tree and sessions are variable because loading a snapshot replaces
 * them.
 */

import { type Acl, type Id, Perms } from '@zabra/protocol';
import { DataTree } from '../tree/data-tree.ts';
import { SessionTable } from '../tree/session-table.ts';
import { SlabPool } from '../tree/slabs.ts';
import { WatchTable } from '../tree/watch-table.ts';
import { AuthProviders } from './auth.ts';
import { DigestLog } from './digest-log.ts';
import { KeeperNodes } from './keeper-nodes.ts';
import { isPermitted } from './permission.ts';
import { QuotaUsage } from './quota-usage.ts';
import type { Hashes, ReconfigJudge, StateOptions } from './state-options.ts';
import { WatchEvents } from './watch-events.ts';

/** Of 16 MiB, kept between a tree that has ended and the next one. */
const SLABS_KEPT_MAX = 16;
/** In a snapshot: two lengths, the ACL's id and the Stat of a znode; a session's id and timeout. */
const ZNODE_SNAPSHOT_BYTES = 76;
const SESSION_SNAPSHOT_BYTES = 12;

export class Database {
  readonly options: StateOptions;
  readonly providers: AuthProviders;
  /** The end of a session took an ephemeral with it; for the audit log. */
  onEphemeralGone: ((ownerHi: number, ownerLo: number, path: string) => void) | null = null;
  /** A write has reached a limit. `kind` is a constant; `subject` tells warnings of it apart. */
  onLimit: ((kind: string, subject: string, message: string) => void) | null = null;
  /** A hard quota has refused a write. */
  onQuotaRefusal: ((quota: string) => void) | null = null;
  readonly watches: WatchTable;
  readonly events: WatchEvents;
  readonly quota: QuotaUsage;
  readonly digests = new DigestLog();
  /** Null where Keeper's extensions are off. */
  readonly keeper: KeeperNodes | null;
  sessions = new SessionTable();
  tree: DataTree;
  /** Judges reconfig requests; null where nobody may propose one: on a server that stands alone. */
  reconfigJudge: ReconfigJudge | null = null;
  readonly #slabPool = new SlabPool(SLABS_KEPT_MAX);

  constructor(options: StateOptions, hashes: Hashes) {
    this.options = options;
    this.providers = new AuthProviders(hashes, options.superDigest, options.schemes);
    this.watches = new WatchTable(options.pathHash);
    this.events = new WatchEvents(this);
    this.quota = new QuotaUsage(this);
    this.keeper = options.keeper ? new KeeperNodes(options.keeper) : null;
    this.tree = this.newTree();
  }

  /** The size that a snapshot would have now, approximately. */
  get snapshotBytes(): number {
    const { nodes, acls } = this.tree;
    const treeBytes = nodes.contentBytes + nodes.count * ZNODE_SNAPSHOT_BYTES + acls.textBytes;
    return treeBytes + this.sessions.size * SESSION_SNAPSHOT_BYTES;
  }

  /** Others in place of the present ones, of which the tree may not be used any more. */
  replace(tree: DataTree, sessions: SessionTable): void {
    this.tree.dispose();
    this.tree = tree;
    this.sessions = sessions;
    this.quota.recountAll();
  }

  /** An empty one that may take the place of ours, in the memory of the last one that did. */
  newTree(): DataTree {
    const { digestEnabled, extendedTypes, pathHash } = this.options;
    const hash = pathHash === undefined ? {} : { pathHash };
    return new DataTree({ digestEnabled, extendedTypes, slabPool: this.#slabPool, ...hash });
  }

  /** A new tree, and nobody in session. */
  clear(): void {
    this.replace(this.newTree(), new SessionTable());
  }

  /** Null when the table does not know the ACL of the znode: a damaged snapshot. */
  aclOf(ref: number): readonly Acl[] | null {
    const { nodes, acls } = this.tree;
    return acls.get(nodes.aclId(ref)) ?? null;
  }

  permits(acl: readonly Acl[], wanted: number, identities: readonly Id[]): boolean {
    return this.options.skipAcl || isPermitted(acl, wanted, identities, this.providers);
  }

  permitsRead(acl: readonly Acl[], identities: readonly Id[]): boolean {
    return this.permits(acl, Perms.READ, identities);
  }
}
