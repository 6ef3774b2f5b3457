/**
 * Converts the operations of a multiRead from the public API's objects to protocol records, and
 * converts the results back. If one read fails, its error is returned as its result, and the other
 * reads are unaffected. See client-protocol.md 9.
 */

import {
  ErrorCode,
  ListType,
  type ListWithDataResponse,
  OpCode,
  type MultiOp as WireOp,
  type MultiResult as WireResult,
} from '@zabra/protocol';
import type { MultiReadRequest } from '../session/multi-request.ts';
import { checkPath } from './arguments.ts';
import { READ_OP } from './call-rules.ts';
import type { ChildKind } from './client-options.ts';
import { codeName, describe, makeError } from './errors.ts';
import { mapOps } from './op-list.ts';
import type { Child, ReadFailure, ReadOp, ReadResult, ReadResults } from './operations.ts';
import { publicStat, type Stat, zxidToBigInt } from './public-records.ts';

const LIST_TYPES: Readonly<Record<ChildKind, ListType>> = {
  all: ListType.ALL,
  persistent: ListType.PERSISTENT_ONLY,
  ephemeral: ListType.EPHEMERAL_ONLY,
};

export function listType(kind: ChildKind | undefined): ListType {
  return LIST_TYPES[kind ?? 'all'];
}

export function toWireReads(ops: readonly ReadOp[]): WireOp[] {
  return mapOps('multiRead', ops, READ_OP, toWireRead);
}

function toWireRead(op: ReadOp): WireOp {
  const { path } = op;
  const watch = false;
  checkPath(op.op, path);
  switch (op.op) {
    case 'getFilteredChildren':
      return { type: OpCode.filteredList, request: { path, watch, listType: listType(op.kind) } };
    case 'getChildrenWithData': {
      const request = { path, watch, listType: listType(op.kind), withStat: true, withData: true };
      return { type: OpCode.filteredListWithStatsAndData, request };
    }
    default:
      return { type: OpCode[op.op], request: { path, watch } };
  }
}

export function readResults<Ops extends readonly ReadOp[]>(
  ops: Ops,
  request: MultiReadRequest,
): ReadResults<Ops> {
  const results = request.reply ?? [];
  const found = ops.map((op, index) => fromWire(op, index, results[index], request.zxid));
  // The session has checked that every result answers its read.
  return found as ReadResults<Ops>;
}

function fromWire(
  { op, path }: ReadOp,
  opIndex: number,
  result: WireResult | undefined,
  zxid: number,
): ReadResult | ReadFailure {
  switch (result?.type) {
    case OpCode.getData:
      return { op: 'getData', data: result.data, stat: publicStat(result.stat) };
    case OpCode.getChildren:
      return { op: 'getChildren', children: result.children };
    case OpCode.exists:
      return { op: 'exists', stat: publicStat(result.stat) };
    case OpCode.getChildren2: {
      const { children, stat } = result;
      return { op: 'getFilteredChildren', children, stat: publicStat(stat) };
    }
    case OpCode.filteredListWithStatsAndData:
      return { op: 'getChildrenWithData', ...withData(result) };
    default:
  }
  const code = result?.type === OpCode.error ? result.err : ErrorCode.SYSTEMERROR;
  const finding = { code, op, path, fault: '', wasSent: true, version: null, childCount: 0 };
  const details = { code: codeName(code), op, path, zxid: zxidToBigInt(zxid), opIndex };
  return { op: 'error', error: makeError(describe(finding), details) };
}

/** The session has checked that every name has a Stat and data. */
export function withData({ children, stat, stats, data }: ListWithDataResponse): {
  readonly children: readonly Child[];
  readonly stat: Stat;
} {
  const found: Child[] = [];
  for (const [index, name] of children.entries()) {
    const own = stats[index];
    if (own !== undefined) found.push({ name, data: data[index] ?? null, stat: publicStat(own) });
  }
  return { children: found, stat: publicStat(stat) };
}
