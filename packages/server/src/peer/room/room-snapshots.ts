/**
 * RoomSnapshots: when a server with autopurge and little disk space writes extra snapshots. A purge
 * can remove old files only after as many newer snapshots as it retains replace them (ADR 33).
 */

import { surveyDirectories } from '../../log/survey.ts';
import type { ServerContext } from '../server-context.ts';
import { Level } from './resource-room.ts';

/** A series begins when the disk becomes low or full, and whenever the tree has halved. */
const SERIES_MS = 100;
/** After it, while the disk is full. */
const LATER_MS = 60_000;

export class RoomSnapshots {
  readonly #server: ServerContext;
  #lastAtMs = Number.NEGATIVE_INFINITY;
  #seriesBytes = Number.POSITIVE_INFINITY;
  #seriesLeft = 0;
  #level: number = Level.AMPLE;

  constructor(server: ServerContext) {
    this.#server = server;
  }

  /** Once a turn. */
  isDue(): boolean {
    const { disk, state, room, reader, config } = this.#server;
    const { level } = room.disk;
    if (level > this.#level) this.#seriesBytes = Number.POSITIVE_INFINITY;
    this.#level = level;
    if (level === Level.AMPLE) return false;
    const count = config.autopurgeRetainCount;
    const bytes = state.database.snapshotBytes;
    if (bytes <= this.#seriesBytes / 2) [this.#seriesBytes, this.#seriesLeft] = [bytes, count];
    if (this.#seriesLeft <= 0 && level !== Level.FULL) return false;
    const nowMs = this.#server.nowMs();
    if (nowMs < this.#lastAtMs + (this.#seriesLeft > 0 ? SERIES_MS : LATER_MS)) return false;
    if (!disk.maySnapshot || state.lastProcessedZxid <= disk.snapshotZxid) return false;
    this.#lastAtMs = nowMs;
    this.#seriesLeft--;
    // A snapshot is worth its space only if all fit that it takes until an older one goes.
    const neededCount = Math.max(1, count + 1 - surveyDirectories(reader).snapshots.length);
    return room.disk.whyNoSnapshot(neededCount * bytes, false) === null;
  }
}
