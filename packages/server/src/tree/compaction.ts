/**
 * Defragments the memory that holds the znodes (ADR 33). That memory is divided into slabs, each of
 * which holds records of one size. Compaction moves the znodes out of mostly empty slabs, so that
 * these slabs can be freed. It also moves znodes whose data has shrunk into smaller records. Moving
 * a znode changes only its memory address. Compaction pauses while a snapshot is reading the tree.
 */

import type { PathHash } from './path-hash.ts';
import { PATH_INDEX_PARTS, type PathIndex } from './path-index.ts';
import { CHILD_COUNT } from './record-layout.ts';
import type { Retention } from './retention.ts';
import { replaceLinks } from './sibling-links.ts';
import type { ZnodeRecords } from './znode-records.ts';

/** The minimum number of znodes that one step examines. */
const STEP_COUNT = 4096;
/** Each child points to its parent, so a znode with more children than this is not moved. */
const CHILDREN_MAX = 10_000;
/**
 * The fraction of slab memory that one pass may allocate for smaller records. The old records may
 * not be released until the next pass, so memory use grows first.
 */
const RESIZED_PART = 1 / 32;

export interface CompactionParts {
  readonly records: ZnodeRecords;
  readonly index: PathIndex;
  readonly hash: PathHash;
  readonly retention: Retention;
  readonly onMoved: (from: number, to: number) => void;
}

export class Compaction {
  /** Bytes in free blocks that this pass cannot release. */
  readonly unreleasableBytes: number;
  readonly #parts: CompactionParts;
  #part: number;
  /** The bytes that this pass may still allocate for smaller records. */
  #resizeBytes: number;

  constructor(parts: CompactionParts) {
    this.#parts = parts;
    const { slabs, surplusBytes } = parts.records;
    const drainingBytes = slabs.beginDraining();
    this.unreleasableBytes = slabs.freeBytes - drainingBytes;
    this.#resizeBytes = slabs.bytes * RESIZED_PART;
    this.#part = drainingBytes + surplusBytes > 0 ? 0 : PATH_INDEX_PARTS;
  }

  step(): 'more' | 'wait' | 'done' {
    const { records, index, retention } = this.#parts;
    if (this.#part < PATH_INDEX_PARTS && !retention.isIdle) return 'wait';
    const refs: number[] = [];
    while (this.#part < PATH_INDEX_PARTS && refs.length < STEP_COUNT) {
      index.forEachIn(this.#part++, (ref) => refs.push(ref));
    }
    for (const ref of refs) {
      records.moveDataIfDraining(ref);
      if (records.statInt(ref, CHILD_COUNT) > CHILDREN_MAX) continue;
      const bytes = this.#resizeBytes > 0 ? records.fittingBytes(ref) : records.blockBytes(ref);
      const isSmaller = bytes < records.blockBytes(ref);
      if (isSmaller) this.#resizeBytes -= bytes;
      if (isSmaller || records.slabs.isDraining(ref)) this.#move(ref, bytes);
    }
    if (this.#part < PATH_INDEX_PARTS) return 'more';
    records.slabs.endDraining();
    return 'done';
  }

  #move(from: number, bytes: number): void {
    const { records, index, hash, onMoved } = this.#parts;
    const to = records.move(from, bytes);
    index.replace(records.pathHash(to, hash), from, to);
    replaceLinks(records, from, to);
    onMoved(from, to);
  }
}
