/**
 * Lets a reader, such as a snapshot in progress, see the tree as it was when the reader was opened,
 * while writes continue (ADR 5). Any number of readers may be open.
 *
 * The tree retains the old znode records that an open reader still needs:
 * - Before a znode changes, its record is copied.
 * - When a znode is deleted, its record stays in the parent's child list, marked as a "ghost".
 *
 * These copies and ghosts are called retired records. They are freed gradually once no reader needs
 * them. If they use too much memory, the oldest reader is aborted.
 *
 * A counter, the "epoch" (unrelated to Zab), increases whenever a reader is opened. Each record
 * stores the epoch of its last change, so a reader can skip the versions that are too new.
 *
 * Invariants:
 * - A retired record's checksum field is reused for the epoch in which the record was retired.
 * - Each retired record appears once in the queue of records to free, sorted by that epoch.
 * - A ghost leaves its parent's child list only after its own children are gone.
 * - No reader's cursor points to a freed record.
 */

import { assert, RingQueue } from '@zabra/protocol';
import { CONTENT_CRC, EPOCH, FIRST_CHILD, FLAG_GHOST, OLDER, PARENT } from './record-layout.ts';
import { successor, unlinkChild } from './sibling-links.ts';
import type { ZnodeRecords } from './znode-records.ts';

const EPOCH_MAX = 0xffffffff;
/** How many retired records are freed per change and per turn. */
const FREED_PER_CHANGE = 4;
const FREED_PER_TURN = 2048;

/** The part of a reader that this module uses. */
export interface RetainedReader {
  /** The state it reads is the one at the end of this epoch. */
  readonly epoch: number;
  /** The next record to read; 0 at the end. */
  cursor: number;
  /** Set when the memory retained for the reader exceeds the limit. The reader is then dropped. */
  failed: boolean;
}

export class Retention {
  readonly #records: ZnodeRecords;
  /** The limit on the memory retained for the oldest reader. */
  bytesMax: number;
  #epoch = 1;
  /** Readers in epoch order, and for each the value of `#retiredBytes` when it was opened. */
  readonly #readers: RetainedReader[] = [];
  readonly #retiredBefore: number[] = [];
  readonly #queue = new RingQueue<number>();
  /** The total number of bytes ever retired, including those already freed. */
  #retiredBytes = 0;

  constructor(records: ZnodeRecords, bytesMax: number) {
    this.#records = records;
    this.bytesMax = bytesMax;
  }

  /** The memory retained for the oldest reader. */
  get bytes(): number {
    return this.#retiredBytes - (this.#retiredBefore[0] ?? this.#retiredBytes);
  }

  /** The epoch of new changes. */
  get epoch(): number {
    return this.#epoch;
  }

  /** The number of copies and ghosts that have not been freed yet. */
  get retiredCount(): number {
    return this.#queue.length;
  }

  /** Whether no reader is open and all retired records have been freed. */
  get isIdle(): boolean {
    return this.#readers.length === 0 && this.#queue.length === 0;
  }

