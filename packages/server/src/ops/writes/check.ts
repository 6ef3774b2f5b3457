/**
 * check (13): asserts that a znode has the expected version. It is allowed only inside a multi
 * (client-protocol.md 8.5). The version is compared before the multi is proposed. The check is also
 * written to the transaction log, but applying that record does nothing
 * (storage-and-config.md 3.4).
 *
 *   request  path, expected version
 *   txn      path, the znode's version + 1 (never used)
 */

import { ErrorCode, OpCode, Perms } from '@zabra/protocol';
import type { ApplyContext } from '../context/apply-context.ts';
import type { WriteOperation } from '../context/operation.ts';
import type { Permission } from '../base/operation-facts.ts';
import { skipPathAndInt } from '../base/path-and-int.ts';
import { checkFullRule } from '../base/path-rules.ts';
import { isExpected, nextVersion, type PrepareContext } from '../context/prepare-context.ts';
import { replyNothing } from '../context/reply.ts';

const PERMISSION: Permission = { perms: Perms.READ, on: 'znode' };

function prepare(p: PrepareContext): number {
  const r = p.reader;
  const path = r.string();
  const expected = r.int();
  if (r.failed) return ErrorCode.MARSHALLINGERROR;
  if (p.sessionError !== ErrorCode.OK) return p.sessionError;
  let code = checkFullRule(path);
  if (path === null || code !== ErrorCode.OK) return code;
  const node = p.pending.find(path);
  if (node === null) return ErrorCode.NONODE;
  code = p.checkPermission(node, PERMISSION.perms);
  if (code !== ErrorCode.OK) return code;
  if (!isExpected(expected, node.version)) return ErrorCode.BADVERSION;
  p.entry.string(path);
  p.entry.int(nextVersion(node.version));
  return p.fits() ? ErrorCode.OK : ErrorCode.MARSHALLINGERROR;
}

function apply(a: ApplyContext): number {
  a.path = a.reader.string() ?? '';
  a.reader.int();
  return a.reader.failed ? ErrorCode.MARSHALLINGERROR : ErrorCode.OK;
}

export const check: WriteOperation = {
  opcode: OpCode.check,
  permission: PERMISSION,
  errors: [ErrorCode.BADARGUMENTS, ErrorCode.NONODE, ErrorCode.NOAUTH, ErrorCode.BADVERSION],
  admission: 'sub',
  inMulti: true,
  skip: skipPathAndInt,
  prepare,
  apply,
  reply: replyNothing,
};
