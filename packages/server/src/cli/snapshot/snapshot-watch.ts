/**
 * Reports that a scheduled backup cannot take snapshots. It still records transactions then, so no
 * stall shows, but its log grows without bound: only a new snapshot lets it delete old data.
 */

import fs from 'node:fs';
import { orElse } from '../../config/attempt.ts';
import { counted, sizeText } from '../../host/amount-text.ts';
import type { ArchiveWriter } from '../../offline/archive/archive-writer.ts';
import type { LiveRecording } from '../../remote/recorder/live-recording.ts';

/** One attempt fails whenever the observer loses its leader in the middle of a snapshot. */
const FAILURES_MIN = 2;
const REPEAT_MS = 120_000;

type Archive = Pick<ArchiveWriter, 'directory' | 'ranges'>;

export class SnapshotWatch {
  readonly #archive: Archive;
  readonly #keep: number;
  readonly #print: (line: string) => void;
  #reportedMs = -Infinity;

  constructor(archive: Archive, keep: number, print: (line: string) => void) {
    this.#archive = archive;
    this.#keep = keep;
    this.#print = print;
  }

  get isFailing(): boolean {
    return this.#reportedMs > -Infinity;
  }

  check(failed: LiveRecording['failedSnapshots']): void {
    if (failed === null) this.#reportedMs = -Infinity;
    if (failed === null || failed.count < FAILURES_MIN) return;
    if (performance.now() - this.#reportedMs < REPEAT_MS) return;
    this.#reportedMs = performance.now();
    const advice = failed.isRefused ? `. ${this.#diskAdvice()}` : '';
    this.#print(
      `Warning: cannot take a snapshot, so no old data is deleted: ${failed.reason}${advice}`,
    );
  }

  #diskAdvice(): string {
    const { directory, ranges } = this.#archive;
    const files = ranges.flatMap(({ snapshots, segments }) => [...snapshots, ...segments]);
    const usedBytes = files.reduce((sum, { bytes }) => sum + bytes, 0);
    const count = ranges.flatMap(({ snapshots }) => snapshots).length;
    const space = orElse(null, () => fs.statfsSync(directory));
    const free = space === null ? '' : `, and ${sizeText(space.bavail * space.bsize)} are free`;
    const usage = `The backup has ${counted(count, 'snapshot')} and takes ${sizeText(usedBytes)}`;
    const keptCount = this.#keep === 0 ? count : Math.min(count, this.#keep);
    const lower = keptCount > 1 ? `, or restart with a --keep below ${keptCount}` : '';
    return `${usage}${free}. Enlarge the disk${lower}`;
  }
}
