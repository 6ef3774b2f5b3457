/**
 * Defines the transaction that announces that a client has reconnected (ADR 55). The client's
 * previous server learns from it that its connection to the client is stale.
 *
 * The announcement is an ordinary error transaction, so it changes no data and Apache ZooKeeper can
 * read it. It is recognized by the code SESSIONMOVED and an xid that no client request uses.
 */

import { ErrorCode, OpCode, Xid } from '@zabra/protocol';

export const MOVE_RECORD_XID: number = Xid.NOTIFICATION;

export function isMoveRecord(txn: { type: number; cxid: number; code: number }): boolean {
  const { type, cxid, code } = txn;
  return cxid === MOVE_RECORD_XID && type === OpCode.error && code === ErrorCode.SESSIONMOVED;
}
