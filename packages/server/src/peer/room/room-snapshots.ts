/**
 * RoomSnapshots: when a server with a full disk and autopurge writes extra snapshots. A purge can
 * remove old files only after as many newer snapshots as it retains have replaced them (ADR 33).
 */

import { surveyDirectories } from '../../log/survey.ts';
import type { ServerContext } from '../server-context.ts';

/** A series begins when the disk becomes full, and whenever the tree has halved. */
const SERIES_MS = 1000;
const LATER_MS = 60_000;

export class RoomSnapshots {
  readonly #server: ServerContext;
  #lastAtMs = Number.NEGATIVE_INFINITY;
  #seriesBytes = Number.POSITIVE_INFINITY;
  #seriesLeft = 0;

  constructor(server: ServerContext) {
    this.#server = server;
  }

  /** The disk is not full. */
  reset(): void {
    this.#seriesBytes = Number.POSITIVE_INFINITY;
  }

  /** Once a turn while the disk is full. */
  isDue(): boolean {
    const { disk, state, room, reader, config } = this.#server;
    const count = config.autopurgeRetainCount;
    const bytes = state.database.snapshotBytes;
    if (bytes <= this.#seriesBytes / 2) [this.#seriesBytes, this.#seriesLeft] = [bytes, count];
    const nowMs = this.#server.nowMs();
    if (nowMs < this.#lastAtMs + (this.#seriesLeft > 0 ? SERIES_MS : LATER_MS)) return false;
    if (!disk.maySnapshot || state.lastProcessedZxid <= disk.snapshotZxid) return false;
    this.#lastAtMs = nowMs;
    this.#seriesLeft--;
    // A large snapshot is worth its space only if an older one goes for it.
    if (2 * count * bytes <= room.disk.freeBytes) return true;
    return surveyDirectories(reader).snapshots.length >= count;
  }
}
