/**
 * ReplicatedState: the peer's interface to the tree, sessions and watches of one server. A write
 * has two phases. `prepare` validates it against all writes in flight and encodes its transaction.
 * `apply` changes the state after the commit, and fires watches before it returns, so that events
 * precede the reply. This class does not depend on consensus or storage. Based on
 * client-protocol.md 6 and storage-and-config.md 3 to 9; the upstream counterparts are
 * PrepRequestProcessor, FinalRequestProcessor and ZKDatabase.
 */

import {
  assert,
  DIGEST_VERSION,
  ErrorCode,
  type Id,
  isKeeperOp,
  type JuteReader,
  type JuteWriter,
  OpCode,
  TXN_DIGEST_BYTES,
  ZXID_MAX,
  ZXID_NONE,
} from '@zabra/protocol';
import { ApplyContext } from './apply-context.ts';
import { ApplyResult } from './apply-result.ts';
import type { AuthOutcome } from './auth.ts';
import { Database } from './database.ts';
import { DigestAgreement } from './digest-agreement.ts';
import type { PendingChanges } from './pending-changes.ts';
import { PrepareContext } from './prepare-context.ts';
import { ReadContext } from './read-context.ts';
import type { OpRequest } from './request.ts';
import type { Hashes, StateOptions } from './state-options.ts';
import { OperationTable } from './table.ts';
import { TreeTrace } from './tree-trace.ts';
import type { Watcher } from './watcher.ts';
import { type LoadOwner, StateBody, StateLoad } from './whole-state.ts';

/** Of the type, which ends a TxnHeader. */
const TYPE_OFFSET = 28;

export interface StateDigest {
  readonly hi: number;
  readonly lo: number;
  /** After which transaction. */
  readonly zxid: number;
}

export class ReplicatedState implements LoadOwner {
  /** What the last read had written when it failed. That was work too. */
  discardedBytes = 0;
  readonly database: Database;
  readonly operations: OperationTable;
  /** Of the last transaction applied; a new leader moves it to the start of its epoch. */
  lastProcessedZxid = 0;
  readonly agreement = new DigestAgreement();
  /** Not null: the tree was released, and this state is unusable until another is installed. */
  released: TreeTrace | null = null;
  readonly #preparation: PrepareContext;
  readonly #application: ApplyContext;
  readonly #result = new ApplyResult();
  readonly #reading: ReadContext;
  /** Up to here a loaded snapshot may be ahead of its zxid; ZXID_MAX: nobody knows. */
  #fuzzyUntilZxid: number = ZXID_NONE;

  constructor(options: StateOptions, hashes: Hashes) {
    this.database = new Database(options, hashes);
    this.operations = new OperationTable(this.database.keeper);
    this.#preparation = new PrepareContext(this.database);
    this.#application = new ApplyContext(this.database, this.#result, this.#preparation.pending);
    this.#reading = new ReadContext(this.database);
  }

  /** Transactions after which the tree was not what their proposer had computed. */
  get digestMismatchCount(): number {
    return this.agreement.mismatchCount;
  }

  /** Of the first of those; ZXID_NONE while there is none. */
  get digestMismatchZxid(): number {
    return this.agreement.firstMismatchZxid;
  }

  /** False for a write that the current leader does not support, and so must not receive. */
  isOrderable(opcode: number): boolean {
    return !isKeeperOp(opcode) || this.database.keeper?.takesWrites === true;
  }

  /** A role begins, whose leader orders Keeper's writes or does not. */
  onLeader(takesKeeperWrites: boolean): void {
    if (this.database.keeper !== null) this.database.keeper.takesWrites = takesKeeperWrites;
  }

  /** Whether a write asks for an ephemeral: its session must be known to the whole ensemble. */
  wantsEphemeral({ opcode, buffer, start, end }: OpRequest): boolean {
    return this.operations.wantsEphemeral(
      opcode,
      this.#preparation.reader.reset(buffer, start, end),
    );
  }

  /**
   * Validates a write and appends its transaction to `entry`: header, body and, where there is one,
   * the digest of the tree after it. A refused write becomes an error transaction, a refused multi
   * a multi of errors; either way exactly one is written. `sessionError` is OK, SESSIONEXPIRED or
   * SESSIONMOVED, from the session tracker; `ephemeralError` is what it says of a session that is
   * to own an ephemeral. Returns OK or the refusal.
   */
  prepare(
    request: OpRequest,
    sessionError: PrepareContext['sessionError'],
    zxid: number,
    timeMs: number,
    entry: JuteWriter,
    ephemeralError = sessionError,
  ): number {
    const p = this.#preparation;
    const start = entry.position;
    this.database.bulk.beforeBytes(request.end - request.start);
    entry.long(request.sessionHi, request.sessionLo);
    entry.int(request.cxid);
    entry.zxid(zxid);
    entry.number(timeMs);
    entry.int(request.opcode);
    const bodyStart = entry.position;
    p.begin(request, zxid, timeMs, entry);
    p.sessionError = sessionError;
    p.ephemeralError = ephemeralError;
    const code = this.operations.find(request.opcode)?.prepare(p) ?? ErrorCode.UNIMPLEMENTED;
    if (code !== ErrorCode.OK) {
      p.onRefused(code);
      entry.reset(bodyStart);
      entry.patchInt(start + TYPE_OFFSET, OpCode.error);
      entry.int(code);
      return code;
    }
    entry.patchInt(start + TYPE_OFFSET, p.txnType);
    if (this.database.options.digestEnabled) {
      entry.int(DIGEST_VERSION);
      entry.long(p.pending.digestHi, p.pending.digestLo);
    }
    return p.refusal;
  }

