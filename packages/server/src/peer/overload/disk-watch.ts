/**
 * Keeps the facts that `disk-policy.ts` judges up to date between the system's reports of free
 * space, and paces the snapshots that the policy asks for.
 */

import type { DiskReader } from '../../log/disk.ts';
import { surveyDirectories } from '../../log/survey.ts';
import type { Database } from '../../ops/context/database.ts';
import { KEPT_SNAPSHOTS, MEASURE_MS, PATIENCE_MS, REPEAT_MS } from '../../ops/base/tuning.ts';
import * as policy from './disk-policy.ts';
import { Level } from './pressure.ts';

/** Until the system has reported the space. */
const ENDLESS = { freeBytes: Number.POSITIVE_INFINITY, sizeBytes: Number.POSITIVE_INFINITY };

type Sizes = Pick<Database, 'snapshotBytes' | 'deletionBytes'>;
export type LogSize = { readonly appendedBytes: number };

export class DiskWatch {
  verdict: policy.DiskVerdict = { level: Level.AMPLE, roomBytes: Infinity, lockFloorBytes: null };
  isWritingSnapshot = false;
  /** 0 without autopurge. */
  readonly retainCount: number;
  readonly #sizes: Sizes;
  readonly #log: LogSize;
  readonly #reader: DiskReader;
  #spaces: policy.DiskSpaces = { log: ENDLESS, snap: ENDLESS, isShared: true };
  /** The parts of `loggedBytes` that the last report and the verdict include. */
  #reportedBytes = 0;
  #judgedBytes = 0;
  /** The free space in dataDir after snapshots that the last report does not fully include. */
  #afterSnapshotBytes = Number.POSITIVE_INFINITY;
  /** Newest first. Collected only if space is scarce enough for them to matter. */
  #snapshotSizes: readonly number[] = [];
  /** `loggedBytes` when the log was last replaced, or that was found impossible. */
  #fetchedBytes = Number.NEGATIVE_INFINITY;
  /** The state in which the last series began, and the snapshots that it still needs. */
  #series = { level: 0, atMs: 0, snapshotBytes: 0, loggedBytes: 0, leftCount: 0 };
  /** When the series may next be considered. */
  #next = { atMs: 0, loggedBytes: 0 };

  constructor(sizes: Sizes, log: LogSize, reader: DiskReader, retainCount: number) {
    this.#sizes = sizes;
    this.#log = log;
    this.#reader = reader;
    this.retainCount = retainCount;
  }

  /** A transaction takes its space when it is appended, on any member, even if it never commits. */
  get loggedBytes(): number {
    return this.#log.appendedBytes;
  }

  get level(): number {
    return this.verdict.level;
  }

