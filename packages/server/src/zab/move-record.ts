/**
 * Defines the transaction that the leader logs when a client reconnects from a learner to another
 * server (ADR 40). The transaction tells the learner that its connection for this session is stale.
 *
 * It is encoded as an ordinary error transaction, with the code SESSIONMOVED and an xid that
 * clients never use for requests. It changes no data, and Apache ZooKeeper can read it.
 */

import { ErrorCode, OpCode, Xid } from '@zabra/protocol';

export const MOVE_RECORD_XID: number = Xid.NOTIFICATION;

export function isMoveRecord(txn: { type: number; cxid: number; code: number }): boolean {
  const { type, cxid, code } = txn;
  return cxid === MOVE_RECORD_XID && type === OpCode.error && code === ErrorCode.SESSIONMOVED;
}
