/**
 * Simulates the remote end of a quorum connection in tests. It records the packets that the server
 * under test sends. It also delivers the test's packets, unless the server has paused reading.
 */

import {
  int64Hex,
  JuteWriter,
  PacketType,
  packetName,
  type QuorumPacket,
  QuorumPacketReader,
  type QuorumPacketSink,
  writeQuorumPacket,
  zxidToHex,
} from '@zabra/protocol';
import type { Output } from './api/ready.ts';
import type { Peer } from './peer.ts';

/** Ends the body of a SNAP. Its first letter occurs only once in it. */
const SIGNATURE = 'BenWasHere';

export class FixtureLink implements QuorumPacketSink {
  readonly output: Output;
  /** The server dialed this link and has not yet been notified that it is open. */
  isDialed = false;
  /** Which side closed the link; empty while it is open. */
  closed = '';
  readonly #peer: Peer;
  readonly #packets: QuorumPacketReader;
  #heard: QuorumPacket[] = [];
  /** How many letters of the signature have matched so far. */
  #signatureLetters = 0;
  #sent: Uint8Array[] = [];

  constructor(peer: Peer, output: Output) {
    this.output = output;
    this.#peer = peer;
    this.#packets = new QuorumPacketReader(1 << 22, this);
  }

  say(type: number, zxid: number, data: Uint8Array | null = null): void {
    const w = new JuteWriter();
    writeQuorumPacket(w, type, zxid, data, null);
    this.sendRaw(w.toBytes());
  }

  sendRaw(bytes: Uint8Array): void {
    this.#sent.push(bytes);
  }

  /** Returns the packets received since the last call. */
  packets(): QuorumPacket[] {
    return this.#heard.splice(0);
  }

  /** Like `packets`, but formats each packet as `TYPE zxid`. */
  heard(): string[] {
    return this.packets().map(({ type, zxid }) => `${packetName(type)} ${zxidToHex(zxid)}`);
  }

  /** Called by the fixture. Returns true if anything was delivered to the server. */
  deliver(): boolean {
    if (this.closed !== '') return false;
    if (this.isDialed) {
      this.isDialed = false;
      this.#peer.onDialed(this.output.id);
      return true;
    }
    if (this.output.pauseReading) return false;
    const bytes = this.#sent.shift();
    if (bytes === undefined) return false;
    this.#peer.onLinkBytes(this.output.id, bytes, 0, bytes.length);
    return true;
  }

  /** Called by the fixture after each turn. */
  takeOutput(): void {
    const { bytes, destroy, closeAfterFlush } = this.output;
    if (this.closed !== '') return;
    if (destroy) {
      this.closed = 'by us';
      return;
    }
    const written = bytes.toBytes();
    bytes.reset();
    this.#packets.push(written, 0, written.length);
    if (closeAfterFlush) this.closed = 'by us';
  }

  onPacket(type: number, zxid: number, buffer: Uint8Array, start: number, end: number): void {
    const data = start < 0 ? null : buffer.slice(start, end);
    this.#heard.push({ type, zxid, data, auth: null });
    if (type === PacketType.SNAP) this.#packets.enterRaw();
  }

  /** Skips the body of a SNAP. */
  onRaw(buffer: Uint8Array, start: number, end: number): number {
    for (let at = start; at < end; at++) {
      const isNext = buffer[at] === SIGNATURE.charCodeAt(this.#signatureLetters);
      this.#signatureLetters = isNext ? this.#signatureLetters + 1 : 0;
      if (this.#signatureLetters < SIGNATURE.length) continue;
      this.#signatureLetters = 0;
      this.#packets.leaveRaw();
      return at + 1 - start;
    }
    return end - start;
  }

  onPacketError(reason: string, found: number): void {
    throw new Error(`The server sent a packet with ${reason} ${int64Hex(0, found)}`);
  }
}
