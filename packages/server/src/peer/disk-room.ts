/**
 * DiskRoom: whether the disk of this server has room for more. A server whose disk is full must
 * end, so before that its clients may read, delete and keep their sessions, and nothing else, until
 * there is room again.
 */

import { ErrorCode, OpCode } from '@zabra/protocol';
import type { LogLevel } from './ready.ts';

/** What a server keeps free: a log file and a snapshot of many come to less. */
const ROOM_BYTES = 256 << 20;
/** Of a small disk only such a part. */
const ROOM_PART = 1 / 20;
/** There is room again with so much more, lest it comes and goes. */
const AGAIN_FACTOR = 1.25;
/** What a snapshot must leave for the log. */
const LOG_BYTES = 1 << 20;

const GROWING: ReadonlySet<number> = new Set([
  OpCode.create,
  OpCode.create2,
  OpCode.createContainer,
  OpCode.createTTL,
  OpCode.createIfNotExists,
  OpCode.setData,
  OpCode.setACL,
  OpCode.multi,
]);

export class DiskRoom {
  readonly #log: (level: LogLevel, source: string, message: string) => void;
  /** Bytes, as the system said last; -1 is unknown. */
  freeBytes = -1;
  /** The same where snapshots are written. */
  #snapshotFreeBytes = -1;
  /** Less is left than a server keeps free. */
  isShort = false;

  constructor(log: (level: LogLevel, source: string, message: string) => void) {
    this.#log = log;
  }

  /** Of the fuller one, where there are two disks. */
  onSpace(freeBytes: number, sizeBytes: number, snapshotFreeBytes = freeBytes): void {
    this.freeBytes = freeBytes;
    this.#snapshotFreeBytes = snapshotFreeBytes;
    const wanted = Math.min(ROOM_BYTES, Math.floor(sizeBytes * ROOM_PART));
    const isShort = freeBytes < (this.isShort ? wanted * AGAIN_FACTOR : wanted);
    if (isShort === this.isShort) return;
    this.isShort = isShort;
    const found = `${freeBytes} bytes are left on the disk`;
    if (isShort) {
      const until = `wanted ${wanted}: clients can read and delete, and write nothing else`;
      this.#log('error', 'DiskRoom', `${found}, ${until}`);
    } else this.#log('info', 'DiskRoom', `${found}: clients can write again`);
  }

  /** Null if a snapshot of that size would leave space for the log. */
  whyNoSnapshot(bytes: number): string | null {
    const free = this.#snapshotFreeBytes;
    if (free < 0 || free >= bytes + LOG_BYTES) return null;
    return `it needs about ${bytes + LOG_BYTES} bytes in dataDir, and ${free} are free`;
  }

  /** While it is short of room: OK, or what a write is refused with that makes the data grow. */
  refusalOf(opcode: number): typeof ErrorCode.OK | typeof ErrorCode.THROTTLEDOP {
    return GROWING.has(opcode) ? ErrorCode.THROTTLEDOP : ErrorCode.OK;
  }
}
