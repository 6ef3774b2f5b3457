/**
 * Maintains `zabra.watermark`, a small file that records the last zxid known to be synced to the
 * transaction log and acknowledged (ADR 8). Recovery uses this zxid to tell an interrupted write
 * from corruption. If the log is damaged only after this zxid, recovery truncates the log. Any
 * earlier damage affects acknowledged data, so recovery rejects the log.
 *
 * The watermark may lag behind the log. It is written after the log entries, once every few log
 * syncs or when the log is idle, and is usually not synced itself.
 *
 * The file has two slots, at byte offsets 0 and 4096. An update never overwrites the slot that was
 * last synced, so a torn write leaves a valid slot. Each slot holds one checksummed record
 * (`side-record.ts`) with the following fields. A log file is identified by the zxid in its name.
 *
 *   long   sequence        an update counter; the valid slot with the higher value is used
 *   zxid   synced          the log is synced up to this zxid; -1 if unknown
 *   zxid   segment         the newest log file that Zabra created or was about to create, or -1
 *   int    checksum        the checksum of the first entry in that log file
 *   zxid   previous        the log file before that one, or -1
 *   zxid   ownSince        Zabra, not Apache ZooKeeper, wrote this log file and all later ones
 *   long   acceptedEpoch   an upper bound of the epochs that the server has accepted
 *  Added in version 2:
 *   zxid   wholeSince      this log file and all later ones have no gaps; zxids alone
 *                          cannot reveal a gap at the end of an epoch (ADR 20)
 *  Added in version 3:
 *   zxid   committed       transactions up to this zxid are committed
 *   long   historyId       the ID of the ensemble's data, equal on all members; 0 if unknown
 *   int    voterCount      0 for a standalone server; -1 if unknown
 *   long[] voters          the IDs of the ensemble's voters when the data was last written
 *  Added in version 4:
 *   int    currentEpoch    stored here before the file `currentEpoch` is written; -1 if unknown
 *   bool   closed          true if no log file is open; the log then ends exactly at `synced`
 *   zxid   checkpoint      a committed transaction at which recovery verifies the tree, or -1
 *   long   digest          the expected tree digest after that transaction
 *
 * Apache ZooKeeper does not update the watermark, so Zabra ignores the file if Apache has since
 * changed the log. Zabra can detect such a change because Apache starts a new log file before it
 * appends, and raises acceptedEpoch before it truncates. Either way, the files on disk no longer
 * match the watermark.
 */

import { EMPTY_BYTES, type JuteReader, ZXID_MAX, ZXID_NONE } from '@zabra/protocol';
import type { DiskReader } from './disk.ts';
import type { DiskPort } from './disk-port.ts';
import { WATERMARK_ASIDE, WATERMARK_FILE } from './file-names.ts';
import { readLogMark } from './log-mark.ts';
import { DAMAGED, type RecordKind, readRecord, whyUnread, writeRecord } from './side-record.ts';

const RECORD: RecordKind = { magic: 0x5a424d4b, version: 4, oldestReader: 1 };
/** Large enough that the two slots never share a disk sector. */
const SLOT_BYTES = 4096;
/** Under load, one write of the watermark per this many syncs of the log. */
const SYNCS_PER_WRITE = 8;
/** Rate-limits watermark writes, because with one client the log is idle after every write. */
const IDLE_WRITE_INTERVAL_MS = 20;
/** One in this many writes of the watermark is synced. */
const WRITES_PER_SYNC = 32;
/** The watermark is synced after this many idle turns. */
const IDLE_TURNS = 25;
/** Exceeds the number of watermark writes that one log file can cause. */
const LOST_LOG_SEQUENCES = 2 ** 32;
const VOTERS_UNKNOWN = -1;
const SID_BYTES = 8;

/** Where a history comes from. */
export interface HistoryOrigin {
  /** The id assigned when the history began, which is the same on all members; 0 if unknown. */
  readonly id: number;
  /** The voters that last wrote it; empty: a standalone server; null: unknown. */
  readonly voters: readonly number[] | null;
}

