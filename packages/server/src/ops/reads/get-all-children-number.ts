/**
 * getAllChildrenNumber (104): counts all descendants of a znode. It requires READ only on that
 * znode. For the root, the count includes /zookeeper (client-protocol.md 10).
 *
 *   request  path
 *   reply    totalNumber
 */

import { ErrorCode, type JuteWriter, OpCode, Perms } from '@zabra/protocol';
import type { ReadOperation } from '../context/operation.ts';
import type { Permission } from '../base/operation-facts.ts';
import type { ReadContext } from '../context/read-context.ts';

const PERMISSION: Permission = { perms: Perms.READ, on: 'znode' };

/** The length of `/`. The empty path is an alias for the root. */
const ROOT_PATH_BYTES = 1;
/** The size of a subtree is not known before the walk, so it is charged in steps. */
const VISITS_AT_ONCE = 64;

function read(c: ReadContext, w: JuteWriter): number {
  c.readPath();
  const code = c.locate(PERMISSION.perms);
  if (code !== ErrorCode.OK) return code;
  const { nodes } = c.database.tree;
  // An existing path this short is the root, whose count is known without a traversal. As in
  // Apache, the root counts itself when it is requested by its alias.
  if (c.pathLength > ROOT_PATH_BYTES) w.int(descendantCount(c));
  else w.int(c.pathLength === 0 ? nodes.count : nodes.count - 1);
  return ErrorCode.OK;
}

function descendantCount(c: ReadContext): number {
  let count = -1;
  c.database.tree.nodes.forEachInSubtree(c.ref, () => {
    count++;
    if (count % VISITS_AT_ONCE === 0) c.willVisit(VISITS_AT_ONCE);
  });
  return count;
}

export const getAllChildrenNumber: ReadOperation = {
  opcode: OpCode.getAllChildrenNumber,
  permission: PERMISSION,
  errors: [ErrorCode.NONODE, ErrorCode.NOAUTH],
  read,
};
