/**
 * setACL (7): replaces a znode's ACL and increments its ACL version, `aversion`
 * (client-protocol.md 8.4). It changes no other Stat field, and fires no watch
 * (client-protocol.md 21, item 35).
 *
 *   request  path, ACL, expected ACL version
 *   txn      path, ACL with `auth` entries replaced by the client's identities, new ACL version
 */

import { ErrorCode, type JuteReader, OPEN_ACL_UNSAFE, OpCode, Perms } from '@zabra/protocol';
import { skipAcl } from '../acl/acl-memo.ts';
import type { ApplyContext } from '../context/apply-context.ts';
import type { WriteOperation } from '../context/operation.ts';
import type { Permission } from '../base/operation-facts.ts';
import { checkFullRule } from '../base/path-rules.ts';
import { isExpected, nextVersion, type PrepareContext } from '../context/prepare-context.ts';
import { replyStat } from '../context/reply.ts';

const PERMISSION: Permission = { perms: Perms.ADMIN, on: 'znode' };

function skip(r: JuteReader): boolean {
  r.range();
  skipAcl(r);
  r.int();
  return !r.failed;
}

function prepare(p: PrepareContext): number {
  const r = p.reader;
  const path = r.string();
  const acl = p.aclMemo.read(r);
  const expected = r.int();
  if (r.failed) return ErrorCode.MARSHALLINGERROR;
  if (p.sessionError !== ErrorCode.OK) return p.sessionError;
  let code = checkFullRule(path);
  if (path === null || code !== ErrorCode.OK) return code;
  code = p.fixUp.run(acl, p.identities);
  if (code !== ErrorCode.OK) return code;
  const node = p.pending.find(path);
  if (node === null) return ErrorCode.NONODE;
  code = p.checkPermission(node, PERMISSION.perms);
  if (code !== ErrorCode.OK) return code;
  if (!isExpected(expected, node.aversion)) return ErrorCode.BADVERSION;
  const aversion = nextVersion(node.aversion);
  p.entry.string(path);
  p.aclMemo.write(p.entry, p.fixUp.acl);
  p.entry.int(aversion);
  if (!p.fits()) return ErrorCode.MARSHALLINGERROR;
  p.pending.change(node, p.zxid);
  node.acl = p.fixUp.acl;
  node.aversion = aversion;
  p.pending.seal(node);
  return ErrorCode.OK;
}

function apply(a: ApplyContext): number {
  const r = a.reader;
  const path = r.string() ?? '';
  const acl = a.aclMemo.read(r) ?? OPEN_ACL_UNSAFE;
  const aversion = r.int();
  a.path = path;
  if (r.failed) return ErrorCode.MARSHALLINGERROR;
  return a.database.tree.setAcl(path, acl, aversion);
}

export const setACL: WriteOperation = {
  opcode: OpCode.setACL,
  permission: PERMISSION,
  errors: [
    ErrorCode.BADARGUMENTS,
    ErrorCode.INVALIDACL,
    ErrorCode.NONODE,
    ErrorCode.NOAUTH,
    ErrorCode.BADVERSION,
  ],
  admission: 'client',
  inMulti: false,
  skip,
  prepare,
  apply,
  reply: replyStat,
};
