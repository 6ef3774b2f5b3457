/**
 * Decides which writes and new watches to refuse when memory or disk space runs low (ADR 33). Each
 * member measures its own remaining capacity (headroom) periodically, and more often under heavy
 * write load. The leader refuses writes for the whole ensemble, whereas each member refuses the
 * watches of its own clients.
 */

import { ErrorCode, OpCode } from '@zabra/protocol';
import type { DiskReader } from '../../log/disk.ts';
import { surveyDirectories } from '../../log/survey.ts';
import { aclBytesOf, type Database } from '../../ops/database.ts';
import { closingBytesOf, Demand, demandOf, SMALL_BYTES_MAX } from '../../ops/demand.ts';
import { DryRun } from '../../ops/dry-run.ts';
import type { PendingChanges } from '../../ops/pending-changes.ts';
import type { ReplicatedState } from '../../ops/replicated-state.ts';
import type { OpRequest } from '../../ops/request.ts';
import type { Proposal } from '../../zab/proposal.ts';
import type { PeerConfig } from '../api/peer-config.ts';
import { DiskHeadroom } from './disk-headroom.ts';
import { FailingWrites } from './failing-writes.ts';
import { MemoryHeadroom } from './memory-headroom.ts';
import { RefusalPasses } from './refusal-passes.ts';
import { type HeadroomLog, Level, mibText } from './resource-headroom.ts';
import { costOf } from './txn-cost.ts';
import { UnrestoredSessions } from './unrestored-sessions.ts';

const MEASURE_MS = 100;
const MEASURE_COST_MIN = 16 * 1024;
/** The approximate memory of a watch, excluding its path. */
const WATCH_BYTES = 48;
/** A connection with fewer watches, on short paths, may use the reserve. */
export const RESERVE_WATCHES_MAX = 100;
const RESERVE_PATH_BYTES_MAX = 1024;
/** Fractions of the capacity: the watches' share on a full server, and a margin for writes. */
const WATCH_SHARE = 1 / 8;
const WATCH_MARGIN = 1 / 20;
/** Shedding watches cannot save a member if they use less than this fraction of the capacity. */
const SHED_WATCHES_PART = 1 / 16;
/** If watches exceed this fraction of the capacity, a full server closes the largest watchers. */
const CROWDING_WATCHES_PART = 1 / 3;
/** A connection whose watches exceed this fraction of the capacity is a large watcher. */
const LARGE_WATCHER_PART = 1 / 64;
/** How long a member may delay writes while it finishes its purge. */
const PURGE_WAIT_MS = 60_000;
/** Once failed writes have used this fraction of the disk's reserve, deletes get a dry run. */
const FAILED_PART = 1 / 32;
const REFUSAL_LOG_MS = 60_000;

type HeadroomConfig = Pick<
  PeerConfig,
  'memoryBudgetBytes' | 'autopurgeIntervalMs' | 'autopurgeRetainCount'
>;

export class Headroom {
  readonly disk: DiskHeadroom;
  readonly memory: MemoryHeadroom;
  readonly unrestored = new UnrestoredSessions();
  /** The kinds of writes (`Demand`) that the leader or standalone server currently refuses. */
  refusals = 0;
  /** Rises with each measurement. */
  version = 0;
  appliedCost = 0;
  refusedWriteCount = 0;
  refusedWatchCount = 0;
  readonly #database: Database;
  readonly #failingWrites = new FailingWrites();
  readonly #dryRun: DryRun;
  readonly #log: HeadroomLog;
  /** `-Xmx` or `zabra.memory`, which only warn; 0 for none. */
  readonly #budgetBytes: number;
  #isOverBudget = false;
  /** The running cost, including transactions that this server has proposed but not applied. */
  #orderedCost = 0;
  /** The log bytes of those unapplied transactions. */
  #inFlightBytes = 0;
  /** Beyond this cost, the writes in flight would use up the headroom. */
  #costMax = Number.POSITIVE_INFINITY;
  #measureAtMs = 0;
  #measureAtCost = 0;
  /** The bytes that new watches may add before the next measurement. */
  #watchAllowance = Number.POSITIVE_INFINITY;
  /** The estimated memory of all watches except those of large watchers. */
  #smallWatchersBytes = 0;
  #nowMs = 0;
  #listLogAtMs = 0;
  readonly #hasAutopurge: boolean;
  readonly #passes = new RefusalPasses();
  #measuredSnapshotBytes = 0;
  #growthRefusedMs = Number.NEGATIVE_INFINITY;
  /** The minimum space freed by replacing the log with a snapshot; initially unknown. */
  #replaceableBytes = Number.POSITIVE_INFINITY;

