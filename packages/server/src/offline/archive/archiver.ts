/**
 * Decides which data a scheduled backup copies into its archive (ADR 36). The data comes from an
 * observer process that follows the ensemble. The backup runs in repeated steps, and each step:
 * - copies the newly committed transactions;
 * - adds a snapshot if one is due, or if transactions are missing;
 * - records the time up to which the archive is complete.
 *
 * The class accesses processes and clocks only through an interface, so that tests can simulate
 * them.
 */

import { counterOf, epochOf } from '@zabra/protocol';
import { timeText } from '../../host/time-text.ts';
import type { DiskReader } from '../../log/disk.ts';
import type { ArchiveWriter } from './archive-writer.ts';
import { hex, type Range } from './manifest.ts';
import { type ArchivePolicy, applyRetention } from './retention.ts';

export interface RecorderStatus {
  /** Whether the recorder follows an established leader, so all that it applied is committed. */
  readonly isServing: boolean;
  readonly zxid: number;
  readonly acceptedEpoch: number;
  /** Why the recorder's data differs from the leader's, or null. */
  readonly divergence: string | null;
}

export interface Recording {
  readonly work: DiskReader;
  nowMs(): number;
  /** Returns a zxid that covers all of the ensemble's commits, or null if there is no reply. */
  sync(): Promise<number | null>;
  /** Null while the recorder starts. */
  status(): Promise<RecorderStatus | null>;
  /** Returns the snapshot's zxid, or null if the recorder has lost its leader or lacks space. */
  takeSnapshot(): Promise<number | null>;
}

/** Logs are written promptly, so data that is still missing after this many steps is damaged. */
const STALLED_STEPS_MAX = 10;
/** The number of steps for which the ensemble may lag the recorder before a rollback is assumed. */
const AHEAD_STEPS_MAX = 5;

export class Archiver {
  readonly #writer: ArchiveWriter;
  readonly #recording: Recording;
  readonly #policy: ArchivePolicy;
  readonly #print: (line: string) => void;
  /** The recorder's last serving epoch. Its data is committed until it accepts another epoch. */
  #servingEpoch = -1;
  #stalledCount = 0;
  #aheadCount = 0;
  #dueMs: number;

  constructor(
    writer: ArchiveWriter,
    recording: Recording,
    policy: ArchivePolicy,
    print: (line: string) => void,
  ) {
    this.#writer = writer;
    this.#recording = recording;
    this.#policy = policy;
    this.#print = print;
    this.#dueMs = (writer.range?.snapshots.at(-1)?.timeMs ?? 0) + policy.scheduleMs;
  }

  /** `astray`: the recorder's history differs from the ensemble's, so it must restart empty. */
  async step(): Promise<'recorded' | 'waiting' | 'astray'> {
    const recording = this.#recording;
    const askedMs = recording.nowMs();
    const syncedZxid = await recording.sync();
    const status = await recording.status();
    if (status === null) return 'waiting';
    const { isServing, zxid, acceptedEpoch } = status;
    const isAhead = !isServing && syncedZxid !== null && syncedZxid < zxid;
    this.#aheadCount = isAhead ? this.#aheadCount + 1 : 0;
    if (status.divergence !== null || this.#aheadCount >= AHEAD_STEPS_MAX) return 'astray';
    if (isServing) this.#servingEpoch = acceptedEpoch;
    if (acceptedEpoch !== this.#servingEpoch) return 'waiting';
    const before = this.#writer.range?.lastZxid;
    const range = this.#append(zxid);
    const isComplete = range !== null && isServing && covers(range, status, syncedZxid);
    if (isComplete) range.untilMs = Math.max(range.untilMs, askedMs - 1);
    // At the start of an epoch, the snapshot's zxid would not belong to any transaction.
    const isDue = recording.nowMs() >= this.#dueMs && counterOf(zxid) > 0;
    this.#writer.save();
    if (isServing && (range === null || isDue)) await this.#snapshot(range === null);
    // A recorder in a lower epoch than the configured servers may be following another ensemble.
    const isCurrent = syncedZxid === null || epochOf(syncedZxid) <= acceptedEpoch;
    const hasGrown = isCurrent && this.#writer.range?.lastZxid !== before;
    return isComplete || hasGrown ? 'recorded' : 'waiting';
  }

  /** Null if the range cannot be continued. */
  #append(zxid: number): Range | null {
    const { range } = this.#writer;
    const before = range?.lastZxid;
    if (range === undefined || !this.#writer.append(this.#recording.work, zxid)) return null;
    const isStalled = range.lastZxid === before && range.lastZxid < zxid && counterOf(zxid) > 0;
    this.#stalledCount = isStalled ? this.#stalledCount + 1 : 0;
    return this.#stalledCount < STALLED_STEPS_MAX ? range : null;
  }

  async #snapshot(isBroken: boolean): Promise<void> {
    const [writer, recording] = [this.#writer, this.#recording];
    const zxid = await recording.takeSnapshot();
    if (zxid === null) return;
    const last = writer.range;
    // The recorder's log may lag behind its snapshot. Retry later instead of leaving a gap.
    const isLagging = writer.append(recording.work, zxid) && last?.lastZxid !== zxid;
    if (!isBroken && isLagging) return;
    const nowMs = recording.nowMs();
    const newest = last?.snapshots.at(-1);
    const range = writer.addSnapshot(recording.work, zxid, nowMs);
    writer.save();
    this.#stalledCount = 0;
    if (last !== undefined && range !== last) this.#print(breakText(last, range));
    const isSame = range.snapshots.at(-1) === newest;
    this.#print(`${timeText(nowMs)} ${isSame ? 'no change since' : 'snapshot of'} ${hex(zxid)}`);
    this.#dueMs = nowMs + this.#policy.scheduleMs;
    applyRetention(writer, this.#policy, nowMs, this.#print);
  }
}

function covers({ lastZxid }: Range, status: RecorderStatus, syncedZxid: number | null): boolean {
  if (syncedZxid === null || epochOf(syncedZxid) > status.acceptedEpoch) return false;
  if (counterOf(syncedZxid) > 0) return lastZxid >= syncedZxid;
  return lastZxid === status.zxid;
}

export function breakText(last: Range, next: Range): string {
  const [{ zxid, timeMs }] = next.snapshots;
  const from = `${timeText(last.untilMs)} (${hex(last.lastZxid)})`;
  const gap = `Gap: nothing was recorded between ${from} and ${timeText(timeMs)} (${hex(zxid)})`;
  if (next.timeline === last.timeline) return gap;
  return `${gap}. The ensemble was restored or replaced: timeline ${next.timeline} begins`;
}
