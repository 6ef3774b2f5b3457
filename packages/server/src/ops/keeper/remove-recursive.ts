/**
 * removeRecursive (503) from ClickHouse Keeper: atomically deletes a znode and its descendants. The
 * transaction is a multi of ordinary deletes, children first. The client needs permission for each
 * delete. The operation returns NOTEMPTY if the number of znodes exceeds the limit in the request.
 * It also returns NOTEMPTY if the deletes do not fit in one transaction. It succeeds if the znode
 * does not exist.
 *
 *   request  path, int maximum number of znodes
 */

import { ErrorCode, OpCode, Perms, parentPath } from '@zabra/protocol';
import type { ApplyResult } from '../base/apply-result.ts';
import type { Database } from '../context/database.ts';
import { applyNothing, prepareNothing, prepareParts } from './keeper-writes.ts';
import type { WriteOperation } from '../context/operation.ts';
import type { Permission } from '../base/operation-facts.ts';
import { skipPathAndInt } from '../base/path-and-int.ts';
import { checkDeletable } from '../base/path-rules.ts';
import type { PendingNode } from '../base/pending-node.ts';
import type { PrepareContext } from '../context/prepare-context.ts';
import { SUB_HEAD_BYTES } from '../base/sub-transactions.ts';

/** Also required on each znode that has children. */
const PERMISSION: Permission = { perms: Perms.DELETE, on: 'parent' };

const ANY_VERSION = -1;
/** The size of a delete in a multi without its path: the head and the path's length prefix. */
const DELETE_BYTES = SUB_HEAD_BYTES + 4;
const DELETE_BYTES_MIN = DELETE_BYTES + '/a'.length;

function prepare(p: PrepareContext): number {
  const path = p.reader.string();
  const nodesMax = p.reader.int() >>> 0;
  if (p.reader.failed || path === null) return ErrorCode.MARSHALLINGERROR;
  if (p.sessionError !== ErrorCode.OK) return p.sessionError;
  let code = checkDeletable(path);
  if (code !== ErrorCode.OK) return code;
  const parent = p.pending.find(parentPath(path));
  if (parent !== null) {
    code = p.checkPermission(parent, PERMISSION.perms);
    if (code !== ErrorCode.OK) return code;
  }
  const root = parent === null ? null : p.pending.find(path);
  if (root === null) return prepareParts(p, () => prepareNothing(p, path, ANY_VERSION));
  const doomed = collect(p, root, nodesMax);
  if (doomed === null) return ErrorCode.NOTEMPTY;
  for (const node of doomed) {
    code = checkDoomed(p, node);
    if (code !== ErrorCode.OK) return code;
  }
  code = prepareParts(p, () => writeDeletes(p, doomed));
  if (code !== ErrorCode.OK) return code;
  // Deleting children changes their parent, so each znode is looked up again.
  for (const node of doomed) p.pending.remove(p.pending.find(node.path) ?? node, p.zxid);
  return ErrorCode.OK;
}

/** Applies the same checks as deleting the znode and its children would. */
function checkDoomed(p: PrepareContext, node: PendingNode): number {
  const code = checkDeletable(node.path);
  if (code !== ErrorCode.OK || node.childCount === 0) return code;
  return p.checkPermission(node, PERMISSION.perms);
}

/** Leaves the last part open, as every operation of a multi does. */
function writeDeletes(p: PrepareContext, doomed: readonly PendingNode[]): number {
  for (const [index, { path }] of doomed.entries()) {
    if (index > 0) {
      p.subs.close(OpCode.delete);
      p.subs.open();
    }
    p.entry.string(path);
    if (!p.fits()) return ErrorCode.NOTEMPTY;
  }
  p.txnType = OpCode.delete;
  return ErrorCode.OK;
}

/** Returns the subtree after pending changes, children first, or null if it is too large. */
function collect(p: PrepareContext, root: PendingNode, nodesMax: number): PendingNode[] | null {
  const found = new Found(Math.min(nodesMax, Math.floor(p.txnBytesMax / DELETE_BYTES_MIN)), p);
  const isWhole = found.addCommitted(root.path) && found.addPending(root.path);
  // Sort, so that the same history gives the same bytes, however much of it is committed.
  return isWhole ? found.nodes.sort((a, b) => (a.path < b.path ? 1 : -1)) : null;
}

class Found {
  readonly nodes: PendingNode[] = [];
  readonly #nodesMax: number;
  readonly #p: PrepareContext;
  #bytesLeft: number;

  constructor(nodesMax: number, p: PrepareContext) {
    this.#nodesMax = nodesMax;
    this.#p = p;
    this.#bytesLeft = p.txnBytesMax;
  }

  /** Adds the committed znodes that have no pending delete. Returns false if there are too many. */
  addCommitted(rootPath: string): boolean {
    const { pending, database } = this.#p;
    const { nodes } = database.tree;
    const rootRef = nodes.find(rootPath);
    const refs = rootRef === 0 ? [] : [rootRef];
    // Only pending nodes can be excluded, so more refs than this always exceed the limit.
    const refsMax = this.#nodesMax + pending.size;
    for (let ref = refs.pop(); ref !== undefined; ref = refs.pop()) {
      const node = pending.find(nodes.path(ref));
      if (node === null) continue;
      if (!this.#add(node)) return false;
      database.bulk.beforeVisits(node.childCount);
      for (let child = nodes.firstChild(ref); child !== 0; child = nodes.nextSibling(child)) {
        refs.push(child);
        if (refs.length + this.nodes.length > refsMax) return false;
      }
    }
    return true;
  }

  /** Adds the znodes whose creation is still pending. */
  addPending(rootPath: string): boolean {
    const { pending } = this.#p;
    // If every child has been found, there is no need to look through all pending changes.
    const childCount = this.nodes.reduce((sum, node) => sum + node.childCount, 0);
    if (this.nodes.length === childCount + 1) return true;
    this.#p.database.bulk.beforeVisits(pending.size);
    const seen = new Set(this.nodes);
    const below = `${rootPath}/`;
    let fits = true;
    pending.forEachPending((node) => {
      if (!node.exists || seen.has(node)) return;
      if (node.path === rootPath || node.path.startsWith(below)) fits = fits && this.#add(node);
    });
    return fits;
  }

  #add(node: PendingNode): boolean {
    this.#p.database.bulk.beforeChanges(1);
    this.nodes.push(node);
    // This is a lower bound, because a character may take more than one byte.
    this.#bytesLeft -= DELETE_BYTES + node.path.length;
    return this.nodes.length <= this.#nodesMax && this.#bytesLeft >= 0;
  }
}

function reply(_core: Database, result: ApplyResult): number {
  return result.code;
}

export const removeRecursive: WriteOperation = {
  opcode: OpCode.removeRecursive,
  permission: PERMISSION,
  errors: [ErrorCode.BADARGUMENTS, ErrorCode.NOAUTH, ErrorCode.NOTEMPTY],
  admission: 'keeper',
  inMulti: true,
  skip: skipPathAndInt,
  prepare,
  apply: applyNothing,
  reply,
};
