/**
 * QuorumPacketReader splits the byte stream between a leader and a learner into quorum packets. It
 * passes each packet to a callback object, called the sink. See quorum-protocol.md 5.
 *
 * - Any error stops the reader, because the stream has no markers at which parsing could resume.
 * - A packet that arrives in one chunk is not copied. A split packet is collected in a buffer.
 * - The reader never overwrites a buffer that it has passed to the sink.
 * - No byte is scanned twice, even if a packet arrives in many chunks.
 *
 * A SNAP packet is followed by snapshot data of unknown length. The sink calls `enterRaw` to
 * receive these bytes unparsed. The sink itself determines where the snapshot ends.
 *
 * Invariant: unless it is paused, the reader parses all it can before it returns. It then holds
 * fewer than `#bytesNeeded` bytes, which is a lower bound on the length of the incomplete packet.
 */

import { assert } from '../base/assert.ts';
import { AUTH_BYTES_MAX, AUTH_IDS_MAX } from '../base/limits.ts';
import { ZXID_MAX, ZXID_MIN } from '../base/zxid.ts';
import { type Id, readIdVector } from './acl.ts';
import { JuteReader } from './jute-reader.ts';
import { StreamReader } from './stream-reader.ts';

export type PacketFault = 'data-length' | 'auth-count' | 'auth-length' | 'zxid';

export interface QuorumPacketSink {
  /**
   * One packet; its data is buffer[dataStart, dataEnd), both -1 when null. May call `enterRaw`,
   * `pause` and `resume`, but not `push`.
   */
  onPacket(
    type: number,
    zxid: number,
    buffer: Uint8Array,
    dataStart: number,
    dataEnd: number,
    auth: readonly Id[] | null,
  ): void;
  /**
   * Receives raw bytes and returns how many belong to the body. Returning fewer than were passed
   * ends raw mode. If the body ends exactly at `end`, the sink must call `leaveRaw` instead.
   */
  onRaw(buffer: Uint8Array, start: number, end: number): number;
  /** The stream is corrupt, and the reader drops all further input. */
  onPacketError(reason: PacketFault, found: number): void;
}

/** Type, zxid and length of the data. */
const HEAD_BYTES = 16;
const COUNT_BYTES = 4;
const LENGTH_BYTES = 4;

/** Results of a parse that did not find a complete packet. */
const INCOMPLETE = -1;
const FAULTY = -2;

export class QuorumPacketReader extends StreamReader {
  #sink: QuorumPacketSink;
  #dataBytesMax: number;
  #reader: JuteReader;
  #bytesNeeded: number = HEAD_BYTES;
  #raw = false;
  /** Number of validated bytes of the current packet; 0 until its header has been validated. */
  #scannedBytes = 0;
  #authStartBytes = 0;
  #stringsLeft = 0;
  #dataLength = -1;
  /** Fields of the last parsed packet. */
  #type = 0;
  #zxid = 0;
  #dataStart = -1;
  #dataEnd = -1;
  #auth: Id[] | null = null;

  /** `dataBytesMax` bounds the data of a packet and each string of its authinfo. */
  constructor(dataBytesMax: number, sink: QuorumPacketSink) {
    super();
    this.#sink = sink;
    this.#dataBytesMax = dataBytesMax;
    this.#reader = new JuteReader(dataBytesMax);
  }

  /** From now on bytes go to `onRaw`. */
  enterRaw(): void {
    this.#raw = true;
  }

  leaveRaw(): void {
    this.#raw = false;
  }

