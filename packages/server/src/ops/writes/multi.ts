/**
 * multi (14): runs several operations as one atomic transaction (client-protocol.md 9). Each
 * operation is validated against the state after the preceding operations. The first failure rolls
 * back all operations.
 *
 * A failed multi also goes into the transaction log (storage-and-config.md 3.5). Its transaction
 * contains:
 * - the body of each operation before the failure;
 * - an error entry with the code of the failure;
 * - an error entry with RUNTIMEINCONSISTENCY (-2) for each later operation.
 *
 *   request  { MultiHeader, request }..., MultiHeader(done)
 *   txn      vector of { type, body as buffer }
 *   reply    { MultiHeader, body }..., MultiHeader(done)
 *
 * The reply takes its operation types from the request, because the types in the transaction can
 * differ. A create2 is stored as a create, because old Apache servers drop a multi that contains
 * create2. ClickHouse Keeper's operations are also stored as standard ZooKeeper operations.
 */

import { ErrorCode, type JuteReader, OpCode } from '@zabra/protocol';
import type { ApplyContext } from '../context/apply-context.ts';
import { wantsEphemeral } from './ephemeral-request.ts';
import { checkMulti, MultiForm } from './multi-form.ts';
import { hasStat, MultiReply, NO_STAT } from '../context/multi-reply.ts';
import type { WriteLookup, WriteOperation } from '../context/operation.ts';
import type { PrepareContext } from '../context/prepare-context.ts';
import { writeStatOf } from '../context/reply.ts';
import { SUB_HEAD_BYTES } from '../base/sub-transactions.ts';

const HEADER_BYTES = 9;

export function multiOperation(multi: Multi): WriteOperation {
  const reply = new MultiReply(multi);
  return {
    opcode: OpCode.multi,
    permission: 'parts',
    errors: [],
    admission: 'client',
    inMulti: false,
    skip: (r) => multi.evaluate(r) === MultiForm.SOUND,
    prepare: (p) => multi.prepare(p),
    apply: (a) => multi.apply(a),
    reply: (_core, result, w, request) => reply.write(result, w, request),
  };
}

export class Multi {
  readonly #lookup: WriteLookup;
  readonly #findAny: (type: number) => WriteOperation | null;
  readonly #findSupported: (type: number) => WriteOperation | null;
  /** The fields of the header that `#next` read last. */
  #type = 0;
  #done = false;

  constructor(lookup: WriteLookup) {
    this.#lookup = lookup;
    this.#findAny = (type) => this.find(type);
    this.#findSupported = (type) => (lookup.isSupported(type) ? this.find(type) : null);
  }