  /** The role has ended: nothing of what was prepared will be applied. */
  discardPending(): void {
    this.#preparation.pending.clear();
  }

  /** True while a prepared transaction that is not applied yet touches the znode at `path`. */
  isChanging(path: string): boolean {
    return this.#preparation.pending.holds(path);
  }

  /** The tree as the prepared transactions will leave it. */
  get pending(): PendingChanges {
    return this.#preparation.pending;
  }

  /** Paths that prepared transactions are about to change. */
  get pendingCount(): number {
    return this.#preparation.pending.size;
  }

  /**
   * Applies one committed transaction, buffer[start, end), and fires its watches: events are
   * written now or, where many watch, by `deliverEvents` and `catchUp`. The result is one object,
   * good until the next call.
   */
  apply(buffer: Uint8Array, start: number, end: number): ApplyResult {
    return this.#run(buffer, start, end, true);
  }

  /** As `apply`, without events and without what only a reply needs: recovery. */
  replay(buffer: Uint8Array, start: number, end: number): ApplyResult {
    return this.#run(buffer, start, end, false);
  }

  /**
   * Appends the body of the reply to a write and returns the error code of its header; the body is
   * empty unless that is OK. `opcode` is the request's; the request itself is needed for multi.
   */
  reply(result: ApplyResult, opcode: number, request: OpRequest | null, w: JuteWriter): number {
    const isMulti = result.type === OpCode.multi;
    if (result.code !== ErrorCode.OK && !isMulti) return result.code;
    const op = this.operations.find(opcode);
    assert(op !== undefined, 'Cannot reply to an operation that is not a write');
    return op.reply(this.database, result, w, request);
  }

