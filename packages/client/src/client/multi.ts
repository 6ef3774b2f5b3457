/**
 * Converts the operations of a multi from the public API's objects to protocol records, and
 * converts the results back. The type of each result depends on the operation at the same index.
 * See client-protocol.md 9.
 */

import {
  type Acl,
  CreateMode as Flags,
  OpCode,
  type MultiOp as WireOp,
  type MultiResult as WireResult,
} from '@zabra/protocol';
import { checkAcl, checkNewPath, checkPath, createFlags, dataBytes } from './arguments.ts';
import { MULTI_OP } from './call-rules.ts';
import { mapOps } from './op-list.ts';
import type { Create2Op, CreateOp, MultiOp, MultiResult, MultiResults } from './operations.ts';
import { publicStat } from './public-records.ts';

/** ClickHouse's default. */
export const NODES_MAX_DEFAULT = 100;

export function toWireOps(ops: readonly MultiOp[], defaultAcl: readonly Acl[]): WireOp[] {
  return mapOps('multi', ops, MULTI_OP, (op) => toWireOp(op, defaultAcl));
}

/** Converts the results of a successful transaction. */
export function multiResults<Ops extends readonly MultiOp[]>(
  ops: Ops,
  results: readonly WireResult[],
): MultiResults<Ops> {
  // The session has checked that every result answers its operation.
  return ops.map((op, index) => fromWire(op, results[index] as WireResult)) as MultiResults<Ops>;
}

function fromWire({ op, path }: MultiOp, result: WireResult): MultiResult {
  if (op === 'createIfNotExists') return { op, path: 'path' in result ? result.path : path };
  switch (result.type) {
    case OpCode.create:
      return { op: 'create', path: result.path, stat: null };
    case OpCode.create2: {
      const stat = publicStat(result.stat);
      return { op: op === 'create2' ? 'create2' : 'create', path: result.path, stat };
    }
    case OpCode.setData:
      return { op: 'setData', stat: publicStat(result.stat) };
    default:
      // The other operations return no data.
      return { op } as MultiResult;
  }
}

function toWireOp(op: MultiOp, defaultAcl: readonly Acl[]): WireOp {
  const { path } = op;
  if (op.op === 'create' || op.op === 'create2') return toWireCreate(op, defaultAcl);
  checkPath(op.op, path);
  switch (op.op) {
    case 'createIfNotExists': {
      const acl = op.acl ?? defaultAcl;
      checkAcl(op.op, path, acl);
      const flags = ephemeralFlags(op.ephemeral);
      const data = dataBytes(op.op, path, op.data ?? null);
      return { type: OpCode.createIfNotExists, request: { path, data, acl, flags } };
    }
    case 'removeRecursive': {
      const { nodesMax = NODES_MAX_DEFAULT } = op;
      return { type: OpCode.removeRecursive, request: { path, nodesMax } };
    }
    case 'setData': {
      const data = dataBytes(op.op, path, op.data);
      return { type: OpCode.setData, request: { path, data, version: op.version ?? -1 } };
    }
    default:
      return { type: OpCode[op.op], request: { path, version: op.version ?? -1 } };
  }
}

function toWireCreate(op: CreateOp | Create2Op, defaultAcl: readonly Acl[]): WireOp {
  const { path } = op;
  const acl = op.acl ?? defaultAcl;
  checkNewPath('create', path, op);
  checkAcl('create', path, acl);
  const { op: type, flags, ttlMs } = createFlags(path, op, OpCode[op.op]);
  const request = { path, data: dataBytes(op.op, path, op.data ?? null), acl, flags };
  return type === OpCode.createTTL ? { type, request: { ...request, ttlMs } } : { type, request };
}

export function ephemeralFlags(ephemeral: boolean | undefined): number {
  return ephemeral === true ? Flags.EPHEMERAL : Flags.PERSISTENT;
}
