/**
 * LogCursor: reads the transactions after a given zxid from the log files of a running server. A
 * leader uses it when a learner needs transactions that are no longer in memory. It reads
 * asynchronously, one chunk at a time, so it never blocks the server.
 *
 * To ensure that the learner misses no transaction, the cursor first locates the given zxid in the
 * log, and stops at any damaged entry or gap in the zxids.
 *
 * The server may be appending to the log meanwhile, and a half-written entry would look damaged.
 * The cursor therefore relies only on data that was completely written before the read began.
 */

import {
  copyInto,
  counterOf,
  epochOf,
  TXN_HEADER_BYTES,
  ZXID_NONE,
  zxidToHex,
} from '@zabra/protocol';
import { whyDiscontinuous } from './continuity.ts';
import type { DiskPort } from './disk-port.ts';
import { damageOf, zxidOfPayload } from './log-entry.ts';
import {
  ENTRY_HEAD_BYTES,
  ENTRY_OVERHEAD_BYTES,
  isLogMagic,
  LOG_HEADER_BYTES,
  readLink,
} from './log-format.ts';
import { READ_BYTES_MAX } from './segment-reader.ts';
import { listSegments, type NamedFile } from './survey.ts';

/** Where a cursor begins, and how it reads. */
export interface CursorStart {
  readonly segment: NamedFile;
  /** The position of an entry that is not after the first one needed, or 0. */
  readonly position: number;
  /** The size of the read buffer (the window). It grows only for an entry that does not fit. */
  readonly windowBytes: number;
}

/** `absent`: the log is intact as far as it was read, but does not contain the next zxid. */
export type CursorState = 'searching' | 'found' | 'absent' | 'failed' | 'closed';

export interface CursorOwner {
  /** The log is on stable storage up to here. */
  readonly syncedZxid: number;
  /** If not, a purge may remove the files that the cursor needs, which is no damage. */
  holdsFilesOf(cursor: LogCursor): boolean;
  onFailed(cursor: LogCursor): void;
  onClosed(cursor: LogCursor): void;
}

/** What is at the current position. */
type Found = 'entry' | 'end' | 'unread' | 'damage';

export class LogCursor {
  readonly #port: DiskPort;
  readonly #recordBytesMax: number;
  readonly #owner: CursorOwner;
  readonly #afterZxid: number;
  #segment: NamedFile;
  /** The file after the current one, once there is one. */
  #next: NamedFile | null = null;
  readonly #windowBytes: number;
  #window: Uint8Array;
  #view: DataView;
  /** The window's position in the file, and its number of valid bytes. */
  #windowPosition: number;
  #windowEnd = 0;
  /** The offset of the next item to parse. */
  #at = 0;
  /** The window goes up to the end of the file. */
  #isFileEnd = false;
  #isHeaderRead: boolean;
  /** The file's link until its first entry is consumed; null afterwards. */
  #link: number | null = null;
  #isReading = false;
  /** Whether the log has grown or the next file was found since the window was read. */
  #isStale = false;
  #lastZxid = ZXID_NONE;
  /** Whether the first entry has been found but not returned yet. */
  #isFirstHeld = false;
  state: CursorState = 'searching';
  /** The reason for the failure. */
  failure = '';
  /** The match point: the header of the starting zxid's transaction, if the log contains it. */
  matchPoint: Uint8Array | null = null;
  /** If the log lacks the starting zxid, the last one before it; otherwise ZXID_NONE. */
  forkZxid = ZXID_NONE;
  /** The header of the last entry that the search has passed. */
  readonly #passed = new Uint8Array(TXN_HEADER_BYTES);
  /** The entry that `next` last reached. Its bytes are valid until the next call. */
  zxid = ZXID_NONE;
  buffer: Uint8Array;
  start = 0;
  end = 0;

  constructor(
    port: DiskPort,
    recordBytesMax: number,
    owner: CursorOwner,
    afterZxid: number,
    { segment, position, windowBytes }: CursorStart,
  ) {
    this.#port = port;
    this.#recordBytesMax = recordBytesMax;
    this.#owner = owner;
    this.#afterZxid = afterZxid;
    this.#segment = segment;
    this.#windowPosition = position;
    this.#isHeaderRead = position > 0;
    this.#windowBytes = windowBytes;
    this.#window = new Uint8Array(windowBytes);
    this.#view = new DataView(this.#window.buffer);
    this.buffer = this.#window;
    this.#read();
  }

