/**
 * SalvageReader: reads every intact entry of a transaction log file, skipping damaged parts. It
 * reports where it skipped bytes, but does not check for gaps in the zxids.
 */

import { ZXID_NONE } from '@zabra/protocol';
import type { DiskReader } from './disk.ts';
import { SegmentReader } from './segment-reader.ts';
import type { NamedFile } from './survey.ts';
import { TailScan } from './tail-scan.ts';

/** `more`: one window was searched; call again. `entry`: the entry is available in `segment`. */
export type SalvageStep = 'entry' | 'more' | 'end';

export class SalvageReader {
  /** Holds the current entry, and the link of the file. */
  readonly segment: SegmentReader;
  /** The zxid of the last intact entry so far, or ZXID_NONE. */
  lastZxid = ZXID_NONE;
  /** Whether damaged bytes directly precede the current entry. */
  isAfterDamage = false;
  /** Set at the end: whether only zeros follow the last intact entry. */
  isTailClean = false;
  /** Bytes examined so far. */
  bytesRead = 0;
  readonly #reader: DiskReader;
  readonly #file: NamedFile;
  readonly #recordBytesMax: number;
  #scan: TailScan | null = null;
  #hasSkipped = false;

  constructor(reader: DiskReader, file: NamedFile, recordBytesMax: number) {
    this.#reader = reader;
    this.#file = file;
    this.#recordBytesMax = recordBytesMax;
    this.segment = new SegmentReader(reader, recordBytesMax);
    this.segment.open(file.name);
  }

  step(): SalvageStep {
    if (this.#scan !== null) return this.#search(this.#scan);
    const { segment } = this;
    // An entry that is out of order was written to the wrong place.
    const floorZxid = Math.max(this.lastZxid, this.#file.zxid - 1);
    const { position } = segment;
    if (segment.next() === 'entry' && segment.zxid >= Math.max(this.lastZxid, this.#file.zxid)) {
      this.bytesRead += segment.position - position;
      this.lastZxid = segment.zxid;
      this.isAfterDamage = this.#hasSkipped;
      this.#hasSkipped = false;
      return 'entry';
    }
    // Always advance: on a failing disk, the search may find an entry that cannot be read again.
    const from = this.#hasSkipped ? position + 1 : position;
    this.#scan = new TailScan(this.#reader, this.#file.name, from, this.#recordBytesMax, floorZxid);
    return 'more';
  }

  #search(scan: TailScan): SalvageStep {
    if (!scan.isDone) {
      this.bytesRead += scan.step();
      return 'more';
    }
    if (scan.followingZxid === ZXID_NONE) {
      this.isTailClean = scan.isClean;
      return 'end';
    }
    this.#scan = null;
    this.#hasSkipped = true;
    this.segment.seek(scan.followingPosition);
    return 'more';
  }
}
