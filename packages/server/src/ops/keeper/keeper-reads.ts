/**
 * Answers reads of ClickHouse Keeper's virtual znodes below /keeper (`keeper-nodes.ts`). Each read
 * operation is wrapped in a function that first checks for such a path. Anyone may read these
 * znodes. Their Stats contain only the data length and the number of children, and watches on them
 * never fire.
 *
 * The server also uses these reads to recognize Keeper clients, which always start by reading the
 * feature flags below /keeper. Any client that reads a virtual znode is treated as a Keeper client.
 */

import {
  ErrorCode,
  type JuteReader,
  type JuteWriter,
  ListType,
  makeStat,
  OpCode,
  READ_ACL_UNSAFE,
  utf8Decode,
  writeAclVector,
  writeStat,
  writeStringVector,
} from '@zabra/protocol';
import { WatchMode } from '../../tree/watch-mode.ts';
import type { KeeperNode, KeeperNodes } from '../base/keeper-nodes.ts';
import type { ReadOperation } from '../context/operation.ts';
import type { ReadContext } from '../context/read-context.ts';

/** The length prefix of a string. */
const LENGTH_BYTES = 4;

/** Wraps an operation so that it also serves virtual znodes. Its request must start with a path. */
export function withKeeperNodes(op: ReadOperation, nodes: KeeperNodes): ReadOperation {
  const { opcode } = op;
  return {
    ...op,
    read(c, w) {
      const node = peek(c.reader, nodes);
      return node === undefined ? op.read(c, w) : answer(opcode, c, node, nodes, w);
    },
  };
}

/** Whether this is a read whose request starts with the path of the znode to read. */
export function looksAtOneZnode(opcode: number): boolean {
  switch (opcode) {
    case OpCode.exists:
    case OpCode.getData:
    case OpCode.getACL:
    case OpCode.getChildren:
    case OpCode.getChildren2:
    case OpCode.getAllChildrenNumber:
    case OpCode.filteredList:
    case OpCode.checkNotExists:
    case OpCode.filteredListWithStatsAndData:
      return true;
    default:
      return false;
  }
}

/** Does not move the cursor. */
function peek(r: JuteReader, nodes: KeeperNodes): KeeperNode | undefined {
  if (r.remaining() < LENGTH_BYTES) return undefined;
  const start = r.position + LENGTH_BYTES;
  const end = start + r.view.getInt32(r.position);
  if (end > r.end || !nodes.mayHold(r.buffer, start, end)) return undefined;
  return nodes.find(utf8Decode(r.buffer, start, end));
}

function answer(
  opcode: number,
  c: ReadContext,
  node: KeeperNode,
  nodes: KeeperNodes,
  w: JuteWriter,
): number {
  c.readPath();
  if (c.watcher !== null) c.watcher.speaksKeeper = true;
  switch (opcode) {
    case OpCode.getACL:
      writeAclVector(w, READ_ACL_UNSAFE);
      writeStatOf(node, w);
      return ErrorCode.OK;
    case OpCode.getAllChildrenNumber:
      w.int(node.children.length);
      return ErrorCode.OK;
    case OpCode.checkNotExists: {
      const version = c.reader.int();
      if (c.reader.failed) return ErrorCode.MARSHALLINGERROR;
      return version === -1 || version === 0 ? ErrorCode.NODEEXISTS : ErrorCode.OK;
    }
    default:
      return answerWatchable(opcode, c, node, nodes, w);
  }
}

function answerWatchable(
  opcode: number,
  c: ReadContext,
  node: KeeperNode,
  nodes: KeeperNodes,
  w: JuteWriter,
): number {
  const r = c.reader;
  const watches = r.bool();
  const isData = opcode === OpCode.exists || opcode === OpCode.getData;
  const isFiltered = opcode === OpCode.filteredList;
  const isListed = opcode === OpCode.filteredListWithStatsAndData;
  const listType = isFiltered || isListed ? r.byte() : ListType.ALL;
  const withStat = isListed && r.bool();
  const withData = isListed && r.bool();
  if (r.failed || listType > ListType.EPHEMERAL_ONLY) return ErrorCode.MARSHALLINGERROR;
  if (watches) c.watch(isData ? WatchMode.DATA : WatchMode.CHILD);
  if (opcode === OpCode.getData) w.bytes(node.data);
  const names = listType === ListType.EPHEMERAL_ONLY ? [] : node.children;
  if (!isData) writeStringVector(w, names);
  if (opcode !== OpCode.getChildren) writeStatOf(node, w);
  if (!isListed) return ErrorCode.OK;
  const children = names.map((name) => nodes.find(`${c.pathText()}/${name}`) as KeeperNode);
  w.int(withStat ? children.length : 0);
  if (withStat) for (const child of children) writeStatOf(child, w);
  w.int(withData ? children.length : 0);
  if (withData) for (const child of children) w.bytes(child.data);
  return ErrorCode.OK;
}

function writeStatOf(node: KeeperNode, w: JuteWriter): void {
  const stat = makeStat();
  stat.dataLength = node.data.length;
  stat.numChildren = node.children.length;
  writeStat(w, stat);
}
