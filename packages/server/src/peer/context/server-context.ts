/**
 * Holds the objects that all parts of a server share: the configuration, the clock, the output
 * queues, the replicated state, the storage and the counters.
 */

import { assert, counterOf, Prng, truncated } from '@zabra/protocol';
import type { DiskReader, DiskRequest } from '../../log/disk.ts';
import { txnTimeMs, txnType } from '../../log/log-entry.ts';
import { Storage } from '../../log/storage.ts';
import type { StorageListener, StorageLog } from '../../log/storage-types.ts';
import { ReplicatedState } from '../../ops/replicated-state.ts';
import type { Hashes, StateOptions } from '../../ops/base/state-options.ts';
import { CommittedLog } from '../../zab/committed-log.ts';
import { newHistoryId } from '../../zab/history-id.ts';
import type { Proposal } from '../../zab/proposal.ts';
import { SECRET_KEY_BYTES } from '../../zab/session-secret.ts';
import type { DigestEvidence } from '../../zab/digest-report.ts';
import { memberPace, stateOptions, storageOptions } from '../api/options.ts';
import type { PeerConfig } from '../api/peer-config.ts';
import { type LogLevel, Ready } from '../api/ready.ts';
import { Overload } from '../overload/overload.ts';
import { LogWriteTimer } from './log-write-timer.ts';
import { ServerStats } from './server-stats.ts';
import { StateLoader } from './state-loader.ts';
import { MESSAGE_LENGTH_MAX } from './text-limits.ts';

/** The inputs that a driver provides to a new server. */
export interface PeerSeed {
  /** Frozen: checked once by `config/`. */
  readonly config: PeerConfig;
  readonly reader: DiskReader;
  readonly hashes: Hashes;
  /** Any safe integer; the same seed and the same inputs give the same outputs. */
  readonly seed: number;
  readonly newSlab?: StateOptions['newSlab'];
}

export class ServerContext {
  /** A reload assigns the fields of `LiveConfig`. */
  readonly config: PeerConfig;
  readonly ready = new Ready();
  readonly stats = new ServerStats((path) => this.state.database.tree.nodes.find(path) !== 0);
  readonly overload: Overload;
  readonly state: ReplicatedState;
  readonly storage: Storage;
  readonly reader: DiskReader;
  readonly loader: StateLoader;
  readonly logTimer: LogWriteTimer;
  readonly committedLog: CommittedLog;
  readonly pace: ReturnType<typeof memberPace>;
  readonly hashes: Hashes;
  readonly prng: Prng;
  /** Monotonic and wall-clock time in ms; constant during a turn. */
  readonly clock: { nowMs: number; wallMs: number };
  readonly #thread: string;

  constructor(seed: PeerSeed, listener: StorageListener, nowMs: number, wallMs: number) {
    const config = { ...seed.config };
    this.config = config;
    const options = { ...stateOptions(config, seed.seed), newSlab: seed.newSlab };
    this.state = new ReplicatedState(options, seed.hashes);
    this.state.database.events.onFired = (type) => this.stats.onWatchFired(type);
    this.state.database.onRead = this.stats.readBytes.add.bind(this.stats.readBytes);
    this.reader = seed.reader;
    this.hashes = seed.hashes;
    this.prng = new Prng(seed.seed);
    this.committedLog = new CommittedLog(config.commitLogCount);
    this.pace = memberPace(config);
    this.#thread = config.ensemble === null ? 'main' : `QuorumPeer[myid=${config.sid}]`;
    this.clock = { nowMs, wallMs };
    this.storage = new Storage(
      storageOptions(config, listener),
      seed.reader,
      (request) => this.#submit(request),
      this.#logStorage,
      this.prng.fork(),
    );
    this.storage.space.isAllowed = config.autoRepair;
    this.logTimer = new LogWriteTimer(this.stats, this.clock, this.storage);
    this.loader = new StateLoader(this);
    const log = (level: LogLevel, message: string) => this.log(level, 'Headroom', message);
    const { state, stats, reader, storage } = this;
    this.overload = new Overload({ state, config, storage, reader, stats, log });
    // The start of an epoch is not a transaction, so log replay never visits that zxid.
    const isTxn = (): boolean =>
      counterOf(this.state.lastProcessedZxid) > 0 && this.state.lastProcessedZxid > 0;
    this.storage.checkpointBy(() => (config.digestEnabled && isTxn() ? this.state.digest() : null));
  }

  get digestEvidence(): DigestEvidence {
    const { hi, lo } = this.state.digest();
    const { standing, copied, agreed } = this.state.agreement;
    return { hi: hi | 0, lo: lo | 0, standing, copied, agreed };
  }

  setClock(nowMs: number, wallMs: number): void {
    this.pace.onTurn(nowMs - this.clock.nowMs, nowMs, this.ready);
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
    return this.storage.origin.id || newHistoryId(this.clock.wallMs, this.config.sid);
  }

  newSecretKey(): Uint8Array {
    return this.hashes.randomBytes(SECRET_KEY_BYTES);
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

  /** Once a turn. Repeats the writes that have found the disk full. */
  awaitSpace(): void {
    this.storage.space.tick(this.clock.nowMs, this.#logStorage);
  }

  readonly #logStorage: StorageLog = (level, source, message) => this.log(level, source, message);

  #submit(request: DiskRequest): void {
    this.logTimer.onSubmit(request);
    this.ready.disk.push(request);
  }
}
