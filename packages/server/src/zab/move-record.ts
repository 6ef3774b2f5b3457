/**
 * Defines the transaction that the leader logs when a session moves from a learner to another
 * server (ADR 40). It is an ordinary error transaction of that session, with the code SESSIONMOVED
 * and an xid that clients do not use for requests. It changes no data, and Apache ZooKeeper can
 * read it.
 */

import { ErrorCode, OpCode, Xid } from '@zabra/protocol';

export const MOVE_RECORD_XID: number = Xid.NOTIFICATION;

export function isMoveRecord(txn: { type: number; cxid: number; code: number }): boolean {
  const { type, cxid, code } = txn;
  return cxid === MOVE_RECORD_XID && type === OpCode.error && code === ErrorCode.SESSIONMOVED;
}
