/**
 * Remembers where some recent entries begin in their log files, so that a reader need not search a
 * file of several gigabytes from its start. It covers only what this process has written.
 */

import { RingQueue } from '@zabra/protocol';

/** The least distance between two places in a file. A reader skips about this much. */
const SPACING_BYTES = 256 * 1024;
/** They cover at least 2 GiB of log. */
const ENTRIES_MAX = 8192;

interface IndexEntry {
  readonly zxid: number;
  readonly position: number;
}

export class LogIndex {
  /** Invariant: in zxid order. */
  readonly #entries = new RingQueue<IndexEntry>();
  #lastPosition = 0;

  /** Later entries go to a new file. */
  onNewFile(): void {
    this.#lastPosition = 0;
  }

  /** The entry with this zxid is being written at `position`. */
  onEntry(zxid: number, position: number): void {
    if (position < this.#lastPosition + SPACING_BYTES) return;
    this.#lastPosition = position;
    if (this.#entries.length === ENTRIES_MAX) this.#entries.shift();
    this.#entries.push({ zxid, position });
  }

  /** The position of an entry up to `zxid` in the file that begins at `segmentZxid`, or 0. */
  positionOf(zxid: number, segmentZxid: number): number {
    for (let index = this.#entries.length - 1; index >= 0; index--) {
      const entry = this.#entries.peek(index) as IndexEntry;
      if (entry.zxid <= zxid) return entry.zxid >= segmentZxid ? entry.position : 0;
    }
    return 0;
  }

  /** The history was truncated or replaced. */
  clear(): void {
    this.#entries.clear();
  }
}