  /**
   * Runs a read, appends its body to `w` and returns its code; nothing is appended unless that is
   * OK. Watches are set for `watcher`. A setWatches calls `watcher.onWatchEvent` before this
   * returns, so `w` must not be the half-written reply in the connection's own output.
   */
  read(request: OpRequest, watcher: Watcher | null, w: JuteWriter): number {
    const op = this.operations.findRead(request.opcode);
    if (op === undefined) return ErrorCode.UNIMPLEMENTED;
    // Pending events must be delivered before the reply and before the watches change.
    assert(
      watcher === null || this.database.events.isCaughtUp(watcher),
      'Cannot read before pending events are delivered',
    );
    const start = w.position;
    this.#reading.begin(request, watcher, w);
    const found = op.read(this.#reading, w);
    const code = this.#reading.isOutOfMemory ? ErrorCode.OPERATIONTIMEOUT : found;
    this.discardedBytes = code === ErrorCode.OK ? 0 : w.position - start;
    if (code !== ErrorCode.OK) w.reset(start);
    return code;
  }

  /** Entries of ACLs and znodes that the last read visited. */
  get readCost(): number {
    return this.#reading.cost;
  }

  authenticate(
    scheme: string | null,
    data: Uint8Array | null,
    identities: readonly Id[],
  ): AuthOutcome {
    return this.database.providers.authenticate(scheme, data, identities);
  }

  /** An identity that a connection has proved by other means than `auth`, and what it brings. */
  earned(identity: Id): readonly Id[] {
    return this.database.providers.earned(identity);
  }

  /** From here on its watches deliver. */
  addWatcher(watcher: Watcher): void {
    this.database.events.add(watcher);
  }

  /** Some watchers have not got all of their events yet. */
  get owesEvents(): boolean {
    return this.database.events.isBehind;
  }

  /**
   * Writes every event that the watcher has not got yet. Must precede each reply to it, each of its
   * requests and each change of its identities.
   */
  catchUp(watcher: Watcher): void {
    this.database.events.catchUp(watcher);
  }

  /** As `catchUp`, as far as this turn has room for it; false when there is more. */
  catchesUp(watcher: Watcher): boolean {
    return this.database.events.catchesUp(watcher);
  }

  /** Once a turn: events that were too many for the turn of their transaction. True for more. */
  deliverEvents(nowMs: number): boolean {
    return this.database.events.work(nowMs);
  }

  /** The connection is gone, and all its watches with it. */
  removeWatcher(watcher: Watcher): void {
    const { bulk, watches, events } = this.database;
    bulk.beforeVisits(watches.watchCountOf(watcher.watcherId));
    events.remove(watcher);
  }

  /** The state as it is now, to be read while it changes. */
  openStream(): StateBody {
    return new StateBody(this.database, this.lastProcessedZxid);
  }

  /** Another state, built aside; the current one stays until `install`. */
  beginLoad(): StateLoad {
    return new StateLoad(this, this.database);
  }

  /** Frees the tree for a state that is being loaded. The files still have it. */
  release(): void {
    this.released = new TreeTrace(this.database.tree, this.lastProcessedZxid);
    this.database.clear();
  }

  /** See `DataTree.writtenSince`. */
  get writtenSince(): number {
    return this.released?.writtenSince ?? this.database.tree.writtenSince(this.lastProcessedZxid);
  }

  onInstalled(zxid: number, digestZxid: number): void {
    this.released = null;
    this.discardPending();
    this.lastProcessedZxid = zxid;
    this.database.digests.clear();
    this.agreement.reset();
    this.#fuzzyUntilZxid = digestZxid;
  }

  /**
   * For a fuzzy snapshot of unknown extent: all transactions that it may include are now applied.
   */
  assumeExact(): void {
    if (this.#fuzzyUntilZxid === ZXID_MAX) this.#fuzzyUntilZxid = this.lastProcessedZxid;
  }

  /** An empty tree, no sessions, zxid 0; watchers stay. */
  reset(): void {
    this.database.clear();
    this.onInstalled(0, ZXID_NONE);
  }

  digest(): StateDigest {
    const { digestHi, digestLo } = this.released ?? this.database.tree;
    return { hi: digestHi, lo: digestLo, zxid: this.lastProcessedZxid };
  }

  /** Owners of ephemerals that are no sessions: leftovers of a damaged or foreign snapshot. */
  forEachDeadOwner(visit: (hi: number, lo: number) => void): void {
    const { tree, sessions } = this.database;
    tree.forEachEphemeralOwner((hi, lo) => {
      if (!sessions.has(hi, lo)) visit(hi, lo);
    });
  }

  #run(buffer: Uint8Array, start: number, end: number, firesEvents: boolean): ApplyResult {
    const a = this.#application;
    const result = this.#result;
    const r = a.reader.reset(buffer, start, end);
    result.reset();
    this.#readHeader(r);
    this.database.bulk.beforeBytes(end - start);
    a.firesEvents = firesEvents;
    a.path = '';
    const code = this.#change(a, result.type);
    if (r.failed || result.isMalformed) {
      result.isMalformed = true;
      result.code = ErrorCode.MARSHALLINGERROR;
      return result;
    }
    result.code = code;
    result.path = a.path;
    const lastZxid = this.lastProcessedZxid;
    this.lastProcessedZxid = result.zxid;
    this.#preparation.pending.drop(result.zxid);
    if (this.database.options.digestEnabled && result.zxid > this.#fuzzyUntilZxid) {
      const { digestHi, digestLo } = this.database.tree;
      this.database.digests.onApplied(result.zxid, digestHi, digestLo);
      if (result.zxid !== lastZxid + 1) this.agreement.onEpoch(lastZxid, result.zxid);
      this.#compareDigest(r);
    }
    return result;
  }

  #readHeader(r: JuteReader): void {
    const a = this.#application;
    const result = this.#result;
    r.long();
    result.sessionHi = r.hi;
    result.sessionLo = r.lo;
    result.cxid = r.int();
    result.zxid = r.zxid();
    result.timeMs = r.number();
    result.type = r.int();
    a.sessionHi = result.sessionHi;
    a.sessionLo = result.sessionLo;
    a.zxid = result.zxid;
    a.timeMs = result.timeMs;
  }

  #change(a: ApplyContext, type: number): number {
    if (a.reader.failed) return ErrorCode.MARSHALLINGERROR;
    if (type === OpCode.error) return a.reader.int();
    const op = this.operations.findLogged(type);
    if (op !== undefined) return op.apply(a);
    this.#result.isMalformed = true;
    return ErrorCode.MARSHALLINGERROR;
  }

  /** The proposer said what the tree would be. */
  #compareDigest(r: JuteReader): void {
    const { zxid } = this.#result;
    if (r.remaining() < TXN_DIGEST_BYTES) return;
    if (r.int() !== DIGEST_VERSION) return;
    r.long();
    const { digestHi, digestLo } = this.database.tree;
    const isMatch = r.hi >>> 0 === digestHi && r.lo >>> 0 === digestLo;
    const { isSteady, agreed } = this.agreement;
    if (isMatch && isSteady) {
      agreed.zxid = zxid;
      agreed.hi = digestHi | 0;
      agreed.lo = digestLo | 0;
    } else this.agreement.onCompared(zxid, digestHi, digestLo, isMatch);
  }
}