const NO_ORIGIN: HistoryOrigin = { id: 0, voters: null };

/** The digest that the tree had after a transaction: recovery must reproduce it. */
export interface Checkpoint {
  readonly zxid: number;
  readonly hi: number;
  readonly lo: number;
}

export const EPOCH_UNSTATED = -1;

const NO_FIELDS = {
  syncedZxid: ZXID_NONE,
  segmentZxid: ZXID_NONE,
  segmentChecksum: 0,
  previousSegmentZxid: ZXID_NONE,
  ownSinceZxid: ZXID_MAX,
  acceptedEpochMax: 0,
  wholeSinceZxid: ZXID_MAX,
  committedZxid: ZXID_NONE,
  origin: NO_ORIGIN,
  currentEpoch: EPOCH_UNSTATED,
  isClosed: false,
  checkpoint: null as Checkpoint | null,
};

export type WatermarkFields = Readonly<typeof NO_FIELDS>;

export interface WatermarkSlot extends WatermarkFields {
  readonly sequence: number;
  readonly slotIndex: number;
  /**
   * Whether it was written by a release before 0.3.0, which did not maintain `zabra.newest-log`.
   */
  readonly isLegacy: boolean;
}

export class Watermark {
  readonly #port: DiskPort;
  /** False with `forceSync=no`, when nothing is known to be synced. */
  readonly #claims: boolean;
  /** Whether a watermark file exists that describes the current log. */
  #isInForce = false;
  #fields = { ...NO_FIELDS };
  #sequence = 0;
  /** The slot that is on stable storage, or will be before any later request is carried out. */
  #syncedSlot = 0;
  #unwrittenSyncs = 0;
  #unsyncedWrites = 0;
  #idleTurns = 0;
  #isWriting = false;
  #idleWriteAtMs = 0;
  /** The sequence of the last completed synced write; 0 if this file has had none. */
  #durableSequence = 0;
  /** Returns the server's current checkpoint, or null if the log would not reproduce its state. */
  takeCheckpoint: () => Checkpoint | null = () => null;

  constructor(port: DiskPort, claims: boolean) {
    this.#port = port;
    this.#claims = claims;
  }

  get isInForce(): boolean {
    return this.#isInForce;
  }

  /** The sequence of the last write. It never decreases, whatever happens to the log. */
  get sequence(): number {
    return this.#sequence;
  }

  get fields(): WatermarkFields {
    return this.#fields;
  }

  /** Zabra wrote the log files from this one on, so a DIFF may be served from them (ADR 2). */
  get ownSinceZxid(): number {
    return this.#isInForce ? this.#fields.ownSinceZxid : ZXID_MAX;
  }

