/**
 * Holds the objects that all parts of a server share: the configuration, the clock, the output
 * queues, the replicated state, the storage and the counters. It also starts snapshots and reloads
 * the state from disk when asked to.
 */

import {
  assert,
  counterOf,
  epochOf,
  int64Decimal,
  Prng,
  truncated,
  ZXID_NONE,
  zxidToHex,
} from '@zabra/protocol';
import type { DiskReader, DiskRequest } from '../../log/disk.ts';
import { snapshotName } from '../../log/file-names.ts';
import { txnTimeMs, txnType } from '../../log/log-entry.ts';
import { IF_FILE_COPY } from '../../log/remedies.ts';
import { Storage } from '../../log/storage.ts';
import type { StorageListener } from '../../log/storage-types.ts';
import { ReplicatedState } from '../../ops/replicated-state.ts';
import type { Hashes, StateOptions } from '../../ops/base/state-options.ts';
import { CommittedLog } from '../../zab/committed-log.ts';
import { newHistoryId } from '../../zab/history-id.ts';
import type { Proposal } from '../../zab/proposal.ts';
import type { TreeWitness } from '../../zab/testimony.ts';
import { memberPace, stateOptions, storageOptions } from '../api/options.ts';
import type { PeerConfig } from '../api/peer-config.ts';
import { type LogLevel, Ready } from '../api/ready.ts';
import { Overload } from '../overload/overload.ts';
import { ServerStats } from './server-stats.ts';
import { StateRecovery } from './state-recovery.ts';
import { MESSAGE_LENGTH_MAX } from './text-limits.ts';

/** The inputs that a driver provides to a new server. */
export interface PeerSeed {
  /** Frozen: checked once by `config/`. */
  readonly config: PeerConfig;
  readonly disk: DiskReader;
  readonly hashes: Hashes;
  /** Any safe integer; the same seed and the same inputs give the same outputs. */
  readonly seed: number;
  readonly newSlab?: StateOptions['newSlab'];
}

export class ServerContext {
  readonly config: PeerConfig;
  readonly ready = new Ready();
  readonly stats = new ServerStats((path) => this.state.database.tree.nodes.find(path) !== 0);
  readonly overload: Overload;
  readonly state: ReplicatedState;
  readonly disk: Storage;
  readonly reader: DiskReader;
  readonly committedLog: CommittedLog;
  readonly pace: ReturnType<typeof memberPace>;
  readonly hashes: Hashes;
  readonly prng: Prng;
  /** Monotonic and wall-clock time in ms; constant during a turn. */
  readonly clock: { nowMs: number; wallMs: number };
  readonly #thread: string;
  /** Called when the current load completes; null if none is in progress. */
  #afterLoad: (() => void) | null = null;
  /** Token of the synced log write in flight; 0 if there is none. */
  #logWriteToken = 0;
  #logWriteAtMs = 0;
  #logDoneMs = -1;
  /** The load in progress, its start time, and when its snapshot was loaded (-1 before). */
  #recovery: StateRecovery | null = null;
  #loadAtMs = 0;
  #snapshotLoadedAtMs = -1;
  #logQueueMs = 0;
  /** Timestamp of the last proposal received that is not yet on disk, ms; 0 for none. */
  proposedMs = 0;
  /** Zxid of the snapshot being written; ZXID_NONE once it is complete. */
  #snapshotZxid: number = ZXID_NONE;
  #snapshotAtMs = 0;

  constructor(seed: PeerSeed, listener: StorageListener, nowMs: number, wallMs: number) {
    const { config } = seed;
    this.config = config;
    const options = { ...stateOptions(config, seed.seed), newSlab: seed.newSlab };
    this.state = new ReplicatedState(options, seed.hashes);
    this.state.database.events.onFired = (type) => this.stats.onWatchFired(type);
    this.reader = seed.disk;
    this.hashes = seed.hashes;
    this.prng = new Prng(seed.seed);
    this.committedLog = new CommittedLog(config.commitLogCount);
    this.pace = memberPace(config);
    this.#thread = config.ensemble === null ? 'main' : `QuorumPeer[myid=${config.sid}]`;
    this.clock = { nowMs, wallMs };
    this.disk = new Storage(
      storageOptions(config, listener),
      seed.disk,
      (request) => this.#submit(request),
      (level, source, message) => this.log(level, source, message),
      this.prng.fork(),
    );
    const log = (level: LogLevel, message: string) => this.log(level, 'Headroom', message);
    const { state, stats, reader, disk } = this;
    this.overload = new Overload({ state, config, storage: disk, reader, stats, log });
    // The start of an epoch is not a transaction, so log replay never visits that zxid.
    const isTxn = (): boolean =>
      counterOf(this.state.lastProcessedZxid) > 0 && this.state.lastProcessedZxid > 0;
    this.disk.checkpointBy(() => (config.digestEnabled && isTxn() ? this.state.digest() : null));
  }

