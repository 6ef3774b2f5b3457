/**
 * Builds the reply to a multi, with one result per requested operation (client-protocol.md 9). Each
 * operation normally produces one sub-transaction, which supplies its result. The exception is
 * ClickHouse Keeper's removeRecursive. It produces one delete per znode, ending with the requested
 * path, and these deletes share one result.
 *
 *   reply    { MultiHeader, body }..., MultiHeader(done)
 */

import { ErrorCode, JuteReader, type JuteWriter, OpCode, STAT_BYTES } from '@zabra/protocol';
import type { ApplyResult, SubResult } from '../base/apply-result.ts';
import type { WriteOperation } from './operation.ts';
import type { OpRequest } from '../base/request.ts';

const HEADER_BYTES = 9;
/** The request's sizes were already checked when it was first read. */
const BYTES_MAX = 0x7fffffff;
/** Offset of a Stat that does not exist. */
export const NO_STAT = -1;

/** The sub-transaction types that each operation may be logged as, where they differ. */
const LOGGED_AS: ReadonlyMap<number, readonly number[]> = new Map<number, readonly number[]>([
  [OpCode.create2, [OpCode.create]],
  [OpCode.createIfNotExists, [OpCode.create, OpCode.createContainer, OpCode.check]],
  [OpCode.checkNotExists, [OpCode.check]],
  [OpCode.removeRecursive, [OpCode.delete, OpCode.check]],
]);

/** Looks up the operations allowed in a multi. */
interface Lookup {
  find(type: number): WriteOperation | null;
}

export class MultiReply {
  readonly #lookup: Lookup;
  /** Reads the request a second time. */
  readonly #reader = new JuteReader(BYTES_MAX);
  /** The fields of the operation that `#readOp` read last. */
  #type = 0;
  #path = '';

  constructor(lookup: Lookup) {
    this.#lookup = lookup;
  }

  /** If the request is not available, the results have the logged types. */
  write(result: ApplyResult, w: JuteWriter, request: OpRequest | null): number {
    const start = w.position;
    const { subResults } = result;
    if (request !== null) this.#reader.reset(request.buffer, request.start, request.end);
    for (let index = 0; index < subResults.length; index++) {
      let sub = subResults[index] as SubResult;
      if (sub.code === ErrorCode.SESSIONMOVED) {
        w.reset(start);
        return sub.code;
      }
      let { type } = sub;
      if (request !== null && this.#readOp()) {
        if (this.#type === OpCode.removeRecursive) {
          index = lastPart(subResults, index, this.#path);
          sub = subResults[index] as SubResult;
        }
        if (LOGGED_AS.get(this.#type)?.includes(type) === true) type = this.#type;
      }
      writeResult(result, sub, type, w);
    }
    writeMultiHeader(w, OpCode.error, true, -1);
    return ErrorCode.OK;
  }

  /** Reads the next operation of the request; false when there is none. */
  #readOp(): boolean {
    const r = this.#reader;
    if (r.remaining() < HEADER_BYTES) return false;
    this.#type = r.int();
    r.bool();
    r.int();
    const bodyStart = r.position;
    if (this.#type === OpCode.removeRecursive) this.#path = r.string() ?? '';
    r.position = bodyStart;
    this.#lookup.find(this.#type)?.skip(r);
    return true;
  }
}

/** The reply to a multi that was refused as a whole. The C client needs a result for each part. */
export function writeRefusedMulti(w: JuteWriter, partCount: number, code: number): void {
  for (let index = 0; index < partCount; index++) {
    const partCode = index === 0 ? code : ErrorCode.RUNTIMEINCONSISTENCY;
    writeMultiHeader(w, OpCode.error, false, partCode);
    w.int(partCode);
  }
  writeMultiHeader(w, OpCode.error, true, -1);
}

/** Finds the last part of the removeRecursive at `first`, which deletes `path` last, if at all. */
function lastPart(subs: readonly SubResult[], first: number, path: string): number {
  let last = first;
  while (last < subs.length && isDelete(subs[last]) && subs[last]?.path !== path) last++;
  return last < subs.length && isDelete(subs[last]) ? last : first;
}

function isDelete(sub: SubResult | undefined): boolean {
  return sub?.type === OpCode.delete;
}

export function hasStat(type: number): boolean {
  return type === OpCode.setData || isCreate(type);
}

export function isCreate(type: number): boolean {
  if (type === OpCode.create || type === OpCode.create2) return true;
  return type === OpCode.createContainer || type === OpCode.createTTL;
}

export function writeMultiHeader(w: JuteWriter, type: number, done: boolean, err: number): void {
  w.int(type);
  w.bool(done);
  w.int(err);
}

function writeResult(result: ApplyResult, sub: SubResult, type: number, w: JuteWriter): void {
  if (type === OpCode.error || sub.code !== ErrorCode.OK) {
    writeMultiHeader(w, OpCode.error, false, sub.code);
    w.int(sub.code);
    return;
  }
  // Containers and TTL znodes have no result type of their own.
  const shown = isCreate(type) && type !== OpCode.create ? OpCode.create2 : type;
  writeMultiHeader(w, shown, false, ErrorCode.OK);
  if (isCreate(type) || type === OpCode.createIfNotExists) w.string(sub.path);
  const showsStat = shown === OpCode.create2 || shown === OpCode.setData;
  if (showsStat && sub.statOffset !== NO_STAT) {
    w.raw(result.stats.buffer, sub.statOffset, sub.statOffset + STAT_BYTES);
  }
}
