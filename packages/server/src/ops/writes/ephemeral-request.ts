/**
 * Determines whether a write request would create an ephemeral znode. If so, a local session must
 * first be upgraded to a global session (quorum-protocol.md 11.4, ZooKeeper's
 * `checkUpgradeSession`). The check looks only at the request and does not consider whether the
 * create will succeed.
 */

import { isEphemeralMode, type JuteReader, OpCode } from '@zabra/protocol';
import { skipAcl } from '../acl/acl-memo.ts';
import type { WriteOperation } from '../context/operation.ts';

/** Reads the body at the reader's cursor. `find` looks up the operations allowed in a multi. */
export function wantsEphemeral(
  opcode: number,
  r: JuteReader,
  find: (type: number) => WriteOperation | null,
): boolean {
  return opcode === OpCode.multi ? hasEphemeralPart(r, find) : isEphemeralCreate(opcode, r);
}

function hasEphemeralPart(r: JuteReader, find: (type: number) => WriteOperation | null): boolean {
  for (;;) {
    const type = r.int();
    const done = r.bool();
    r.int();
    const op = done || r.failed ? null : find(type);
    if (op === null) return false;
    const start = r.position;
    if (isEphemeralCreate(type, r)) return true;
    r.position = start;
    if (!op.skip(r)) return false;
  }
}

function isEphemeralCreate(opcode: number, r: JuteReader): boolean {
  switch (opcode) {
    case OpCode.create:
    case OpCode.create2:
    case OpCode.createIfNotExists: {
      r.range();
      r.range();
      skipAcl(r);
      const flags = r.int();
      return !r.failed && isEphemeralMode(flags);
    }
    default:
      return false;
  }
}