  /** Checks the encoding, allowing only the operations that this server's clients may send. */
  evaluate(r: JuteReader): MultiForm {
    return checkMulti(r, this.#findSupported);
  }

  /** Whether a multi, or a write that might be part of one, asks for an ephemeral. */
  wantsEphemeral(opcode: number, r: JuteReader): boolean {
    return wantsEphemeral(opcode, r, this.#findAny);
  }

  /** Looks up an operation that is allowed in a multi. */
  find(type: number): WriteOperation | null {
    const op = this.#lookup.find(type);
    return op?.inMulti === true ? op : null;
  }

  prepare(p: PrepareContext): number {
    const { reader: r, entry: w, subs } = p;
    if (!this.#isDecodable(r)) return ErrorCode.MARSHALLINGERROR;
    const bodyStart = w.position;
    subs.begin(w);
    let count = 0;
    let refusal: number = ErrorCode.OK;
    p.pending.beginMulti();
    p.inMulti = true;
    while (this.#next(r) && !this.#done) {
      count++;
      p.database.bulk.beforeChanges(1);
      p.database.bulk.beforeOperation();
      const op = this.find(this.#type);
      if (op === null) continue;
      if (refusal === ErrorCode.OK) {
        const opStart = r.position;
        refusal = prepareSub(p, op);
        if (refusal === ErrorCode.OK) continue;
        // A failed multi needs one part per operation, but an earlier one may have written several.
        if (subs.count !== count - 1) replaceParts(p, count - 1);
        subs.error(refusal);
        r.position = opStart;
      } else {
        subs.error(ErrorCode.RUNTIMEINCONSISTENCY);
      }
      op.skip(r);
    }
    p.inMulti = false;
    p.txnType = OpCode.multi;
    subs.end();
    if (refusal === ErrorCode.OK) {
      p.pending.keep();
      return ErrorCode.OK;
    }
    p.pending.rollBack();
    p.refusal = refusal;
    // A marshalling error fails the whole multi and is not the result of a single operation.
    if (refusal !== ErrorCode.MARSHALLINGERROR && p.fits()) return ErrorCode.OK;
    w.reset(bodyStart);
    return ErrorCode.MARSHALLINGERROR;
  }

  apply(a: ApplyContext): number {
    const r = a.reader;
    const count = r.count(SUB_HEAD_BYTES);
    const bodyStart = r.position;
    let refusal: number = ErrorCode.OK;
    for (let index = 0; index < count && !r.failed; index++) {
      const type = r.int();
      r.range();
      if (type === OpCode.error && refusal === ErrorCode.OK) refusal = errorAt(r);
    }
    if (r.failed) return ErrorCode.MARSHALLINGERROR;
    a.database.bulk.beforeChanges(count);
    const { end } = r;
    r.position = bodyStart;
    for (let index = 0; index < count; index++) {
      const type = r.int();
      r.range();
      const next = r.rangeEnd;
      a.database.bulk.beforeOperation();
      if (refusal !== ErrorCode.OK) this.#recordRefused(a, type);
      else this.#applySub(a, type);
      r.reset(r.buffer, next, end);
    }
    a.path = '';
    return refusal;
  }

  /** Whether the whole request is well-formed. Does not move the cursor. */
  #isDecodable(r: JuteReader): boolean {
    const start = r.position;
    if (checkMulti(r, this.#findAny) !== MultiForm.SOUND) return false;
    r.position = start;
    return true;
  }

  /** Reads a MultiHeader; false when there is none. */
  #next(r: JuteReader): boolean {
    if (r.remaining() < HEADER_BYTES) return false;
    this.#type = r.int();
    this.#done = r.bool();
    r.int();
    return true;
  }

  #recordRefused(a: ApplyContext, type: number): void {
    if (!a.firesEvents) return;
    const code = type === OpCode.error ? errorAt(a.reader) : ErrorCode.OK;
    a.result.subResults.push({ type: OpCode.error, code, path: '', statOffset: NO_STAT });
  }

  /** Call right after the reader has read the body's range. */
  #applySub(a: ApplyContext, type: number): void {
    const r = a.reader;
    const op = type === OpCode.deleteContainer ? this.#lookup.find(type) : this.find(type);
    r.reset(r.buffer, r.rangeStart, r.rangeEnd);
    a.path = '';
    const code = op?.apply(a) ?? ErrorCode.MARSHALLINGERROR;
    if (!a.firesEvents) return;
    const { subResults, stats } = a.result;
    let statOffset = NO_STAT;
    if (code === ErrorCode.OK && hasStat(type)) {
      statOffset = stats.position;
      writeStatOf(a.database, a.path, stats);
    }
    subResults.push({ type, code, path: a.path, statOffset });
  }
}

/** Appends the sub-transactions of one operation, or nothing when it is refused. */
function prepareSub(p: PrepareContext, op: WriteOperation): number {
  const { entry: w, subs } = p;
  const start = w.position;
  const { count } = subs;
  subs.open();
  p.txnType = op.opcode;
  const code = op.prepare(p);
  if (code === ErrorCode.OK) subs.close(p.txnType);
  else subs.reset(start, count);
  return code;
}

/** Replaces the sub-transactions, which will not be applied, with `count` OK error entries. */
function replaceParts(p: PrepareContext, count: number): void {
  p.subs.clear();
  for (let index = 0; index < count; index++) p.subs.error(ErrorCode.OK);
}

/** The code in the body of an error entry whose range was just read. */
function errorAt(r: JuteReader): number {
  if (r.rangeEnd - r.rangeStart < 4) return ErrorCode.RUNTIMEINCONSISTENCY;
  return r.view.getInt32(r.rangeStart);
}
