/**
 * Implements the election and quorum connections that `zab/` uses, on top of the event loop's
 * output buffers. A quorum connection (`QuorumLink`) splits its input into packets, except for
 * snapshot data, which it passes on as raw bytes. An election connection (`MeshLink`) passes on all
 * input as raw bytes.
 */

import {
  foreignProtocolIn,
  type HostPort,
  type Id,
  JuteWriter,
  type PacketFault,
  PacketType,
  parseHostPort,
  QuorumPacketReader,
  type QuorumPacketSink,
  writeQuorumPacket,
  writeQuorumPacketRange,
} from '@zabra/protocol';
import type { ElectionLink, PacketLink } from '../../zab/links.ts';
import { OwnPacket } from '../../zab/own-packets.ts';
import type { Packet } from '../../zab/packet.ts';
import { packetBytesMax } from '../api/options.ts';
import type { PeerConfig } from '../api/peer-config.ts';
import type { LinkKind, Output, Ready } from '../api/ready.ts';
import type { WrongProtocolLog } from '../context/wrong-protocol-log.ts';

export class LinkOutput implements Output {
  readonly id: number;
  readonly lane = 'link';
  readonly bytes = new JuteWriter(1024);
  closeAfterFlush = false;
  isAnswering = false;
  destroy = false;
  pauseReading = false;
  touched = false;
  unsentBytes = 0;

  constructor(id: number) {
    this.id = id;
  }
}

/** Receives the input of a link that is not yet in use. */
export interface LinkGate {
  onGateBytes(id: number, buffer: Uint8Array, start: number, end: number): void;
}

/** The parts of the server that links depend on. */
export interface LinkHost {
  readonly ready: Ready;
  readonly strangers: WrongProtocolLog;
}

/** The base class of both link types: output, an input gate, and two ways to close. */
abstract class PeerLink {
  readonly kind: LinkKind;
  readonly remote: string;
  readonly output: LinkOutput;
  readonly ready: Ready;
  /** Null once the link is in use. */
  gate: LinkGate | null = null;
  readonly #strangers: WrongProtocolLog;
  #hasSpoken = false;

  constructor(kind: LinkKind, { ready, strangers }: LinkHost, id: number, remote: string) {
    this.kind = kind;
    this.ready = ready;
    this.remote = remote;
    this.output = new LinkOutput(id);
    this.#strangers = strangers;
  }

  get id(): number {
    return this.output.id;
  }

  get unsentBytes(): number {
    return this.output.unsentBytes + this.output.bytes.position;
  }

  get backedUpBytes(): number {
    return this.output.unsentBytes;
  }

  write(buffer: Uint8Array, start: number, end: number): void {
    if (this.output.destroy) return;
    this.output.bytes.raw(buffer, start, end);
    this.ready.touch(this.output);
  }

  close(_reason: string): void {
    this.output.destroy = true;
    this.ready.touch(this.output);
  }

  finish(_reason: string): void {
    this.output.closeAfterFlush = true;
    this.ready.touch(this.output);
  }

  onBytes(buffer: Uint8Array, start: number, end: number): void {
    if (this.output.destroy) return;
    if (!this.#hasSpoken) this.#onFirstBytes(buffer, start, end);
    if (this.output.destroy) return;
    if (this.gate === null) this.take(buffer, start, end);
    else this.gate.onGateBytes(this.id, buffer, start, end);
  }

  #onFirstBytes(buffer: Uint8Array, start: number, end: number): void {
    this.#hasSpoken = true;
    const spoken = foreignProtocolIn(buffer, start, end);
    if (spoken === null) return;
    this.#strangers.onHeard(this.kind, parseHostPort(this.remote)?.host ?? this.remote, spoken);
    this.close(`it speaks ${spoken}`);
  }

  protected abstract take(buffer: Uint8Array, start: number, end: number): void;
}

export interface MeshLinkOwner {
  onMeshBytes(link: MeshLink, buffer: Uint8Array, start: number, end: number): void;
}

export class MeshLink extends PeerLink implements ElectionLink {
  dialedAddress: string | undefined;
  readonly #owner: MeshLinkOwner;

  constructor(owner: MeshLinkOwner, host: LinkHost, id: number, remote: string) {
    super('election', host, id, remote);
    this.#owner = owner;
  }

  protected override take(buffer: Uint8Array, start: number, end: number): void {
    this.#owner.onMeshBytes(this, buffer, start, end);
  }
}

/** The quorum port and the observer master port both carry quorum packets. */
export type QuorumLinkKind = Exclude<LinkKind, 'election'>;

export interface QuorumLinkOwner {
  onPacket(link: QuorumLink, packet: Packet): void;
  /** Returns how many of the bytes belong to the snapshot's body. */
  onSnapshotBytes(link: QuorumLink, buffer: Uint8Array, start: number, end: number): number;
  /** The stream is malformed and cannot be read further. */
  onLinkFault(link: QuorumLink, message: string): void;
}

export class QuorumLink extends PeerLink implements PacketLink, QuorumPacketSink {
  readonly packets: QuorumPacketReader;
  readonly #owner: QuorumLinkOwner;
  readonly #dataBytesMax: number;
  /** The offset in the output of the last packet written, if that is a commit; otherwise -1. */
  #commitAt = -1;
  #isPaused = false;
  #isHeld = false;

