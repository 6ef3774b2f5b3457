/**
 * closeSession (-11): closes a session and deletes its ephemeral znodes (client-protocol.md 8.7).
 * Either the client requests this operation, or the leader issues it when the session expires.
 *
 * The transaction lists the paths of the session's ephemerals, including those whose creation is
 * not committed yet. The list is truncated if it would be too long for an Apache server to read.
 * This is safe, because a server deletes all of the session's ephemerals, whether or not they are
 * listed (storage-and-config.md 9).
 *
 *   request  no fields are read
 *   txn      paths of the ephemerals; empty if the option `closeSessionTxn` is off
 */

import { ErrorCode, OpCode, readCloseSessionTxn } from '@zabra/protocol';
import type { ApplyContext } from '../context/apply-context.ts';
import { removeZnode } from './delete.ts';
import type { WriteOperation } from '../context/operation.ts';
import type { PendingNode } from '../base/pending-node.ts';
import type { PrepareContext } from '../context/prepare-context.ts';
import { replyNothing } from '../context/reply.ts';

/** The cost of closing a session, including its log line and connection, in `BulkWork` units. */
const SESSION_WORK = 4;
/** With more ephemerals, a pending record for each could take more memory than the tree has. */
export const RECORDED_EPHEMERALS_MAX = 2000;
/** The same limit for the total length of their paths. */
const RECORDED_PATH_BYTES_MAX = 1 << 20;

function skip(): boolean {
  return true;
}

function declareWork({ database, sessionHi, sessionLo }: PrepareContext | ApplyContext): void {
  const { bulk, tree } = database;
  bulk.beforeChanges(SESSION_WORK + tree.ephemeralCount(sessionHi, sessionLo));
  bulk.beforeBytes(tree.ephemeralPathBytes(sessionHi, sessionLo));
}

function prepare(p: PrepareContext): number {
  const { bulk, tree } = p.database;
  const committed = tree.ephemeralCount(p.sessionHi, p.sessionLo);
  const pathBytes = tree.ephemeralPathBytes(p.sessionHi, p.sessionLo);
  declareWork(p);
  if (committed > RECORDED_EPHEMERALS_MAX || pathBytes > RECORDED_PATH_BYTES_MAX) {
    return prepareLarge(p);
  }
  const doomed = ephemeralsOf(p);
  bulk.beforeChanges(Math.max(0, doomed.length - committed));
  const list = p.database.options.closeSessionTxn ? new PathList(p) : null;
  for (const { path } of doomed) list?.add(path);
  for (const node of doomed) p.pending.remove(node, p.zxid);
  return ErrorCode.OK;
}

function prepareLarge(p: PrepareContext): number {
  const { sessionHi, sessionLo, pending, zxid } = p;
  const list = p.database.options.closeSessionTxn ? new PathList(p) : null;
  const changing: PendingNode[] = [];
  pending.forEachOwned(sessionHi, sessionLo, (node) => changing.push(node));
  for (const node of changing) {
    list?.add(node.path);
    pending.remove(node, zxid);
  }
  pending.removeCommitted(sessionHi, sessionLo, zxid, (path) => list?.add(path));
  return ErrorCode.OK;
}

function ephemeralsOf(p: PrepareContext): PendingNode[] {
  const { sessionHi, sessionLo, pending } = p;
  const doomed: PendingNode[] = [];
  p.database.tree.forEachEphemeral(sessionHi, sessionLo, (path) => {
    const node = pending.find(path);
    if (node !== null && !node.held) doomed.push(node);
  });
  pending.forEachOwned(sessionHi, sessionLo, (node) => doomed.push(node));
  // Sort, so that the same history gives the same bytes, however much of it is committed.
  return doomed.sort((a, b) => (a.path < b.path ? -1 : 1));
}

/** The body of the transaction: as many paths as fit. */
class PathList {
  readonly #p: PrepareContext;
  readonly #countOffset: number;
  #count = 0;
  #isFull = false;

  constructor(p: PrepareContext) {
    this.#p = p;
    this.#countOffset = p.entry.position;
    p.entry.int(0);
  }

  add(path: string): void {
    if (this.#isFull) return;
    const w = this.#p.entry;
    const end = w.position;
    w.string(path);
    this.#isFull = !this.#p.fits();
    if (this.#isFull) w.reset(end);
    else w.patchInt(this.#countOffset, ++this.#count);
  }
}

function apply(a: ApplyContext): number {
  const { database, sessionHi, sessionLo } = a;
  declareWork(a);
  const { paths } = readCloseSessionTxn(a.reader);
  if (a.reader.failed) return ErrorCode.MARSHALLINGERROR;
  database.sessions.remove(sessionHi, sessionLo);
  const remove = (path: string): void => {
    removeZnode(a, path);
    database.onEphemeralGone?.(sessionHi, sessionLo, path);
  };
  for (const path of paths ?? []) remove(path);
  for (const path of database.tree.ephemeralsOf(sessionHi, sessionLo)) remove(path);
  return ErrorCode.OK;
}

export const closeSession: WriteOperation = {
  opcode: OpCode.closeSession,
  permission: null,
  errors: [],
  admission: 'client',
  inMulti: false,
  skip,
  prepare,
  apply,
  reply: replyNothing,
};