  get witness(): TreeWitness {
    const { hi, lo } = this.state.digest();
    const { standing, copied, agreed } = this.state.agreement;
    return { hi: hi | 0, lo: lo | 0, standing, copied, agreed };
  }

  setClock(nowMs: number, wallMs: number): void {
    this.pace.onTurn(nowMs - this.clock.nowMs, nowMs);
    if (this.pace.lagMs > 0) this.stats.pauseMs.add(Math.round(this.pace.lagMs));
    this.clock.nowMs = nowMs;
    this.clock.wallMs = wallMs;
    this.overload.onTurn(nowMs);
    this.#compareClocks(nowMs, wallMs);
  }

  /** Call before the output of a turn is released: the host may have been suspended meanwhile. */
  checkClocks(): void {
    this.#compareClocks(this.exactNowMs(), this.ready.exactWallMs() ?? this.clock.wallMs);
  }

  #compareClocks(nowMs: number, wallMs: number): void {
    const jumpMs = this.pace.onClocks(nowMs, wallMs);
    if (jumpMs === 0) return;
    const causes = 'it was set, or this host was suspended';
    this.log('info', 'Peer', `The wall clock has jumped ahead by ${jumpMs} ms: ${causes}`);
  }

  /** Monotonic, milliseconds; the same throughout a turn. */
  nowMs(): number {
    return this.clock.nowMs;
  }

  /** Monotonic, and includes the time for which the turn has run, or the process was paused. */
  exactNowMs(): number {
    return this.clock.nowMs + this.ready.turnMs();
  }

  wallMs(): number {
    return this.clock.wallMs;
  }

  /** The ID of the history on disk, or a new ID if a history starts now. */
  historyId(): number {
    return this.disk.origin.id || newHistoryId(this.clock.wallMs, this.config.sid);
  }

  log(level: LogLevel, source: string, message: string): void {
    this.stats.events.onLog(level, source, message, this.clock.wallMs);
    this.ready.log(level, this.#thread, source, truncated(message, MESSAGE_LENGTH_MAX));
  }

  /** Logs a line without truncating it. The caller must limit the length of each field. */
  logWhole(level: LogLevel, source: string, line: string): void {
    this.ready.log(level, this.#thread, source, line);
  }

  /** Applies a committed transaction. The result is valid until the next call. */
  apply(proposal: Proposal): ReturnType<ReplicatedState['apply']> {
    const { buffer, start, end } = proposal;
    this.overload.writes.onApplied(proposal);
    const result = this.state.apply(buffer, start, end);
    assert(!result.isMalformed, 'Cannot apply a committed transaction: it is malformed');
    this.stats.onApplied(txnType(buffer, start), buffer, start, end);
    this.stats.propagationMs.add(this.sinceOrder(buffer, start));
    return result;
  }

  /** Milliseconds since the transaction at `start` was ordered, subject to clock skew. */
  sinceOrder(buffer: Uint8Array, start: number): number {
    return Math.max(0, this.clock.wallMs - txnTimeMs(buffer, start));
  }

  /** Reloads the state from disk in slices, then calls `then`. Only the last callback is kept. */
  reload(then: () => void): void {
    const isInProgress = this.#afterLoad !== null;
    this.#afterLoad = then;
    if (isInProgress) return;
    this.#recovery = new StateRecovery(this.state, this.committedLog);
    this.#loadAtMs = this.clock.nowMs;
    this.#snapshotLoadedAtMs = -1;
    this.disk.recover(this.#recovery);
    this.ready.wantsTurn = true;
  }

  get isLoading(): boolean {
    return this.#afterLoad !== null;
  }

  /** Begins a snapshot of the state as it is now, which must hold nothing uncommitted (S2). */
  startSnapshot(): void {
    const { config, state, disk } = this;
    const { lastProcessedZxid } = state;
    if (!disk.maySnapshot) return;
    this.#snapshotZxid = lastProcessedZxid;
    this.#snapshotAtMs = this.clock.nowMs;
    const digest = config.digestEnabled ? state.digest() : null;
    const file = `${config.dataDir}/${snapshotName(lastProcessedZxid)}`;
    this.log(
      'info',
      'FileTxnSnapLog',
      `Snapshotting: 0x${zxidToHex(lastProcessedZxid)} to ${file}`,
    );
    disk.startSnapshot(state.openStream(), lastProcessedZxid, digest);
  }

  /** Advances background disk work; true if it needs another turn soon. */
  stepWork(bytesMax: number): boolean {
    this.state.database.tree.nodes.retention.reclaim();
    const isMoreWanted = this.disk.stepWork(bytesMax);
    if (this.#snapshotZxid !== ZXID_NONE && this.disk.snapshotZxid === this.#snapshotZxid) {
      this.#snapshotZxid = ZXID_NONE;
      const tookMs = Math.round(this.clock.nowMs - this.#snapshotAtMs);
      this.stats.snapshotTimeMs.add(tookMs);
      this.log('info', 'ZooKeeperServer', `Snapshot taken in ${tookMs} ms`);
    }
    return isMoreWanted;
  }

  /** A disk request is complete. */
  onDisk(token: number, error: string | null): void {
    if (token === this.#logWriteToken) {
      const tookMs = Math.round(this.clock.nowMs - this.#logWriteAtMs);
      this.stats.fsyncTimeMs.add(tookMs);
      this.stats.logTotalMs.add(tookMs + this.#logQueueMs);
      if (this.proposedMs > 0)
        this.stats.ackMs.add(Math.max(0, this.clock.wallMs - this.proposedMs));
      this.proposedMs = 0;
      this.#logWriteToken = 0;
      this.#logDoneMs = this.clock.nowMs;
    }
    this.disk.onDisk(token, error);
  }

  #submit(request: DiskRequest): void {
    // One log write is in flight at a time: its token is enough to time it.
    if (request.kind === 'write' && request.directory === 'log' && request.sync) {
      this.#countLogWrite();
      this.#logWriteToken = request.token;
      this.#logWriteAtMs = this.clock.nowMs;
    }
    this.ready.disk.push(request);
  }

  /** Entries logged during the previous write waited for at most that write's duration. */
  #countLogWrite(): void {
    const { stats, clock, disk } = this;
    const { lastLoggedZxid } = disk;
    const count = lastLoggedZxid - stats.submittedZxid;
    const isOneEpoch = count > 0 && epochOf(lastLoggedZxid) === epochOf(stats.submittedZxid);
    stats.submittedZxid = lastLoggedZxid;
    if (isOneEpoch) stats.logBatchSize.add(count);
    const hasWaited = this.#logDoneMs === clock.nowMs;
    this.#logQueueMs = hasWaited ? Math.round(clock.nowMs - this.#logWriteAtMs) : 0;
    stats.logQueueMs.add(this.#logQueueMs);
  }

  /** Loads one slice, if a load is in progress. */
  loadStep(bytesMax: number): void {
    if (this.#afterLoad === null) return;
    const step = this.disk.step(bytesMax);
    if (step === 'more') this.ready.wantsTurn = true;
    const isSnapshotNew = this.#snapshotLoadedAtMs < 0 && this.#recovery?.hasSnapshot === true;
    if (isSnapshotNew) this.#snapshotLoadedAtMs = this.clock.nowMs;
    if (step !== 'done') return;
    this.#countLoad();
    // A server that has no history and may not create one has no zxid, not even 0.
    if (this.disk.lastLoggedZxid === ZXID_NONE) this.state.lastProcessedZxid = ZXID_NONE;
    this.state.assumeExact();
    this.#tellMismatches();
    this.#tellDamage();
    const then = this.#afterLoad;
    this.#afterLoad = null;
    then();
  }

  #countLoad(): void {
    const { stats, clock } = this;
    const snapshotAtMs = Math.max(this.#snapshotLoadedAtMs, this.#loadAtMs);
    stats.snapshotLoadMs.add(Math.round(snapshotAtMs - this.#loadAtMs));
    const [txnsMs, count] = [Math.round(clock.nowMs - snapshotAtMs), this.#recovery?.txnCount ?? 0];
    stats.txnsLoadMs.add(txnsMs);
    stats.txnsLoaded.add(count);
    this.#recovery = null;
    const { hi, lo } = this.state.digest();
    const end = `highest zxid is 0x${zxidToHex(Math.max(0, this.state.lastProcessedZxid))}`;
    const tookMs = Math.round(clock.nowMs - this.#loadAtMs);
    this.log('info', 'FileTxnSnapLog', `${count} txns loaded in ${txnsMs} ms`);
    this.log(
      'info',
      'ZKDatabase',
      `Snapshot loaded in ${tookMs} ms, ${end}, digest is ${int64Decimal(hi | 0, lo | 0)}`,
    );
  }

  #tellDamage(): void {
    const { damage } = this.disk;
    if (damage === null) return;
    const next = 'This server will not serve clients or lead until a leader sends it intact data';
    const text = `This server's data is damaged. ${damage.reason}. ${next}. ${IF_FILE_COPY}`;
    this.log('error', 'Storage', text);
  }

  /** Logs digest mismatches found during the load: the tree differs from the proposer's. */
  #tellMismatches(): void {
    const { digestMismatchCount: count, digestMismatchZxid } = this.state;
    if (count === 0 || this.disk.damage !== null) return;
    const first = `${count} in total, starting at 0x${zxidToHex(digestMismatchZxid)}`;
    this.log('error', 'DataTree', `Digests are not matching after transactions: ${first}`);
  }
}
