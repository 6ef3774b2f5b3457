/**
 * Checks whether a multi request can be decoded (client-protocol.md 9). As in Apache ZooKeeper
 * 3.9.5, a malformed multi is rejected in one of two ways:
 * - Normally, it gets a zxid and is written to the transaction log as an error.
 * - If its first malformed operation is a create with a null ACL, it gets only an error reply.
 */

import { isCreateMode, isTtlMode, type JuteReader, OpCode } from '@zabra/protocol';
import { skipAcl } from '../acl/acl-memo.ts';
import type { WriteOperation } from '../context/operation.ts';

export const MultiForm = {
  SOUND: 0,
  /** The failure is logged as a transaction. */
  LOGGED_FAULT: 1,
  /** The request is rejected without a zxid. */
  FREE_FAULT: 2,
} as const;

export type MultiForm = (typeof MultiForm)[keyof typeof MultiForm];

/** Encoded length of a MultiHeader. */
const HEADER_BYTES = 9;

/** Length of a null string. */
const NULL_LENGTH = -1;

/** `find` looks up the operations allowed in a multi. */
export function checkMulti(
  r: JuteReader,
  find: (type: number) => WriteOperation | null,
): MultiForm {
  let hasReads = false;
  let hasWrites = false;
  let lacksPath = false;
  for (;;) {
    if (r.remaining() < HEADER_BYTES) return MultiForm.LOGGED_FAULT;
    const type = r.int();
    const done = r.bool();
    r.int();
    // A multi of reads, or one with a null path, can be decoded but fails during prepare.
    if (done) return hasReads || lacksPath ? MultiForm.LOGGED_FAULT : MultiForm.SOUND;
    lacksPath ||= r.remaining() >= 4 && r.view.getInt32(r.position) === NULL_LENGTH;
    if (type === OpCode.getData || type === OpCode.getChildren) {
      r.range();
      r.bool();
      hasReads = true;
    } else {
      const form = checkWrite(r, type, find(type));
      if (form !== MultiForm.SOUND) return form;
      hasWrites = true;
    }
    if (r.failed || (hasReads && hasWrites)) return MultiForm.LOGGED_FAULT;
  }
}

function checkWrite(r: JuteReader, type: number, op: WriteOperation | null): MultiForm {
  if (op === null) return MultiForm.LOGGED_FAULT;
  if (type === OpCode.create || type === OpCode.create2 || type === OpCode.createContainer) {
    return checkCreate(r);
  }
  return op.skip(r) ? MultiForm.SOUND : MultiForm.LOGGED_FAULT;
}

/** Checks a create without a ttl, whose mode must not require one. */
function checkCreate(r: JuteReader): MultiForm {
  r.range();
  r.range();
  const aclCount = skipAcl(r);
  const flags = r.int();
  if (r.failed || !isCreateMode(flags)) return MultiForm.LOGGED_FAULT;
  if (aclCount < 0) return MultiForm.FREE_FAULT;
  return isTtlMode(flags) ? MultiForm.LOGGED_FAULT : MultiForm.SOUND;
}
