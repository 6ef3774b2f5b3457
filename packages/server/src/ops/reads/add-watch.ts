/**
 * addWatch (106): sets a persistent watch on a path. The server does not check that the path is
 * valid, that the znode exists, or that the client may read it (client-protocol.md 11.1). As in
 * Apache ZooKeeper, the body of a successful reply is the error code 0, encoded in four bytes.
 *
 *   request  path, mode
 *   reply    err
 */

import { AddWatchMode, ErrorCode, type JuteWriter, OpCode } from '@zabra/protocol';
import { WatchMode } from '../../tree/watch-mode.ts';
import type { ReadOperation } from '../context/operation.ts';
import type { ReadContext } from '../context/read-context.ts';

function read(c: ReadContext, w: JuteWriter): number {
  c.readPath();
  const mode = c.reader.int();
  if (c.reader.failed || c.pathLength < 0) return ErrorCode.MARSHALLINGERROR;
  if (mode === AddWatchMode.PERSISTENT) c.watch(WatchMode.PERSISTENT);
  else if (mode === AddWatchMode.PERSISTENT_RECURSIVE) c.watch(WatchMode.RECURSIVE);
  else return ErrorCode.MARSHALLINGERROR;
  w.int(ErrorCode.OK);
  return ErrorCode.OK;
}

export const addWatch: ReadOperation = {
  opcode: OpCode.addWatch,
  permission: null,
  errors: [],
  read,
};
