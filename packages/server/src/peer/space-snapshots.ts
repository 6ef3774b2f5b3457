/**
 * Takes extra snapshots when disk space is low, so that autopurge can delete old transaction logs
 * (ADR 33). Autopurge keeps the newest N snapshots (`autopurge.snapRetainCount`) and all logs
 * written since the oldest of them. Writing N new snapshots therefore lets it delete all earlier
 * snapshots and their logs. If autopurge is off, no extra snapshots are taken.
 */

import { counterOf, epochOf } from '@zabra/protocol';
import { surveyDirectories } from '../log/survey.ts';
import type { ServerContext } from './context/server-context.ts';
import { Level } from './headroom/resource-headroom.ts';

/** This pause and `RETRY_MS` end early when the log has grown by `FULL_PART` of the reserve. */
const PAUSE_MS = 100;
/** Space that a purge has freed shows in the next report. */
const RETRY_MS = 1000;
/**
 * A snapshot series starts when the disk becomes low or full, or the tree has halved. While the
 * disk is full, another starts after this time, or when the log grows by `FULL_PART` of the
 * reserve.
 */
const FULL_MS = 60_000;
const FULL_PART = 1 / 4;

export class SpaceSnapshots {
  readonly #server: ServerContext;
  #level: number = Level.AMPLE;
  #wantsSeries = false;
  #seriesAtMs = 0;
  #seriesBytes = 0;
  #seriesCost = 0;
  #seriesLeft = 0;
  #nextAtMs = 0;
  #nextAtCost = 0;

  constructor(server: ServerContext) {
    this.#server = server;
  }

  /** Once a turn. */
  isDue(): boolean {
    const { disk, state, headroom } = this.#server;
    const { level } = headroom.disk;
    const hasRisen = level > this.#level;
    this.#level = level;
    headroom.disk.isInSeries = this.#seriesLeft > 0;
    if (level === Level.AMPLE) {
      this.#seriesLeft = 0;
      return false;
    }
    const bytes = state.database.snapshotBytes;
    const nowMs = this.#server.nowMs();
    const hasLogged =
      headroom.appliedCost > this.#seriesCost + headroom.disk.reserveBytes * FULL_PART;
    const isOld = level === Level.FULL && (hasLogged || nowMs >= this.#seriesAtMs + FULL_MS);
    this.#wantsSeries ||= hasRisen || isOld || bytes <= this.#seriesBytes / 2;
    const isPaused = nowMs < this.#nextAtMs && headroom.appliedCost < this.#nextAtCost;
    if (isPaused || (!this.#wantsSeries && this.#seriesLeft === 0)) return false;
    if (!disk.maySnapshot || state.lastProcessedZxid <= disk.snapshotZxid) return false;
    // After a restart from a snapshot with the zxid e:0, a leader sends snapshots to all followers.
    if (counterOf(state.lastProcessedZxid) === 0) return false;
    if (this.#wantsSeries && this.#seriesFits()) {
      [this.#wantsSeries, this.#seriesAtMs, this.#seriesBytes] = [false, nowMs, bytes];
      this.#seriesCost = headroom.appliedCost;
      // A purge keeps the log of an epoch for as long as it keeps a snapshot from that epoch.
      const isOfOldEpoch = epochOf(state.lastProcessedZxid) < disk.currentEpoch;
      this.#seriesLeft = this.#server.config.autopurgeRetainCount + (isOfOldEpoch ? 1 : 0);
    }
    const isDue = this.#seriesLeft > 0 && headroom.disk.whyNoSnapshot(bytes, 'purge') === null;
    this.#nextAtMs = nowMs + (isDue ? PAUSE_MS : RETRY_MS);
    this.#nextAtCost = headroom.appliedCost + headroom.disk.reserveBytes * FULL_PART;
    if (isDue) this.#seriesLeft--;
    return isDue;
  }

  /** A series must leave enough space to delete the tree, counting the space that it frees. */
  #seriesFits(): boolean {
    const { reader, headroom, state } = this.#server;
    const { snapshots, segments } = surveyDirectories(reader);
    const freedBytes = [
      ...snapshots.slice(0, 1).map(({ name }) => reader.sizeBytes('snap', name)),
      ...segments.map(({ name }) => reader.sizeBytes('log', name)),
    ].reduce((sum, bytes) => sum + bytes, 0);
    const logBytes = state.database.deletionBytes - freedBytes;
    return headroom.disk.whyNoSnapshot(headroom.disk.seriesBytes, 'purge', logBytes) === null;
  }
}