  get reserveBytes(): number {
    return policy.reserveOf(this.#spaces.log);
  }

  /** The last reported free space of the fuller disk. */
  get freeBytes(): number {
    return Math.min(this.#spaces.log.freeBytes, this.#spaces.snap.freeBytes);
  }

  get facts(): policy.DiskFacts {
    const { log, snap, isShared } = this.#spaces;
    const unreportedBytes = this.loggedBytes - this.#reportedBytes;
    const snapFreeBytes = Math.min(snap.freeBytes, this.#afterSnapshotBytes);
    const freeBytes = (isShared ? snapFreeBytes : log.freeBytes) - unreportedBytes;
    return {
      log: { freeBytes, sizeBytes: log.sizeBytes },
      snap: { freeBytes: isShared ? freeBytes : snapFreeBytes, sizeBytes: snap.sizeBytes },
      isShared,
      snapshotBytes: this.#sizes.snapshotBytes,
      deletionBytes: this.#sizes.deletionBytes,
      retainCount: this.retainCount,
      replacedBytes: this.#snapshotSizes.slice(1).reduce((sum, bytes) => sum + bytes, 0),
      isInSeries: this.#series.leftCount > 0,
    };
  }

  /** `unwrittenBytes` are still queued for the log, so the report shows their space as free. */
  onSpaces(spaces: policy.DiskSpaces, unwrittenBytes: number): void {
    const writtenBytes = this.loggedBytes - unwrittenBytes;
    if (!this.isWritingSnapshot) {
      this.#afterSnapshotBytes = Number.POSITIVE_INFINITY;
      const count = Math.max(KEPT_SNAPSHOTS, this.retainCount);
      const isFar = this.verdict.roomBytes > 2 * count * this.#sizes.snapshotBytes;
      const isAmple = isFar && this.level === Level.AMPLE && Number.isFinite(this.freeBytes);
      this.#snapshotSizes = isAmple || this.retainCount === 0 ? [] : this.#readSnapshotSizes();
    } else if (spaces.isShared) {
      this.#afterSnapshotBytes -= Math.max(0, writtenBytes - this.#reportedBytes);
    }
    this.#spaces = spaces;
    this.#reportedBytes = writtenBytes;
  }

  /** A new snapshot's compressed size is unknown, but it replaces one of about the same size. */
  #readSnapshotSizes(): number[] {
    return surveyDirectories(this.#reader).snapshots.map(({ name }) =>
      /\.(gz|snappy)$/.test(name)
        ? this.#sizes.snapshotBytes
        : this.#reader.sizeBytes('snap', name),
    );
  }

  /** Called when a snapshot starts. Its full size counts as used from now on. */
  onSnapshot(bytes: number): void {
    const { freeBytes } = this.#spaces.snap;
    this.#afterSnapshotBytes = Math.min(freeBytes, this.#afterSnapshotBytes) - bytes;
    this.#snapshotSizes = [bytes, ...this.#snapshotSizes];
    this.isWritingSnapshot = true;
  }

  measure(): void {
    this.verdict = policy.judgeDisk(this.facts, this.verdict);
    this.#judgedBytes = this.loggedBytes;
    const series = this.#series;
    series.level = Math.min(series.level, this.level);
    if (this.level === Level.AMPLE) series.leftCount = 0;
  }

  levelAfter(logBytes: number): number {
    const roomBytes = this.verdict.roomBytes - (this.loggedBytes - this.#judgedBytes);
    return policy.levelAfter(this.facts, { ...this.verdict, roomBytes }, logBytes);
  }

  whyNoSnapshot(bytes: number, purpose: policy.SnapshotPurpose): string | null {
    return policy.lackFor(this.facts, bytes, purpose);
  }

  /** See `mustFetch`. If the log has hardly grown since the last time, replacing it cannot help. */
  mustFetch(isLogGrowing: boolean): boolean {
    if (this.retainCount === 0) return false;
    if (this.loggedBytes - this.#fetchedBytes <= this.reserveBytes / 4) return false;
    // An unfinished series is no reason to wait: its next snapshot may never fit.
    const isPurging = Number.isFinite(this.#afterSnapshotBytes);
    return policy.mustFetch(this.facts, this.level, isLogGrowing && !isPurging);
  }

  postponeFetch(): void {
    this.#fetchedBytes = this.loggedBytes;
  }

  /**
   * Whether to take the next snapshot of a series now. Call it when a snapshot is possible.
   * `extraCount` more are needed if the first ones do not cover the present log file.
   */
  takesSnapshot(nowMs: number, extraCount: number): boolean {
    if (nowMs < this.#next.atMs && this.loggedBytes < this.#next.loggedBytes) return false;
    const { loggedBytes, facts } = this;
    const { snapshotBytes } = facts;
    if (
      this.#wantsSeries(nowMs) &&
      this.whyNoSnapshot(policy.seriesBytesOf(facts), 'purge') === null
    ) {
      const [level, leftCount] = [Math.min(this.level, Level.FULL), this.retainCount + extraCount];
      this.#series = { level, atMs: nowMs, snapshotBytes, loggedBytes, leftCount };
    }
    const isDue = this.#series.leftCount > 0 && this.whyNoSnapshot(snapshotBytes, 'purge') === null;
    if (isDue) this.#series.leftCount--;
    // Space that a purge has freed shows only in the next report.
    const atMs = nowMs + (isDue ? MEASURE_MS : PATIENCE_MS);
    this.#next = { atMs, loggedBytes: loggedBytes + this.reserveBytes / 4 };
    return isDue;
  }

  /** Whether a snapshot may be due, so that `takesSnapshot` is worth calling. */
  wantsSnapshot(nowMs: number): boolean {
    return this.level !== Level.AMPLE && (this.#series.leftCount > 0 || this.#wantsSeries(nowMs));
  }

  /** A series is worthwhile if the level has risen, or if it would free more than the last one. */
  #wantsSeries(nowMs: number): boolean {
    const { level, atMs, snapshotBytes, loggedBytes } = this.#series;
    const hasLogged = this.loggedBytes > loggedBytes + this.reserveBytes / 4;
    const isOld = this.level >= Level.FULL && (hasLogged || nowMs >= atMs + REPEAT_MS);
    const hasRisen = Math.min(this.level, Level.FULL) > level;
    return hasRisen || isOld || this.#sizes.snapshotBytes <= snapshotBytes / 2;
  }
}