  protected completeHeld(buffer: Uint8Array, start: number, end: number): number {
    const { held } = this;
    let position = start;
    while (position < end && held.length > 0) {
      const taken = Math.min(this.#bytesNeeded - held.length, end - position);
      held.append(buffer, position, position + taken);
      position += taken;
      if (held.length === this.#bytesNeeded) this.deliverHeld();
    }
    return this.failed ? end : position;
  }

  protected deliver(buffer: Uint8Array, start: number, end: number): number {
    let position = start;
    while (position < end && !this.paused) {
      if (this.#raw) {
        position += this.#deliverRaw(buffer, position, end);
        continue;
      }
      const packetEnd = this.#parse(buffer, position, end);
      if (packetEnd < 0) break;
      position = packetEnd;
      const auth = this.#auth;
      this.#sink.onPacket(this.#type, this.#zxid, buffer, this.#dataStart, this.#dataEnd, auth);
    }
    return position;
  }

  #deliverRaw(buffer: Uint8Array, start: number, end: number): number {
    const consumed = this.#sink.onRaw(buffer, start, end);
    assert(consumed >= 0 && consumed <= end - start, `Invalid onRaw result: ${consumed} bytes`);
    if (consumed < end - start) this.#raw = false;
    return consumed;
  }

  /** Returns the end offset of the packet at `start`, or INCOMPLETE or FAULTY. */
  #parse(buffer: Uint8Array, start: number, end: number): number {
    const r = this.#reader.reset(buffer, start, end);
    if (this.#scannedBytes === 0) {
      const fault = this.#parseHead(start);
      if (fault !== 0) return fault;
    }
    r.position = start + this.#scannedBytes;
    while (this.#stringsLeft > 0) {
      const fault = this.#scanString(start);
      if (fault !== 0) return fault;
    }
    const packetEnd = r.position;
    this.#dataStart = this.#dataLength < 0 ? -1 : start + HEAD_BYTES;
    this.#dataEnd = this.#dataLength < 0 ? -1 : this.#dataStart + this.#dataLength;
    r.position = start + HEAD_BYTES + Math.max(this.#dataLength, 0);
    this.#auth = readIdVector(r);
    this.#scannedBytes = 0;
    return packetEnd;
  }

  /** Parses up to the identity count. Returns 0, INCOMPLETE or FAULTY. */
  #parseHead(start: number): number {
    const r = this.#reader;
    if (r.remaining() < HEAD_BYTES) return this.#needs(HEAD_BYTES);
    this.#type = r.int();
    this.#zxid = r.zxid();
    // Decoding saturates, so check the raw bytes. Only Long.MIN_VALUE is a valid extreme.
    if (this.#zxid === ZXID_MAX || this.#zxid === ZXID_MIN) {
      const hi = r.view.getInt32(start + 4);
      if (hi !== -0x80000000 || r.view.getInt32(start + 8) !== 0) return this.#fault('zxid', hi);
    }
    const dataLength = r.int();
    if (dataLength < -1 || dataLength > this.#dataBytesMax) {
      return this.#fault('data-length', dataLength);
    }
    this.#dataLength = dataLength;
    r.position += Math.max(dataLength, 0);
    if (r.remaining() < COUNT_BYTES) return this.#needs(r.position + COUNT_BYTES - start);
    const count = r.int();
    if (count < -1 || count > AUTH_IDS_MAX) return this.#fault('auth-count', count);
    this.#stringsLeft = Math.max(count, 0) * 2;
    this.#authStartBytes = r.position - start;
    this.#scannedBytes = this.#authStartBytes;
    return 0;
  }

  /** Skips one string of the authinfo. Returns 0, INCOMPLETE or FAULTY. */
  #scanString(start: number): number {
    const r = this.#reader;
    if (r.remaining() < LENGTH_BYTES) return this.#needs(this.#scannedBytes + LENGTH_BYTES);
    const length = r.int();
    const scannedBytes = r.position + Math.max(length, 0) - start;
    if (length < -1 || length > this.#dataBytesMax) return this.#fault('auth-length', length);
    if (scannedBytes - this.#authStartBytes > AUTH_BYTES_MAX) {
      return this.#fault('auth-length', scannedBytes - this.#authStartBytes);
    }
    if (start + scannedBytes > r.end) return this.#needs(scannedBytes);
    r.position = start + scannedBytes;
    this.#scannedBytes = scannedBytes;
    this.#stringsLeft--;
    return 0;
  }

  #needs(bytes: number): number {
    this.#bytesNeeded = bytes;
    return INCOMPLETE;
  }

  #fault(reason: PacketFault, found: number): number {
    this.fail();
    this.#sink.onPacketError(reason, found);
    return FAULTY;
  }
}