  constructor(
    owner: QuorumLinkOwner,
    host: LinkHost,
    id: number,
    remote: string,
    dataBytesMax: number,
    kind: QuorumLinkKind,
  ) {
    super(kind, host, id, remote);
    this.#owner = owner;
    this.#dataBytesMax = dataBytesMax;
    this.packets = new QuorumPacketReader(dataBytesMax, this);
  }

  send(
    type: number,
    zxid: number,
    data: Uint8Array | null,
    auth: readonly Id[] | null = null,
  ): void {
    if (this.output.destroy) return;
    this.#commitAt = -1;
    writeQuorumPacket(this.output.bytes, type, zxid, data, auth);
    this.ready.touch(this.output);
  }

  sendRange(type: number, zxid: number, buffer: Uint8Array, start: number, end: number): void {
    if (this.output.destroy) return;
    this.#commitAt = -1;
    writeQuorumPacketRange(this.output.bytes, type, zxid, buffer, start, end);
    this.ready.touch(this.output);
  }

  mergeCommit(zxid: number): void {
    const { bytes } = this.output;
    // The driver empties the output when it sends it.
    const isUnsent = this.#commitAt >= 0 && bytes.position > 0;
    if (isUnsent) bytes.reset(this.#commitAt);
    const at = bytes.position;
    this.send(isUnsent ? OwnPacket.COMMIT_RANGE : PacketType.COMMIT, zxid, null);
    this.#commitAt = at;
  }

  override write(buffer: Uint8Array, start: number, end: number): void {
    this.#commitAt = -1;
    super.write(buffer, start, end);
  }

  pause(): void {
    this.#isPaused = true;
    this.#updateReading();
  }

  resume(): void {
    this.#isPaused = false;
    this.#updateReading();
  }

  /** Like `pause` and `resume`, for the host. Reading continues once neither objects. */
  hold(isHeld: boolean): void {
    this.#isHeld = isHeld;
    this.#updateReading();
  }

  #updateReading(): void {
    this.output.pauseReading = this.#isPaused || this.#isHeld;
    this.ready.touch(this.output);
    if (this.output.pauseReading) this.packets.pause();
    else this.packets.resume();
  }

  override close(reason: string): void {
    this.packets.pause();
    super.close(reason);
  }

  protected override take(buffer: Uint8Array, start: number, end: number): void {
    this.packets.push(buffer, start, end);
  }

  onPacket(
    type: number,
    zxid: number,
    buffer: Uint8Array,
    start: number,
    end: number,
    auth: readonly Id[] | null,
  ): void {
    if (this.output.destroy) return;
    this.#owner.onPacket(this, { type, zxid, buffer, start, end, auth });
  }

  onRaw(buffer: Uint8Array, start: number, end: number): number {
    if (this.output.destroy) return end - start;
    return this.#owner.onSnapshotBytes(this, buffer, start, end);
  }

  onPacketError(reason: PacketFault, found: number): void {
    const what = reason === 'zxid' ? 'the impossible epoch' : reason;
    const limit =
      reason === 'data-length' && found > 0
        ? `, but jute.maxbuffer and jute.maxbuffer.extrasize allow ${this.#dataBytesMax} ` +
          'bytes on this server. Set both to the same values on all members'
        : '';
    this.#owner.onLinkFault(
      this,
      `A quorum packet from ${this.remote} has ${what} ${found}${limit}`,
    );
  }
}

export interface LinksOwner extends LinkHost, MeshLinkOwner, QuorumLinkOwner {}

/** All links of one server by id. */
export class PeerLinks {
  readonly #owner: LinksOwner;
  readonly #links = new Map<number, MeshLink | QuorumLink>();
  readonly #packetBytesMax: number;
  #lastId = 0;

  constructor(owner: LinksOwner, config: PeerConfig) {
    this.#owner = owner;
    this.#packetBytesMax = packetBytesMax(config);
  }

  openMesh(remote: string): MeshLink {
    const link = new MeshLink(this.#owner, this.#owner, ++this.#lastId, remote);
    this.#links.set(link.id, link);
    return link;
  }

  /** `kind` is the port that accepted it, or that it dials. */
  openQuorum(remote: string, kind: QuorumLinkKind = 'quorum'): QuorumLink {
    const bytesMax = this.#packetBytesMax;
    const link = new QuorumLink(this.#owner, this.#owner, ++this.#lastId, remote, bytesMax, kind);
    this.#links.set(link.id, link);
    return link;
  }

  /** Asks the driver to connect the link just opened. */
  dial(link: MeshLink | QuorumLink, address: HostPort): void {
    const { host, port } = address;
    this.#owner.ready.dials.push({ output: link.output, kind: link.kind, host, port });
  }

  find(id: number): MeshLink | QuorumLink | undefined {
    return this.#links.get(id);
  }

  remove(id: number): MeshLink | QuorumLink | undefined {
    const link = this.#links.get(id);
    this.#links.delete(id);
    return link;
  }
}
