/**
 * createIfNotExists (502) from ClickHouse Keeper: creates a znode, and also succeeds if the znode
 * already exists. Even if the znode exists, the request must pass the same validation and
 * permission checks as a create. Sequential znodes are not supported. The reply does not show
 * whether the znode was created.
 *
 *   request  path, data, acl, flags
 *   reply    path
 */

import {
  ErrorCode,
  isSequentialMode,
  type JuteReader,
  type JuteWriter,
  OpCode,
} from '@zabra/protocol';
import { skipAcl } from '../acl/acl-memo.ts';
import type { ApplyResult } from '../base/apply-result.ts';
import { create } from '../writes/create.ts';
import type { Database } from '../context/database.ts';
import { applyNothing, prepareNothing, prepareParts } from './keeper-writes.ts';
import type { WriteOperation } from '../context/operation.ts';
import type { PrepareContext } from '../context/prepare-context.ts';

const ANY_VERSION = -1;

function prepare(p: PrepareContext): number {
  const r = p.reader;
  const bodyStart = r.position;
  const path = r.string();
  const flags = skipToFlags(r);
  if (r.failed) return ErrorCode.MARSHALLINGERROR;
  if (isSequentialMode(flags)) return ErrorCode.BADARGUMENTS;
  const bodyEnd = r.position;
  r.position = bodyStart;
  const code = create.prepare(p);
  r.position = bodyEnd;
  if (code !== ErrorCode.NODEEXISTS) {
    if (!p.inMulti) p.txnType = OpCode.create;
    return code;
  }
  return prepareParts(p, () => prepareNothing(p, path ?? '', ANY_VERSION));
}

/** Skips the data and ACL that follow the path, and returns the flags. */
function skipToFlags(r: JuteReader): number {
  r.range();
  skipAcl(r);
  return r.int();
}

function reply(_core: Database, result: ApplyResult, w: JuteWriter): number {
  if (result.code !== ErrorCode.OK) return result.code;
  w.string(result.type === OpCode.multi ? (result.subResults[0]?.path ?? '') : result.path);
  return ErrorCode.OK;
}

export const createIfNotExists: WriteOperation = {
  opcode: OpCode.createIfNotExists,
  permission: create.permission,
  errors: create.errors.filter((code) => code !== ErrorCode.NODEEXISTS),
  admission: 'keeper',
  inMulti: true,
  skip(r) {
    r.range();
    skipToFlags(r);
    return !r.failed;
  },
  prepare,
  apply: applyNothing,
  reply,
};