  constructor(
    { database, operations }: ReplicatedState,
    config: HeadroomConfig,
    reader: DiskReader,
    log: HeadroomLog,
  ) {
    this.#database = database;
    this.#dryRun = new DryRun(database, operations);
    this.#budgetBytes = config.memoryBudgetBytes;
    this.#hasAutopurge = config.autopurgeIntervalMs > 0;
    this.#log = log;
    // A new snapshot's compressed size is unknown, but it replaces one of about the same size.
    const sizeOf = ({ name }: { name: string }): number =>
      /\.(gz|snappy)$/.test(name) ? database.snapshotBytes : reader.sizeBytes('snap', name);
    const snapshotSizes = (): number[] => surveyDirectories(reader).snapshots.map(sizeOf);
    const purge = { retainCount: config.autopurgeRetainCount, snapshotSizes };
    this.disk = new DiskHeadroom(log, this.#hasAutopurge ? purge : null);
    this.memory = new MemoryHeadroom(log);
  }

  /** The kinds of writes (`Demand`) for which this server has no space. */
  get ownRefusals(): number {
    return this.disk.refusals | this.memory.refusals;
  }

  /** The transaction cost that this server can still accept. */
  get slackBytes(): number {
    return Math.max(0, Math.min(this.disk.slackBytes, this.memory.slackBytes));
  }

  /** If false, writes need no headroom check. */
  get isRefusing(): boolean {
    return this.refusals !== 0 || this.#orderedCost > this.#costMax;
  }

  /** Whether this member's watches keep it from storing what the ensemble accepts. */
  get needsWatchMemory(): boolean {
    const { memory } = this;
    const isOverrun = this.refusals & Demand.GROWING ? memory.isFarOver : !memory.hasHalfReserve;
    return isOverrun && memory.watchBytes > memory.capacityBytes * SHED_WATCHES_PART;
  }

  /** Whether memory is full largely because of watches. */
  get isCrowdedByWatches(): boolean {
    const { level, watchBytes, capacityBytes } = this.memory;
    return level === Level.FULL && watchBytes > capacityBytes * CROWDING_WATCHES_PART;
  }

  get largeWatcherBytes(): number {
    return this.memory.capacityBytes * LARGE_WATCHER_PART;
  }

  /**
   * Whether the log is about to fill the disk, and a snapshot from the leader should replace it.
   * Without autopurge, the operator has not allowed the removal of log files.
   */
  get needsLogReplaced(): boolean {
    const { disk } = this;
    if (!this.#hasAutopurge || this.#replaceableBytes <= disk.reserveBytes / 4) return false;
    const bytes = this.#database.snapshotBytes;
    // If the other disks are full too, the log grows slowly, and the quorum may need this member.
    const isAloneShort = (this.refusals & Demand.BULKY) === 0 && disk.isLogCrowding(bytes);
    const isDue = isAloneShort || (disk.refusals & Demand.RESERVE) !== 0;
    return isDue && disk.whyNoSnapshot(bytes, 'repair') === null;
  }

  /** Whether growth was refused so recently that a member may still be purging. */
  get mayAwaitPurge(): boolean {
    return this.#hasAutopurge && this.#nowMs < this.#growthRefusedMs + PURGE_WAIT_MS;
  }

  /** Whether the disk is low and no purge will free it. Other members are probably low too. */
  get isDiskRunningOut(): boolean {
    return !this.#hasAutopurge && this.disk.level !== Level.AMPLE;
  }

  get memoryLevel(): number {
    return Math.max(this.memory.level, this.#isOverBudget ? Level.LOW : Level.AMPLE);
  }

  /** Once a turn. */
  tick(nowMs: number): void {
    this.#nowMs = nowMs;
    if (nowMs >= this.#measureAtMs || this.appliedCost >= this.#measureAtCost) this.measure();
  }

  measure(): void {
    const { dataBytes, snapshotBytes, watches, tree } = this.#database;
    this.disk.measure(snapshotBytes, this.#database.deletionBytes);
    if (this.refusals === 0 || snapshotBytes < this.#measuredSnapshotBytes)
      this.#passes.onProgress();
    this.#measuredSnapshotBytes = snapshotBytes;
    // Reserve memory for the longest child list: clients must list children to delete them.
    const listBytes = this.memory.roomFor(tree.nodes.large.longestListBytes);
    const closingBytes = this.memory.roomFor(closingBytesOf(this.#database));
    this.memory.measure(dataBytes + listBytes + closingBytes, watches.bytes, aclBytesOf(tree));
    const isScarce = this.memory.level !== Level.AMPLE;
    if (isScarce) this.#smallWatchersBytes = watches.bytesOfWatchersUpTo(this.largeWatcherBytes);
    this.#database.replyRoomBytes = this.memory.bufferBytesMax;
    if (tree.childLists.bytes > this.memory.spareBytes + listBytes) tree.childLists.clear();
    this.#checkBudget();
    this.version++;
    this.#measureAtMs = this.#nowMs + MEASURE_MS;
    this.#measureAtCost = this.appliedCost + Math.max(MEASURE_COST_MIN, this.slackBytes / 8);
    this.#watchAllowance = Math.max(MEASURE_COST_MIN, this.memory.headroomBytes / 8);
  }

  onOrdered(proposal: Proposal): void {
    this.#orderedCost = Math.max(this.#orderedCost, this.appliedCost) + costOf(proposal);
    this.#inFlightBytes += proposal.end - proposal.start;
  }

  onApplied(proposal: Proposal): void {
    this.appliedCost += costOf(proposal);
    const bytes = proposal.end - proposal.start;
    this.disk.loggedBytes += bytes;
    this.#replaceableBytes += bytes;
    this.#inFlightBytes = Math.max(0, this.#inFlightBytes - bytes);
  }

  /** A snapshot of that size begins. */
  onSnapshot(bytes: number): void {
    this.disk.onSnapshot(bytes);
    this.#passes.onProgress();
  }

  /** The leader or a majority is full. */
  onQuorumFull(): void {
    this.#growthRefusedMs = this.#nowMs;
  }

  /** Postpones replacing the log with a snapshot until the log has grown again. */
  postponeLogReplacement(): void {
    this.#replaceableBytes = 0;
  }

  /** A role begins, and nothing that this server proposed earlier is in flight. */
  reset(): void {
    this.#orderedCost = 0;
    this.#inFlightBytes = 0;
    this.#costMax = Number.POSITIVE_INFINITY;
  }

  /** `who` names the members that are short of space, for the log message. */
  decide(refusals: number, costMax: number, who: string): void {
    const wasRefusing = this.refusals !== 0;
    if ((refusals & ~this.refusals & Demand.DELETION) !== 0) {
      this.#log('error', 'Headroom', `Refusing deletes as well: ${who}. Free some disk space`);
    }
    this.refusals = refusals;
    this.#costMax = costMax;
    if ((refusals & Demand.BULKY) === 0) this.#failingWrites.totalBytes = 0;
    if (wasRefusing === (refusals !== 0)) return;
    const refusing = `Refusing writes that grow the data: ${who}. Clients get SYSTEMERROR`;
    if (wasRefusing) this.#log('info', 'Headroom', 'Accepting all writes again');
    else this.#log('error', 'Headroom', `${refusing}. Reads still work`);
  }

  /**
   * Checks a write on the server that the client is connected to. With autopurge, a few writes that
   * would be refused are still passed to the leader, and reach the transaction log.
   */
  refusesEarly(request: OpRequest, connection: object): boolean {
    if (this.#isFutile(request, connection)) {
      this.refusedWriteCount++;
      return true;
    }
    if (!this.#isRefused(request)) return false;
    const isPassed = this.#hasAutopurge && this.#passes.take(this.#nowMs);
    if (!isPassed) this.refusedWriteCount++;
    return !isPassed;
  }

  /** The outcome of a write that was logged while `isRefusing`. */
  onOutcome(connection: object, code: number, requestBytes: number): void {
    // Few refusals are logged, and they must not keep a client from deleting.
    if (code === ErrorCode.SYSTEMERROR) return;
    this.#failingWrites.onOutcome(connection, code === ErrorCode.OK, requestBytes, this.#nowMs);
  }

  #isFutile(request: OpRequest, connection: object): boolean {
    const { opcode, start, end } = request;
    const isExempt = opcode === OpCode.closeSession || opcode === OpCode.sync;
    if (isExempt || (this.refusals & Demand.BULKY) === 0) return false;
    const failing = this.#failingWrites;
    // Deletes and reconfigurations may use the last of the disk, so their failures are limited.
    if (failing.totalBytes > this.disk.reserveBytes * FAILED_PART) {
      if (opcode === OpCode.reconfig) return !failing.admitsReconfig(connection, this.#nowMs);
      const isDeletion = demandOf(this.#database, request, null) === Demand.DELETION;
      if (isDeletion) return !this.#dryRun.succeeds(request);
    }
    if (end - start > SMALL_BYTES_MAX) return !failing.admitsLarge(connection, this.#nowMs);
    return (this.refusals & Demand.NEUTRAL) !== 0 && !failing.admits(connection, this.#nowMs);
  }

  /** The sequencer's check, which accounts for writes in flight. Counts refused writes. */
  refusesWrite(request: OpRequest, pending: PendingChanges): boolean {
    const isRefused = this.#isRefused(request, pending);
    if (isRefused) this.refusedWriteCount++;
    return isRefused;
  }

  #isRefused(request: OpRequest, pending: PendingChanges | null = null): boolean {
    const isOverdrawn = this.#orderedCost > this.#costMax;
    const logBytes = this.#inFlightBytes + request.end - request.start;
    const ofDisk = pending === null ? 0 : this.disk.refusalsAfter(logBytes);
    const refusals = this.refusals | ofDisk | (isOverdrawn ? Demand.GROWING : 0);
    return (demandOf(this.#database, request, pending) & refusals) !== 0;
  }

  /** Counts each refusal. `isRestored` is true for the watches of a reconnecting client. */
  admitsWatches(watcherId: number, pathBytes: number, count: number, isRestored: boolean): boolean {
    if (this.#watchAllowance < 0) this.measure();
    const { memory } = this;
    const isAdmitted =
      memory.headroomBytes > memory.capacityBytes * WATCH_MARGIN ||
      memory.level === Level.AMPLE ||
      (memory.hasReserve && this.#isModest(watcherId, pathBytes, count, isRestored));
    if (isAdmitted) this.#watchAllowance -= pathBytes + count * WATCH_BYTES;
    else this.refusedWatchCount++;
    return isAdmitted;
  }

  /** Whether there is memory for a large reply. Logs refusals at a limited rate. */
  admitsBuffer(bytes: number): boolean {
    if (this.memory.allocate(bytes)) return true;
    // Otherwise another parent's cached list could make every retry fail.
    this.#database.tree.childLists.clear();
    if (this.#nowMs < this.#listLogAtMs) return false;
    this.#listLogAtMs = this.#nowMs + REFUSAL_LOG_MS;
    const why = `there is not enough free memory for its reply (${mibText(bytes)})`;
    const remedy = 'If a retry fails too, raise the memory limit (see zabra.memoryLimit)';
    this.#log(
      'error',
      'Headroom',
      `Refusing a large read with OPERATIONTIMEOUT: ${why}. ${remedy}`,
    );
    return false;
  }

  #isModest(watcherId: number, pathBytes: number, count: number, isRestored: boolean): boolean {
    const { watchBytes, capacityBytes } = this.memory;
    if (watchBytes < capacityBytes * WATCH_SHARE && this.memory.hasHalfReserve) return true;
    const { watches } = this.#database;
    const isLarge = watches.bytesOf(watcherId) + pathBytes > this.largeWatcherBytes;
    // A client that leaks watches must not use up the share of the others.
    const hasShare = isRestored || this.#smallWatchersBytes < capacityBytes * WATCH_SHARE;
    if (hasShare && !isLarge && this.memory.hasHalfReserve) return true;
    const total = watches.watchCountOf(watcherId) + count;
    return total <= RESERVE_WATCHES_MAX && pathBytes <= count * RESERVE_PATH_BYTES_MAX;
  }

  #checkBudget(): void {
    const budget = this.#budgetBytes;
    const { usedBytes } = this.memory;
    const wasOver = this.#isOverBudget;
    this.#isOverBudget = budget > 0 && usedBytes > (wasOver ? budget - budget / 64 : budget);
    if (wasOver || !this.#isOverBudget) return;
    const over = `more than the ${mibText(budget)} set by -Xmx or zabra.memory`;
    this.#log('warn', 'Headroom', `Data and watches use ${over}. This limit is not enforced`);
  }
}
