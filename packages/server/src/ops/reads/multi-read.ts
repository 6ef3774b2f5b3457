/**
 * multiRead (22): runs several getData and getChildren operations in one request
 * (client-protocol.md 9). Each operation succeeds or fails on its own, and watch flags are ignored.
 * The whole request fails if it contains any other operation or lacks the end marker.
 *
 *   request  { MultiHeader, request }..., end marker (a MultiHeader with `done` set)
 *   reply    { MultiHeader, result or error code }..., end marker
 *
 * If ClickHouse Keeper's extensions are enabled, exists, getChildren2 and Keeper's filteredList
 * operations are allowed too. Keeper clients can also set watches. For these clients, a failed
 * operation returns only a MultiHeader, which holds the operation's type and the error code.
 */

import { ErrorCode, type JuteReader, type JuteWriter, OpCode } from '@zabra/protocol';
import { writeMultiHeader } from '../context/multi-reply.ts';
import type { ReadLookup, ReadOperation } from '../context/operation.ts';
import type { ReadContext } from '../context/read-context.ts';

const HEADER_BYTES = 9;

/** Maps each read that Apache allows in a multiRead to its size after the path and watch flag. */
const APACHE_READS: ReadonlyMap<number, number> = new Map([
  [OpCode.getData, 0],
  [OpCode.getChildren, 0],
]);
const KEEPER_READS: ReadonlyMap<number, number> = new Map([
  ...APACHE_READS,
  [OpCode.exists, 0],
  [OpCode.getChildren2, 0],
  [OpCode.filteredList, 1],
  [OpCode.filteredListWithStatsAndData, 3],
]);

export function multiReadOperation(lookup: ReadLookup, speaksKeeper: boolean): ReadOperation {
  const reads = speaksKeeper ? KEEPER_READS : APACHE_READS;
  return {
    opcode: OpCode.multiRead,
    permission: 'parts',
    errors: [],
    read: (c, w) => read(c, w, lookup, reads),
  };
}

function read(
  c: ReadContext,
  w: JuteWriter,
  lookup: ReadLookup,
  reads: ReadonlyMap<number, number>,
): number {
  const r = c.reader;
  const start = r.position;
  if (!isDecodable(r, reads)) return ErrorCode.MARSHALLINGERROR;
  r.position = start;
  const isKeeper = c.watcher?.speaksKeeper === true;
  if (!isKeeper) c.watcher = null;
  for (;;) {
    const type = r.int();
    const done = r.bool();
    r.int();
    if (done) break;
    const op = lookup.findRead(type);
    // An invalid read, or one read too many, fails the whole request.
    if (op === undefined || !readOne(c, op, isKeeper, w)) return ErrorCode.MARSHALLINGERROR;
    if (c.isTooLong(w)) return c.refuseLongReply();
  }
  writeMultiHeader(w, OpCode.error, true, -1);
  return ErrorCode.OK;
}

/** Returns false if the read fails the whole request, as a null path does. */
function readOne(c: ReadContext, op: ReadOperation, isKeeper: boolean, w: JuteWriter): boolean {
  const start = w.position;
  // Keeper labels a filteredList result as getChildren2, which has the same reply format.
  const type = op.opcode === OpCode.filteredList ? OpCode.getChildren2 : op.opcode;
  writeMultiHeader(w, type, false, ErrorCode.OK);
  const code = op.read(c, w);
  if (code === ErrorCode.OK) return true;
  if (code === ErrorCode.MARSHALLINGERROR) return false;
  w.reset(start);
  writeMultiHeader(w, isKeeper ? type : OpCode.error, false, code);
  if (!isKeeper) w.int(code);
  return true;
}

function isDecodable(r: JuteReader, reads: ReadonlyMap<number, number>): boolean {
  while (r.remaining() >= HEADER_BYTES) {
    const type = r.int();
    const done = r.bool();
    r.int();
    if (done) return true;
    const tailBytes = reads.get(type);
    if (tailBytes === undefined) return false;
    r.range();
    r.bool();
    r.skip(tailBytes);
    if (r.failed) return false;
  }
  return false;
}
