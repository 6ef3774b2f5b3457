/**
 * createSession (-10): registers a session with the whole ensemble. Servers issue this operation
 * internally when a client connects. If a client sends it, the request is rejected
 * (client-protocol.md 21, item 30). The new session's id is in the request and in the transaction
 * header.
 *
 *   request  timeout
 *   txn      timeout
 */

import { ErrorCode, type JuteReader, OpCode } from '@zabra/protocol';
import type { ApplyContext } from '../context/apply-context.ts';
import type { WriteOperation } from '../context/operation.ts';
import type { PrepareContext } from '../context/prepare-context.ts';
import { replyNothing } from '../context/reply.ts';

function skip(r: JuteReader): boolean {
  r.int();
  return !r.failed;
}

function prepare(p: PrepareContext): number {
  const timeoutMs = p.reader.int();
  if (p.reader.failed) return ErrorCode.MARSHALLINGERROR;
  p.entry.int(timeoutMs);
  return ErrorCode.OK;
}

function apply(a: ApplyContext): number {
  const timeoutMs = a.reader.int();
  if (a.reader.failed) return ErrorCode.MARSHALLINGERROR;
  a.database.sessions.put(a.sessionHi, a.sessionLo, timeoutMs);
  a.result.timeoutMs = timeoutMs;
  return ErrorCode.OK;
}

export const createSession: WriteOperation = {
  opcode: OpCode.createSession,
  permission: null,
  errors: [],
  admission: 'server',
  inMulti: false,
  skip,
  prepare,
  apply,
  reply: replyNothing,
};