  /**
   * Zabra wrote the log files from this one on, and they have no gap; ZXID_MAX if there are none.
   */
  get historySinceZxid(): number {
    if (!this.#isInForce) return ZXID_MAX;
    return Math.max(this.#fields.ownSinceZxid, this.#fields.wholeSinceZxid);
  }

  /**
   * Renames an unreadable watermark and returns a message to log. The server works without one, as
   * in a directory that Apache wrote, and writes a new one with the next log file. Later requests
   * for the directory are executed after the rename.
   */
  setUnreadAside(): string | null {
    const why = whyWatermarkUnread(this.#port.reader);
    if (why === null) return null;
    this.#port.finish('log', WATERMARK_FILE, WATERMARK_ASIDE, nothing);
    return `Cannot read "${WATERMARK_FILE}", renaming it to "${WATERMARK_ASIDE}": ${why}`;
  }

  /**
   * Adopts the valid slot that recovery found; null if the file is missing or describes another
   * log. A restored directory has no watermark yet, but a history ID.
   */
  adopt(slot: WatermarkSlot | null, epochMax: number, restoredId = 0): void {
    const marked = readLogMark(this.#port.reader);
    const origin = { ...NO_ORIGIN, id: restoredId };
    this.#isInForce = slot !== null;
    this.#sequence = Math.max(this.#sequence, slot?.sequence ?? 0, marked);
    this.#syncedSlot = slot?.slotIndex ?? 0;
    this.#fields = { ...NO_FIELDS, acceptedEpochMax: epochMax, origin, ...slot };
    this.#unwrittenSyncs = 0;
    this.#unsyncedWrites = 0;
    this.#durableSequence = 0;
  }

  /** Advances the sequence, so that a lost log directory is seen as stale if it reappears. */
  outrunLostLog(): void {
    this.#sequence += LOST_LOG_SEQUENCES;
  }

  /**
   * Whether the file has lost a synced update, or could lose the next one: an update does not
   * replace a whole block, so an unreadable slot can stay unreadable. Used by the scrub.
   */
  isDamaged(): boolean {
    if (!this.#isInForce || this.#durableSequence === 0) return false;
    const { reader } = this.#port;
    const { errorCount } = reader;
    const sequence = readWatermark(reader)?.sequence ?? 0;
    return sequence < this.#durableSequence || reader.errorCount > errorCount;
  }

  restore(): void {
    this.#create(nothing);
  }

  /** Updates the watermark with `change` at the end of a recovery or a roll-forward. */
  rewrite(change: Partial<WatermarkFields>, onDone: () => void): void {
    this.#fields = { ...this.#fields, ...change };
    this.#fields.syncedZxid = this.#claim(this.#fields.syncedZxid);
    if (this.#isInForce) this.#store(onDone);
    else onDone();
  }

  /** Called when a received state has replaced the whole log. All later files are Zabra's. */
  begin(change: Partial<WatermarkFields>, onDone: () => void): void {
    this.#fields = { ...this.#fields, ...change };
    this.#fields.syncedZxid = this.#claim(this.#fields.syncedZxid);
    this.#isInForce = true;
    this.#create(onDone);
  }

  /**
   * Call before creating a log file, so that the durable watermark names the file by the time it
   * appears. `syncedZxid` is the synced position in the earlier files.
   */
  beforeSegment(zxid: number, checksum: number, newestZxid: number, syncedZxid: number): void {
    const wasInForce = this.#isInForce;
    this.#fields = {
      ...this.#fields,
      syncedZxid: this.#claim(syncedZxid),
      isClosed: false,
      segmentZxid: zxid,
      segmentChecksum: checksum,
      previousSegmentZxid: newestZxid,
      ownSinceZxid: wasInForce ? Math.min(this.#fields.ownSinceZxid, zxid) : zxid,
      wholeSinceZxid: wasInForce ? Math.min(this.#fields.wholeSinceZxid, zxid) : zxid,
    };
    this.#isInForce = true;
    if (wasInForce) this.#store(nothing);
    else this.#create(nothing);
  }

  onSynced(zxid: number): void {
    this.#fields.syncedZxid = this.#claims ? zxid : ZXID_NONE;
    this.#unwrittenSyncs++;
  }

  /** Records a commit, which is persisted with the next write. */
  onCommitted(zxid: number): void {
    if (zxid > this.#fields.committedZxid) this.#fields.committedZxid = zxid;
  }

  /** Records the origin. If there is a watermark, it is durable before `onDone` is called. */
  nameOrigin(origin: HistoryOrigin, currentEpoch: number, onDone: () => void): void {
    const { id, voters } = this.#fields.origin;
    const isSame = id === origin.id && String(voters) === String(origin.voters);
    const isNews = !isSame || currentEpoch !== this.#fields.currentEpoch;
    this.#fields.origin = origin;
    this.#fields.currentEpoch = currentEpoch;
    if (isNews && this.#isInForce) this.#store(onDone);
    else onDone();
  }

  /** Call at the end of a turn, after the log's own requests. */
  flush(isBusy: boolean, nowMs: number): void {
    this.#idleTurns = isBusy ? 0 : this.#idleTurns + 1;
    if (!this.#isInForce || this.#isWriting) return;
    if (this.#unwrittenSyncs > 0) {
      const isIdle = !isBusy && nowMs >= this.#idleWriteAtMs;
      if (!isIdle && this.#unwrittenSyncs < SYNCS_PER_WRITE) return;
      this.#idleWriteAtMs = nowMs + IDLE_WRITE_INTERVAL_MS;
      this.#writeLazily();
    } else if (this.#unsyncedWrites > 0 && this.#idleTurns >= IDLE_TURNS) {
      this.#write(true, nothing);
    }
  }

  /** Writes all current values to stable storage. */
  settle(onDone: () => void): void {
    const isCurrent = this.#unwrittenSyncs === 0 && this.#unsyncedWrites === 0;
    if (!this.#isInForce || isCurrent) onDone();
    else this.#store(onDone);
  }

  /** This must be on stable storage before `epoch` is written to the epoch file. */
  raiseEpoch(epoch: number, onDone: () => void): void {
    const isRaised = epoch > this.#fields.acceptedEpochMax;
    if (isRaised) this.#fields.acceptedEpochMax = epoch;
    if (isRaised && this.#isInForce) this.#store(onDone);
    else onDone();
  }

  #claim(zxid: number): number {
    return this.#claims ? zxid : ZXID_NONE;
  }

  /** The file may be gone: Apache's restore procedure moves a running server's files away. */
  #store(onDone: () => void): void {
    const hasExisted = this.#durableSequence > 0;
    if (hasExisted && this.#port.reader.sizeBytes('log', WATERMARK_FILE) < 0) this.#create(onDone);
    else this.#write(true, onDone);
  }

  #writeLazily(): void {
    const sync = this.#unsyncedWrites + 1 >= WRITES_PER_SYNC;
    this.#isWriting = true;
    this.#write(sync, () => {
      this.#isWriting = false;
    });
  }

  #create(onDone: () => void): void {
    this.#syncedSlot = 0;
    this.#onWritten(true);
    const bytes = this.#encode();
    this.#durableSequence = 0;
    this.#port.create('log', WATERMARK_FILE, 2 * SLOT_BYTES, bytes, this.#whenDurable(onDone));
  }

  #write(sync: boolean, onDone: () => void): void {
    const slot = 1 - this.#syncedSlot;
    const pieces = [this.#encode()];
    // Requests are executed in order, so this slot is durable before any later request.
    if (sync) this.#syncedSlot = slot;
    this.#onWritten(sync);
    const how = { sync, growToBytes: 0 };
    const next = sync ? this.#whenDurable(onDone) : onDone;
    this.#port.write('log', WATERMARK_FILE, slot * SLOT_BYTES, pieces, how, next);
  }

  #whenDurable(onDone: () => void): () => void {
    const sequence = this.#sequence;
    return () => {
      this.#durableSequence = sequence;
      onDone();
    };
  }

  #onWritten(sync: boolean): void {
    this.#unwrittenSyncs = 0;
    this.#unsyncedWrites = sync ? 0 : this.#unsyncedWrites + 1;
  }

  #encode(): Uint8Array {
    this.#sequence++;
    this.#fields.checkpoint = this.takeCheckpoint() ?? this.#fields.checkpoint;
    return writeRecord(RECORD, (w) => {
      const fields = this.#fields;
      w.number(this.#sequence);
      w.zxid(fields.syncedZxid);
      w.zxid(fields.segmentZxid);
      w.int(fields.segmentChecksum);
      w.zxid(fields.previousSegmentZxid);
      w.zxid(fields.ownSinceZxid);
      w.number(fields.acceptedEpochMax);
      w.zxid(fields.wholeSinceZxid);
      w.zxid(fields.committedZxid);
      const { id, voters } = fields.origin;
      w.number(id);
      w.int(voters?.length ?? VOTERS_UNKNOWN);
      for (const sid of voters ?? []) w.number(sid);
      w.int(fields.currentEpoch);
      w.bool(fields.isClosed && this.#claims);
      w.zxid(fields.checkpoint?.zxid ?? ZXID_NONE);
      w.long((fields.checkpoint?.hi ?? 0) | 0, (fields.checkpoint?.lo ?? 0) | 0);
    });
  }
}

/**
 * Returns the newer valid slot, or null if the file is missing or unusable (`whyWatermarkUnread`).
 */
export function readWatermark(reader: DiskReader): WatermarkSlot | null {
  if (whyWatermarkUnread(reader) !== null) return null;
  const bytes = readSmallFile(reader, WATERMARK_FILE);
  const a = readSlot(bytes, 0);
  const b = readSlot(bytes, 1);
  if (a === null || b === null) return a ?? b;
  return a.sequence > b.sequence ? a : b;
}

/**
 * Why the file is unusable; null if it is usable or absent. One slot of a later version makes it
 * unusable, because the other slot is older and the log has advanced since.
 */
export function whyWatermarkUnread(reader: DiskReader): string | null {
  if (reader.sizeBytes('log', WATERMARK_FILE) < 0) return null;
  const bytes = readSmallFile(reader, WATERMARK_FILE);
  const reasons = [0, 1].map((slotIndex) => {
    const why = whyUnread(RECORD, bytes, slotIndex * SLOT_BYTES);
    return why === null && readSlot(bytes, slotIndex) === null ? DAMAGED : why;
  });
  const later = reasons.find((why) => why !== null && why !== DAMAGED);
  if (later !== undefined) return later;
  return reasons.includes(null) ? null : DAMAGED;
}

function readSlot(bytes: Uint8Array, slotIndex: number): WatermarkSlot | null {
  const r = readRecord(RECORD, bytes, slotIndex * SLOT_BYTES);
  if (r === null) return null;
  const slot = {
    slotIndex,
    sequence: r.number(),
    syncedZxid: r.zxid(),
    segmentZxid: r.zxid(),
    segmentChecksum: r.int(),
    previousSegmentZxid: r.zxid(),
    ownSinceZxid: r.zxid(),
    acceptedEpochMax: r.number(),
    // Added in version 2.
    wholeSinceZxid: r.remaining() > 0 ? r.zxid() : ZXID_MAX,
    // Added in version 3.
    committedZxid: r.remaining() > 0 ? r.zxid() : ZXID_NONE,
    origin: r.remaining() > 0 ? { id: r.number(), voters: readVoters(r) } : NO_ORIGIN,
  };
  const isLegacy = r.remaining() === 0;
  const since4 = {
    currentEpoch: isLegacy ? EPOCH_UNSTATED : r.int(),
    isClosed: !isLegacy && r.bool(),
    checkpoint: isLegacy ? null : readCheckpoint(r),
  };
  return r.failed ? null : { ...slot, ...since4, isLegacy };
}

function readCheckpoint(r: JuteReader): Checkpoint | null {
  const zxid = r.zxid();
  r.long();
  return zxid === ZXID_NONE ? null : { zxid, hi: r.hi >>> 0, lo: r.lo >>> 0 };
}

function readVoters(r: JuteReader): readonly number[] | null {
  const count = r.int();
  if (count === VOTERS_UNKNOWN || count * SID_BYTES > r.remaining()) return null;
  return Array.from({ length: count }, () => r.number());
}

function readSmallFile(reader: DiskReader, name: string): Uint8Array {
  const size = Math.min(reader.sizeBytes('log', name), 2 * SLOT_BYTES);
  if (size <= 0) return EMPTY_BYTES;
  const bytes = new Uint8Array(size);
  return bytes.subarray(0, reader.read('log', name, 0, bytes));
}

function nothing(): void {}
