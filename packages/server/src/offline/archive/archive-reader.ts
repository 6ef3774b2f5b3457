/**
 * Reads the state at a requested point in time from a backup archive (ADR 36). The reader fails if
 * it cannot return exactly that state. It shares no code with crash recovery, which is designed to
 * tolerate damage.
 */

import path from 'node:path';
import { epochOf, ZXID_MAX, ZXID_NONE } from '@zabra/protocol';
import { timeText } from '../../host/time-text.ts';
import { FileReader } from '../../io/disk/file-reader.ts';
import { whyDiscontinuous } from '../../log/continuity.ts';
import { zxidOfSegmentName } from '../../log/file-names.ts';
import { txnTimeMs } from '../../log/log-entry.ts';
import { LOG_HEADER_BYTES } from '../../log/log-format.ts';
import { RECORD_BYTES_MAX, SegmentReader } from '../../log/segment-reader.ts';
import type { ReplicatedState } from '../../ops/replicated-state.ts';
import type { Moment } from '../cut.ts';
import { ReadProgress } from '../read-progress.ts';
import { readSnapshotFile } from '../snapshot-file.ts';
import { digestFault, type StoredState } from '../stored-history.ts';
import {
  type ArchivedSegment,
  type ArchivedSnapshot,
  hex,
  pathOf,
  type Range,
  whyDamaged,
} from './manifest.ts';

function isWithin({ snapshots: [first], lastZxid, untilMs }: Range, moment: Moment): boolean {
  if ('zxid' in moment) return first.zxid <= moment.zxid && moment.zxid <= lastZxid;
  return first.timeMs <= moment.timeMs && moment.timeMs <= untilMs;
}

export function rangeText({ timeline, snapshots: [first], lastZxid, untilMs }: Range): string {
  const zxids = `${hex(first.zxid)} to ${hex(lastZxid)}`;
  if (untilMs < first.timeMs) return `timeline ${timeline}: ${zxids}, at ${timeText(first.timeMs)}`;
  const times = `from ${timeText(first.timeMs)} to ${timeText(untilMs)}`;
  return `timeline ${timeline}: ${zxids}, any moment ${times}`;
}

/** Loads the state at `moment`, or at the end of the last range. `timeline` filters the ranges. */
export function loadArchive(
  archive: string,
  ranges: readonly Range[],
  moment: Moment | null,
  timeline: number | null,
): StoredState {
  const range = chooseRange(archive, ranges, moment, timeline);
  const until = moment ?? { zxid: range.lastZxid };
  const bases = range.snapshots.filter((snapshot) =>
    'zxid' in until ? snapshot.zxid <= until.zxid : snapshot.timeMs <= until.timeMs,
  );
  const damage: string[] = [];
  const base = bases.findLast((snapshot) => {
    const fault = whyDamaged(archive, range, snapshot);
    if (fault !== null) damage.push(fault);
    return fault === null;
  });
  if (base === undefined) throw new Error(`Cannot use "${archive}": ${damage.join('; ')}`);
  const replay = new RangeReplay(archive, range, base);
  replay.runTo(until);
  const epoch = Math.max(...ranges.map(({ lastZxid }) => epochOf(lastZxid)));
  const notes = moment === null ? [`The archive is complete up to ${timeText(range.untilMs)}`] : [];
  const { state, timeMs } = replay;
  return { state, timeMs, epoch, notes, damage: [...damage, ...replay.damage] };
}

function chooseRange(
  archive: string,
  ranges: readonly Range[],
  moment: Moment | null,
  timeline: number | null,
): Range {
  const eligible = ranges.filter((range) => timeline === null || range.timeline === timeline);
  const found = moment === null ? eligible.slice(-1) : eligible.filter((r) => isWithin(r, moment));
  const range = found.at(-1);
  if (range !== undefined && found.every((one) => one.timeline === range.timeline)) return range;
  const why =
    range === undefined ? 'it was not recorded' : 'it occurs in several timelines; add --timeline';
  const list = ranges.length === 0 ? ['nothing yet'] : ranges.map(rangeText);
  throw new Error(
    [`Cannot read "${archive}" at that time or zxid: ${why}. It covers:`, ...list].join('\n  '),
  );
}

/** Checks the files of a range, and the history in those that are intact. */
export function verifyRange(archive: string, range: Range): string[] {
  const files = [...range.snapshots, ...range.segments];
  const damage = files.flatMap((file) => whyDamaged(archive, range, file) ?? []);
  if (damage.length > 0) return damage;
  try {
    new RangeReplay(archive, range, range.snapshots[0]).runTo({ zxid: ZXID_MAX });
    return [];
  } catch (error) {
    return [(error as Error).message];
  }
}

class RangeReplay {
  readonly state: ReplicatedState;
  /** The time of the last transaction; null if the range begins here. */
  timeMs: number | null;
  /** Damage that was found after the requested point. */
  readonly damage: string[] = [];
  readonly #archive: string;
  readonly #range: Range;
  readonly #progress = new ReadProgress();

  constructor(archive: string, range: Range, base: ArchivedSnapshot) {
    this.#archive = archive;
    this.#range = range;
    this.state = readSnapshotFile(pathOf(archive, range, base)).state;
    this.timeMs = base === range.snapshots[0] ? null : base.timeMs;
  }

  runTo(moment: Moment): void {
    const { state } = this;
    for (const segment of this.#range.segments) {
      if (segment.lastZxid <= state.lastProcessedZxid) continue;
      const firstZxid = zxidOfSegmentName(segment.name);
      if (isAfter(firstZxid, segment.firstMs, moment) || this.#replay(segment, moment)) break;
    }
    const fault = digestFault(state);
    if (fault !== null) throw new Error(`Cannot use "${this.#archive}": ${fault}`);
  }

  /** Returns true if it reaches `moment`. Entry checksums let it use part of a damaged segment. */
  #replay(segment: ArchivedSegment, moment: Moment): boolean {
    const { state } = this;
    const file = pathOf(this.#archive, this.#range, segment);
    const damage = whyDamaged(this.#archive, this.#range, segment);
    const reader = new FileReader({ snap: path.dirname(file), log: path.dirname(file) });
    const entry = new SegmentReader(this.#progress.watch(reader), RECORD_BYTES_MAX);
    try {
      entry.open(segment.name);
      while (state.lastProcessedZxid < segment.lastZxid && entry.next() === 'entry') {
        const { buffer, start, end, zxid, entryPosition } = entry;
        const link = entryPosition === LOG_HEADER_BYTES ? entry.link : ZXID_NONE;
        if (whyDiscontinuous(state.lastProcessedZxid, zxid, link) !== null) break;
        const timeMs = txnTimeMs(buffer, start);
        const isLater = isAfter(zxid, timeMs, moment);
        if (!isLater && state.replay(buffer, start, end).isMalformed) break;
        if (!isLater) this.timeMs = timeMs;
        if (!isLater && !('zxid' in moment && moment.zxid === zxid)) continue;
        if (damage !== null) this.damage.push(damage);
        return true;
      }
    } finally {
      reader.close();
    }
    if (damage === null && state.lastProcessedZxid === segment.lastZxid) return false;
    const reason = damage ?? `"${file}" does not hold the transactions that the manifest lists`;
    const remedy = `To read the intact part, add --at ${hex(state.lastProcessedZxid)}`;
    throw new Error(`Cannot use "${this.#archive}": ${reason}. ${remedy}`);
  }
}

function isAfter(zxid: number, timeMs: number, moment: Moment): boolean {
  return 'zxid' in moment ? zxid > moment.zxid : timeMs > moment.timeMs;
}