  /** Registers a reader, whose epoch must be the current one, and starts a new epoch. */
  admit(reader: RetainedReader): void {
    assert(this.#epoch < EPOCH_MAX, 'Cannot snapshot the tree: the snapshot counter overflowed');
    assert(reader.epoch === this.#epoch, `Snapshot reader has outdated epoch ${reader.epoch}`);
    this.#readers.push(reader);
    this.#retiredBefore.push(this.#retiredBytes);
    this.#epoch++;
  }

  /** Unregisters a reader. */
  dismiss(reader: RetainedReader): void {
    const index = this.#readers.indexOf(reader);
    if (index < 0) return;
    this.#readers.splice(index, 1);
    this.#retiredBefore.splice(index, 1);
    this.reclaim();
  }

  /** Fails all readers when the tree is disposed. */
  failAll(): void {
    while (this.#readers.length > 0) this.#failOldest();
  }

  /** Assigns a new record to the current epoch. */
  onCreated(ref: number): void {
    this.#records.setWord(ref, EPOCH, this.#epoch);
    this.reclaim(FREED_PER_CHANGE);
  }

  /** Must precede every change of a record's Stat, ACL or data. */
  beforeChange(ref: number): void {
    const records = this.#records;
    const changed = records.word(ref, EPOCH);
    if (changed === this.#epoch) return;
    const needed = this.#isNeeded(changed);
    if (needed) this.#keepCopy(ref);
    records.setWord(ref, EPOCH, this.#epoch);
    if (needed) this.#checkBound();
    this.reclaim(FREED_PER_CHANGE);
  }

  /** Accounts for `bytes` of a record that only its copies still refer to. */
  onLeft(bytes: number): void {
    if (bytes === 0) return;
    this.#retiredBytes += bytes;
    this.#checkBound();
  }

  /** Frees a deleted record, now or once no reader needs it. */
  onDeleted(ref: number): void {
    const records = this.#records;
    const needed =
      records.word(ref, FIRST_CHILD) !== 0 ||
      records.word(ref, OLDER) !== 0 ||
      this.#isNeeded(records.word(ref, EPOCH));
    if (needed) {
      records.setFlag(ref, FLAG_GHOST);
      this.#retire(ref, records.heldBytes(ref));
      this.#checkBound();
    } else {
      this.#release(ref);
    }
    this.reclaim(FREED_PER_CHANGE);
  }

  /** Returns the version of the record that a reader sees: the record itself, a copy, or 0. */
  version(ref: number, epoch: number): number {
    const records = this.#records;
    if (records.hasFlag(ref, FLAG_GHOST) && records.word(ref, CONTENT_CRC) <= epoch) return 0;
    let version = ref;
    while (version !== 0 && records.word(version, EPOCH) > epoch) {
      version = records.word(version, OLDER);
    }
    return version;
  }

  /** Marks the record as read. If there is no other reader, later changes need no copy. */
  onRead(ref: number): void {
    if (this.#readers.length === 1 && !this.#records.hasFlag(ref, FLAG_GHOST)) {
      this.#records.setWord(ref, EPOCH, this.#epoch);
    }
  }

  /** Frees up to `countMax` retired records that no reader needs. Call it in every turn. */
  reclaim(countMax = FREED_PER_TURN): void {
    const records = this.#records;
    const oldest = this.#readers[0]?.epoch ?? EPOCH_MAX;
    for (let count = 0; count < countMax; count++) {
      const ref = this.#queue.peek();
      if (ref === undefined || records.word(ref, CONTENT_CRC) > oldest) return;
      this.#queue.shift();
      if (records.hasFlag(ref, FLAG_GHOST)) this.#release(ref);
      else this.#releaseCopy(ref);
    }
  }

  /** Whether an open reader sees a record that was last changed in `epoch`. */
  #isNeeded(epoch: number): boolean {
    const newest = this.#readers[this.#readers.length - 1];
    return newest !== undefined && newest.epoch >= epoch;
  }

  #keepCopy(ref: number): void {
    const copy = this.#records.copy(ref);
    this.#records.setWord(ref, OLDER, copy);
    // Long data is still shared with the znode; `onLeft` counts it once it is not.
    this.#retire(copy, this.#records.blockBytes(copy));
  }

  #retire(ref: number, bytes: number): void {
    this.#retiredBytes += bytes;
    this.#records.setWord(ref, CONTENT_CRC, this.#epoch);
    this.#queue.push(ref);
  }

  #checkBound(): void {
    while (this.#readers.length > 0) {
      if (this.#retiredBytes - (this.#retiredBefore[0] as number) <= this.bytesMax) return;
      this.#failOldest();
    }
  }

  #failOldest(): void {
    const reader = this.#readers.shift();
    this.#retiredBefore.shift();
    if (reader === undefined) return;
    reader.failed = true;
    reader.cursor = 0;
  }

  /** Unlinks the copy, which is the oldest version in its record's chain. */
  #releaseCopy(copy: number): void {
    const records = this.#records;
    let holder = records.word(copy, PARENT);
    while (records.word(holder, OLDER) !== copy) holder = records.word(holder, OLDER);
    records.setWord(holder, OLDER, 0);
    records.free(copy);
  }

  #release(ref: number): void {
    const records = this.#records;
    for (const reader of this.#readers) {
      if (reader.cursor === ref) reader.cursor = successor(records, ref, 0);
    }
    unlinkChild(records, ref);
    records.free(ref);
  }
}