  /** The zxid of the file being read. */
  get segmentZxid(): number {
    return this.#segment.zxid;
  }

  /** Lets the cursor read up to `zxid`. Returns false if the log is not yet synced that far. */
  reach(zxid: number): boolean {
    if (zxid > this.#owner.syncedZxid) return false;
    this.#isStale = true;
    return true;
  }

  /** Continues after `forkZxid`, which becomes the match point. */
  acceptFork(): void {
    this.state = 'found';
    this.matchPoint = this.#passed;
  }

  /** Advances to the next entry. Returns false if it is not read yet or absent; see `state`. */
  next(): boolean {
    if (this.state !== 'found') return false;
    if (!this.#isFirstHeld) return this.#step();
    this.#isFirstHeld = false;
    return true;
  }

  close(): void {
    if (this.state === 'closed') return;
    this.state = 'closed';
    this.#owner.onClosed(this);
  }

  /** Continues parsing. Returns true at an entry, and false while waiting or after a failure. */
  #step(): boolean {
    while (!this.#isReading) {
      const found = this.#look();
      if (found === 'entry') {
        if (this.#take()) return true;
        if (this.state !== 'searching') return false;
      } else if (found === 'unread') this.#read();
      else if (this.#isStale) this.#readAgain();
      else if (found === 'damage') return this.#fail(this.failure);
      else if (!this.#goOn()) return false;
    }
    return false;
  }

  /** Handles the end of a file. */
  #goOn(): boolean {
    if (this.#next !== null) {
      this.#openNext(this.#next);
      return true;
    }
    this.#next = nextOf(this.#port, this.#segment);
    if (this.#next === null) {
      return this.#fail(`the log ends after zxid 0x${zxidToHex(this.#lastZxid)}`);
    }
    this.#readAgain();
    return true;
  }

  #openNext(segment: NamedFile): void {
    this.#segment = segment;
    this.#next = null;
    this.#isHeaderRead = false;
    this.#windowPosition = 0;
    this.#at = 0;
    this.#readAgain();
  }

  #look(): Found {
    const available = this.#windowEnd - this.#at;
    if (!this.#isHeaderRead) return this.#lookAtHeader(available);
    if (available < ENTRY_HEAD_BYTES) return this.#isFileEnd ? 'end' : 'unread';
    const length = this.#view.getInt32(this.#at + 8);
    if (length === 0) return 'end';
    if (length < 0 || length > this.#recordBytesMax) {
      return this.#damaged(`an entry has a length of ${length}`);
    }
    if (available < length + ENTRY_OVERHEAD_BYTES) {
      return this.#isFileEnd ? this.#damaged('the file ends inside an entry') : 'unread';
    }
    const damage = damageOf(this.#window, this.#view, this.#at, length);
    return damage === null ? 'entry' : this.#damaged(damage.reason);
  }

  #lookAtHeader(available: number): Found {
    if (available < LOG_HEADER_BYTES) {
      return this.#isFileEnd ? this.#damaged('the file is shorter than a header') : 'unread';
    }
    if (!isLogMagic(this.#view.getInt32(this.#at))) {
      return this.#damaged('the file has no transaction log header');
    }
    this.#isHeaderRead = true;
    this.#link = readLink(this.#view, this.#at);
    this.#at += LOG_HEADER_BYTES;
    return this.#look();
  }

  #damaged(reason: string): 'damage' {
    this.failure = reason;
    return 'damage';
  }

  /** Returns false if the entry is not for the learner, or ends the search. */
  #take(): boolean {
    const start = this.#at + ENTRY_HEAD_BYTES;
    const length = this.#view.getInt32(this.#at + 8);
    const zxid = zxidOfPayload(this.#view, start);
    const last = this.#lastZxid;
    const gap = last === ZXID_NONE ? null : this.#gapBefore(zxid);
    if (gap !== null) return this.#fail(gap);
    this.#link = null;
    this.#lastZxid = zxid;
    this.#at += length + ENTRY_OVERHEAD_BYTES;
    this.zxid = zxid;
    this.buffer = this.#window;
    this.start = start;
    this.end = start + length;
    if (this.state !== 'searching') return true;
    if (zxid > this.#afterZxid) this.#onFirst(last);
    else copyInto(this.#passed, 0, this.buffer, start, start + TXN_HEADER_BYTES);
    return false;
  }

  /** Describes a gap, or null. Without a link, a file may be missing before a new epoch. */
  #gapBefore(zxid: number): string | null {
    const gap = whyDiscontinuous(this.#lastZxid, zxid, this.#link ?? ZXID_NONE);
    const isUnproven = this.#link === ZXID_NONE && zxid !== this.#lastZxid + 1;
    return gap ?? (isUnproven ? 'it begins an epoch but does not record the previous zxid' : null);
  }

  /** Handles the first entry after the zxid; `before` is the zxid that precedes it. */
  #onFirst(before: number): void {
    this.state = this.#isMatchPoint(before) ? 'found' : 'absent';
    this.#isFirstHeld = true;
    if (before === this.#afterZxid) this.matchPoint = this.#passed;
    else if (this.state === 'absent') this.forkZxid = before;
  }

  #isMatchPoint(before: number): boolean {
    const after = this.#afterZxid;
    if (before === after) return true;
    // An epoch mark is not a transaction: a learner at the mark has all earlier epochs.
    if (before !== ZXID_NONE && counterOf(after) === 0) return true;
    // Our log may start right after the learner's last zxid, in the same epoch.
    return before === ZXID_NONE && this.zxid === after + 1 && epochOf(this.zxid) === epochOf(after);
  }

  /** Reads more of the file, starting at the first unparsed byte. */
  #read(): void {
    const wanted = this.#wantedBytes();
    if (this.#at > 0 || this.#window.length < wanted) this.#moveWindow(wanted);
    const to = Math.min(this.#window.length, this.#windowEnd + READ_BYTES_MAX);
    const target = this.#window.subarray(this.#windowEnd, to);
    const { name } = this.#segment;
    this.#isReading = true;
    const position = this.#windowPosition + this.#windowEnd;
    this.#port.read(
      { directory: 'log', name, position, target, isUncached: false },
      (bytes, error) => this.#onRead(bytes, target.length, error),
    );
  }

  /** Reads the rest of the window again, because the file may have changed. */
  #readAgain(): void {
    this.#windowEnd = this.#at;
    this.#isFileEnd = false;
    this.#isStale = false;
    this.#read();
  }

  /** Returns the size of the item at the current position, as far as it is known. */
  #wantedBytes(): number {
    const usual = this.#windowBytes;
    if (!this.#isHeaderRead || this.#windowEnd - this.#at < ENTRY_HEAD_BYTES) return usual;
    return Math.max(usual, this.#view.getInt32(this.#at + 8) + ENTRY_OVERHEAD_BYTES);
  }

  /** Moves the window to the current position, keeping the bytes already read from there. */
  #moveWindow(bytes: number): void {
    const kept = this.#windowEnd - this.#at;
    if (this.#window.length === bytes) {
      this.#window.copyWithin(0, this.#at, this.#windowEnd);
    } else {
      const window = new Uint8Array(bytes);
      window.set(this.#window.subarray(this.#at, this.#windowEnd));
      this.#window = window;
      this.#view = new DataView(window.buffer);
    }
    this.#windowPosition += this.#at;
    this.#windowEnd = kept;
    this.#at = 0;
  }

  #onRead(bytes: number, wanted: number, error: string | null): void {
    this.#isReading = false;
    if (this.state === 'closed') return;
    if (error !== null) {
      this.#fail(error);
      return;
    }
    this.#windowEnd += bytes;
    this.#isFileEnd = bytes < wanted;
    if (this.state === 'searching') this.#step();
  }

  #fail(reason: string): false {
    const wantedZxid = Math.max(this.#lastZxid, this.#afterZxid) + 1;
    const isGone = listSegments(this.#port.reader).every(({ zxid }) => zxid > wantedZxid);
    if (!this.#owner.holdsFilesOf(this) && isGone) {
      this.state = 'absent';
      return false;
    }
    this.state = 'failed';
    this.failure = `Cannot continue reading "${this.#segment.name}": ${reason}`;
    this.#owner.onFailed(this);
    return false;
  }
}

function nextOf(port: DiskPort, { zxid }: NamedFile): NamedFile | null {
  return listSegments(port.reader).find((file) => file.zxid > zxid) ?? null;
}
