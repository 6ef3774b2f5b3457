/**
 * checkNotExists (501) from ClickHouse Keeper: fails with NODEEXISTS if a znode exists with the
 * given version. The version -1 matches any version. On its own, the operation is a read. Inside a
 * multi, it is written to the transaction log as a ZooKeeper `check`, which changes nothing.
 *
 *   request  path, version
 *   txn      path, version
 */

import { ErrorCode, OpCode, Perms } from '@zabra/protocol';
import { applyNothing, prepareNothing } from './keeper-writes.ts';
import type { ReadOperation, WriteOperation } from '../context/operation.ts';
import type { Permission } from '../base/operation-facts.ts';
import { skipPathAndInt } from '../base/path-and-int.ts';
import { checkFullRule } from '../base/path-rules.ts';
import { isExpected, type PrepareContext } from '../context/prepare-context.ts';
import type { ReadContext } from '../context/read-context.ts';
import { replyNothing } from '../context/reply.ts';

const PERMISSION: Permission = { perms: Perms.READ, on: 'znode' };

function prepare(p: PrepareContext): number {
  const r = p.reader;
  const path = r.string();
  const version = r.int();
  if (r.failed) return ErrorCode.MARSHALLINGERROR;
  if (p.sessionError !== ErrorCode.OK) return p.sessionError;
  let code = checkFullRule(path);
  if (path === null || code !== ErrorCode.OK) return code;
  const node = p.pending.find(path);
  if (node !== null) {
    code = p.checkPermission(node, PERMISSION.perms);
    if (code !== ErrorCode.OK) return code;
    if (isExpected(version, node.version)) return ErrorCode.NODEEXISTS;
  }
  return prepareNothing(p, path, version);
}

function read(c: ReadContext): number {
  c.readPath();
  const version = c.reader.int();
  const code = c.locate(PERMISSION.perms);
  if (code === ErrorCode.NONODE) return ErrorCode.OK;
  if (code !== ErrorCode.OK) return code;
  const found = c.database.tree.nodes.version(c.ref);
  return isExpected(version, found) ? ErrorCode.NODEEXISTS : ErrorCode.OK;
}

export const checkNotExists: WriteOperation = {
  opcode: OpCode.checkNotExists,
  permission: PERMISSION,
  errors: [ErrorCode.BADARGUMENTS, ErrorCode.NOAUTH, ErrorCode.NODEEXISTS],
  admission: 'sub',
  inMulti: true,
  skip: skipPathAndInt,
  prepare,
  apply: applyNothing,
  reply: replyNothing,
};

export const checkNotExistsAlone: ReadOperation = {
  opcode: OpCode.checkNotExists,
  permission: PERMISSION,
  errors: [ErrorCode.NOAUTH, ErrorCode.NODEEXISTS],
  read,
};
