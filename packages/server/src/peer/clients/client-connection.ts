/**
 * Represents one client connection, with its session and its queue of unanswered requests
 * (client-protocol.md 6). The connection splits its input into length-prefixed frames. `Clients`
 * and `Requests` interpret these frames. The connection collects replies and watch events in a
 * buffer. The buffer is sent in one write at the end of each event loop iteration.
 */

import type { FrameFault, FrameSink, Id } from '@zabra/protocol';
import {
  FrameReader,
  formatHostPort,
  JuteWriter,
  KeeperState,
  RingQueue,
  Xid,
} from '@zabra/protocol';
import type { DigestMd5 } from '../../ops/identity/digest-md5.ts';
import type { PeerCode } from '../../ops/base/peer-operations.ts';
import type { ReplicatedState } from '../../ops/replicated-state.ts';
import type { OpRequest } from '../../ops/base/request.ts';
import { LIGHT_BYTES, OBJECT_BYTES, READ_BYTES } from '../../ops/base/tuning.ts';
import type { Watcher } from '../../ops/base/watcher.ts';
import type { CommandRefusal } from '../api/commands.ts';
import { writeControl } from '../api/proxy-frames.ts';
import type { Output, Ready, SharedBytes } from '../api/ready.ts';
import { CLOSE_REASONS, type CloseReason } from '../context/close-reasons.ts';
import type { ServerStats } from '../context/server-stats.ts';
import { Transitions } from '../context/transitions.ts';
import { Charge, type Holder } from '../overload/holder.ts';
import { AnswerStats } from './answer-stats.ts';
import type { ClientSession } from './client-session.ts';

/** Length, xid, zxid and error code. */
const REPLY_HEAD_BYTES = 20;

/**
 * `new`: nothing received. `connecting`: the session is being created or validated. `arriving`: a
 * proxy sends the state of a session that moves here. `watching`: a proxy receives rosters. `open`:
 * it serves. `closing`: nothing more is read.
 */
export type ConnectionState = 'new' | 'arriving' | 'watching' | 'connecting' | 'open' | 'closing';

/** Why the scheduler has parked a connection. Up to QUEUE, its socket is not read either. */
export const Wait = {
  NONE: 0,
  /** The ensemble is changing its leader. */
  LEADER: 1,
  /** Its watch events must be sent first. */
  EVENTS: 2,
  /** Too many requests, or too many of their bytes, are in progress. */
  QUEUE: 3,
  /** It resumes at the end of this turn. */
  TURN: 4,
  /** Its client is not reading the replies. */
  UNREAD: 5,
  /** It has used its share, or the turn is crowded. */
  SHARE: 6,
  /** Its next reply is large, and the output account is short. */
  MEMORY: 7,
} as const;

/** A frame of more than this many times `jute.maxbuffer` is taken for garbage. */
const SKIPPED_FACTOR = 8;

/** The parts of the server that a connection uses. */
export interface ConnectionOwner {
  readonly ready: Ready;
  readonly stats: ServerStats;
  /** Pending watch events must be written to a connection before anything else. */
  readonly state: Pick<ReplicatedState, 'owesEvents' | 'catchUp'>;
  /** Handles the frames of an open connection. */
  readonly requests: {
    /** Returning false pauses the reader after this frame. */
    onFrame(connection: ClientConnection, buffer: Uint8Array, start: number, end: number): boolean;
  };
  /** Handles the frames of an arriving connection. */
  readonly proxied: ConnectionOwner['requests'];
  /** Like `onFrame`, for a request that was too long, and of which only the header is left. */
  onSkipped(connection: ClientConnection, head: Uint8Array, length: number): boolean;
  /** Charges a connection for memory that no request has caused, such as its watch events. */
  onEvents(connection: ClientConnection): void;
  /** Delivering a connection's events has taken too long. */
  onFlooded(connection: ClientConnection): void;
  /** Handles the connection's first frame. */
  onConnect(connection: ClientConnection, buffer: Uint8Array, start: number, end: number): void;
  onFrameError(
    connection: ClientConnection,
    reason: FrameFault,
    length: number,
    tail: Uint8Array,
  ): void;
}

export class ClientConnection implements Output, Watcher, FrameSink, Holder {
  readonly id: number;
  readonly lane = 'client';
  readonly bytes = new JuteWriter(256);
  shared: SharedBytes[] | null = null;
  /** Set by `SessionLeases` for a connection with output; -Infinity while that is withheld. */
  sendByMs: number = Number.POSITIVE_INFINITY;
  sendByWallMs: number = Number.POSITIVE_INFINITY;
  closeAfterFlush = false;
  isAnswering = false;
  destroy = false;
  pauseReading = false;
  touched = false;
  unsentBytes = 0;
  kernelInputBytes = 0;
  kernelOutputBytes = 0;
  lastList: Uint8Array | null = null;
  readonly charge = new Charge();
  readonly remoteHost: string;
  readonly remotePort: number;
  /** Accepted on the TLS port. */
  isSecure = false;
  readonly reader: FrameReader;
  readonly queue = new RingQueue<PendingRequest>();
  /** Copied on write, so that each request keeps the identities that it arrived with. */
  identities: readonly Id[];
  /** The factor by which expanding `auth` ACLs may enlarge a write's transaction. */
  aclFactor = 1;
  speaksKeeper = false;
  /** The SASL exchange, null before its first token. */
  sasl: DigestMd5 | null = null;
  /** The name under which it logged in by SASL, and whether that is still in progress. */
  saslUser: string | null = null;
  isLoggingIn = false;
  /** Whether it comes through `zabra proxy`, and so takes control frames. */
  isProxied = false;
  /** The memory of the state of a session that moves here. */
  arrivingBytes = 0;
  state: ConnectionState = 'new';
  session: ClientSession | null = null;
  /** Whether the ConnectRequest had the readOnly byte. If so, the response has one too. */
  saysReadOnly = false;
  readonly openedMs: number;
  /** When data was last received. */
  heardMs: number;
  packetsReceived = 0;
  packetsSent = 0;
  readonly answers = new AnswerStats();
  /** Memory of the requests in `queue`. */
  queuedBytes = 0;
  /** The predicted work of its queued reads. */
  queuedWork = 0;
  /** When its queue last grew to `PIPELINE_LENGTH` or more. */
  pipelinedMs = Number.NEGATIVE_INFINITY;
  wait: number = Wait.NONE;
  /** The scheduler's virtual time at which the connection's work so far is paid off. */
  workMark = 0;
  /** The work that took the connection over its share; 0 while it is within its share. */
  excessWork = 0;
  /** Shared bytes in the reply that is being written. */
  #sharedBytes = 0;
  readonly #owner: ConnectionOwner;

  constructor(
    owner: ConnectionOwner,
    id: number,
    remoteHost: string,
    remotePort: number,
    frameBytesMax: number,
    nowMs: number,
  ) {
    this.#owner = owner;
    this.id = id;
    this.remoteHost = remoteHost;
    this.remotePort = remotePort;
    this.reader = new FrameReader(frameBytesMax, this);
    this.identities = [{ scheme: 'ip', id: remoteHost }];
    this.openedMs = nowMs;
    this.heardMs = nowMs;
  }

  get isWithheld(): boolean {
    return this.sendByMs === Number.NEGATIVE_INFINITY;
  }

  /** Whether it has been closed, although its output may still be on its way. */
  get isClosed(): boolean {
    return this.destroy || this.closeAfterFlush;
  }

  get outputBytes(): number {
    return this.bytes.position + this.unsentBytes;
  }

  /** The reader's buffer may already have room for the rest of a frame. */
  get heldBytes(): number {
    const { reader } = this;
    const { bytesHeld } = reader;
    if (bytesHeld === 0) return this.arrivingBytes;
    return this.arrivingBytes + Math.max(bytesHeld, Math.min(reader.heldFrameBytes, READ_BYTES));
  }

  get watcherId(): number {
    return this.id;
  }

  /** `/1.2.3.4:5678`, as logs and four-letter words print it. */
  get address(): string {
    return `/${formatHostPort({ host: this.remoteHost, port: this.remotePort })}`;
  }

  /** Whether a request is unanswered. False once the connection is closed or about to be. */
  get awaitsReply(): boolean {
    return !this.destroy && this.queue.length > 0;
  }

  /** Whether the connection closes after its closeSession reply, which is written or queued. */
  get isClosingSession(): boolean {
    const last = this.queue.peek(this.queue.length - 1);
    return this.closeAfterFlush || (last !== undefined && last.closes && last.reply !== null);
  }

  /** The connection has a session. From now on, a write that is too long gets an error. */
  open(session: ClientSession): void {
    this.session = session;
    this.state = 'open';
    this.reader.skippedBytesMax = SKIPPED_FACTOR * this.reader.frameBytesMax;
  }

  onFrame(buffer: Uint8Array, start: number, end: number): boolean {
    this.packetsReceived++;
    this.#owner.stats.packetsReceived++;
    if (this.state === 'open') return this.#owner.requests.onFrame(this, buffer, start, end);
    if (this.state === 'arriving') return this.#owner.proxied.onFrame(this, buffer, start, end);
    if (this.state === 'new') this.#owner.onConnect(this, buffer, start, end);
    return this.state === 'watching' || (this.state as ConnectionState) === 'arriving';
  }

  onSkipped(head: Uint8Array, length: number): boolean {
    this.packetsReceived++;
    this.#owner.stats.packetsReceived++;
    return this.#owner.onSkipped(this, head, length);
  }

  /** Writes a frame for the client's proxy. */
  control(kind: number, number: number, payload?: Uint8Array): void {
    writeControl(this.bytes, kind, number, payload);
    this.#owner.ready.touch(this);
  }

  onFrameError(reason: FrameFault, length: number, tail: Uint8Array): void {
    this.#owner.onFrameError(this, reason, length, tail);
  }

  onWatchEvent(type: number, path: string, zxid: number): void {
    // A withheld connection may outlive its role, and would then miss the events in between.
    if (this.closeAfterFlush) return;
    const w = this.bytes;
    const frame = w.reserve(REPLY_HEAD_BYTES);
    w.patchInt(frame + 4, Xid.NOTIFICATION);
    w.int(type);
    w.int(KeeperState.SYNC_CONNECTED);
    w.string(path);
    this.endReply(frame, zxid, 0);
    this.#owner.stats.watchBytes += w.position - frame - 4;
    if (w.position > LIGHT_BYTES) this.#owner.onEvents(this);
  }

  onKernelBytes(): void {
    this.#owner.onEvents(this);
  }

  onFlooded(): void {
    this.#owner.onFlooded(this);
  }

  /**
   * Reserves space for the length and header, and returns the offset for `endReply`. Pending watch
   * events are written first.
   */
  beginReply(xid: number): number {
    const { state } = this.#owner;
    if (state.owesEvents) state.catchUp(this);
    const frame = this.bytes.reserve(REPLY_HEAD_BYTES);
    this.bytes.patchInt(frame + 4, xid);
    return frame;
  }

  share(w: JuteWriter, bytes: Uint8Array): boolean {
    if (w !== this.bytes || !this.#owner.ready.takesShared) return false;
    this.shared ??= [];
    this.shared.push({ at: w.position, bytes });
    this.#sharedBytes += bytes.length;
    this.lastList = bytes;
    // Shared bytes count against the output limits immediately.
    this.unsentBytes += bytes.length;
    return true;
  }

  /** Returns the current length of the reply begun at `frame`, including shared bytes. */
  replyBytes(frame: number): number {
    return this.bytes.position - frame + this.#sharedBytes;
  }

  /** Completes the frame begun at `frame`. On an error, drops the body unless `keepsBody`. */
  endReply(frame: number, zxid: number, err: number, keepsBody = false): void {
    const w = this.bytes;
    if (err !== 0 && !keepsBody) w.reset(frame + REPLY_HEAD_BYTES);
    const end = w.position;
    const length = this.replyBytes(frame);
    this.#sharedBytes = 0;
    w.patchInt(frame, length - 4);
    w.reset(frame + 8);
    w.zxid(zxid);
    w.int(err);
    w.reset(end);
    // Events, pings and logins have negative xids.
    this.#owner.stats.onResponse(length - 4, (w.buffer[frame + 4] as number) < 0x80);
    this.onSent();
  }

  /** Called after a packet has been written to `bytes`. */
  onSent(): void {
    this.packetsSent++;
    this.#owner.stats.packetsSent++;
    this.#owner.ready.touch(this);
  }

  /** Writes a buffered reply, updating its header to the last zxid applied now. */
  writeAgain(frame: Uint8Array, zxid: number): void {
    const { state } = this.#owner;
    if (state.owesEvents) state.catchUp(this);
    const w = this.bytes;
    const start = w.position;
    w.raw(frame, 0, frame.length);
    const end = w.position;
    w.reset(start + 8);
    w.zxid(zxid);
    w.reset(end);
  }

  /** A reply without body. */
  reply(xid: number, zxid: number, err: number): void {
    this.endReply(this.beginReply(xid), zxid, err);
  }

  /**
   * Stops reading, and has the driver close the socket. The reason decides whether the output is
   * sent first. A later call can cut that short, but only the first reason is counted.
   */
  close(reason: CloseReason): void {
    if (this.destroy) return;
    this.#end(reason);
    this.reader.pause();
    this.#owner.ready.touch(this);
  }

  /** The driver reports that the socket is closed. */
  onDisconnected(): void {
    this.#end('disconnected');
  }

  #end(reason: CloseReason): void {
    if (!this.isClosed) this.#owner.stats.onClosed(reason);
    this.state = 'closing';
    if (CLOSE_REASONS[reason].flushes) this.closeAfterFlush = true;
    else this.destroy = true;
  }
}

/**
 * `order`: a write or sync, complete when the ensemble has ordered it. `read`: runs when all
 * earlier requests are answered. `canned`: its reply is already known. `held`: throttled; later
 * becomes one of the other kinds. `dropped`: was held and then discarded. `asked`: the driver is
 * validating its SASL token.
 */
export type PendingKind = 'order' | 'read' | 'canned' | 'held' | 'dropped' | 'asked';

/** A request may begin as any kind but `dropped`. Each kind but `held` and `asked` can end it. */
export const REQUEST_TRANSITIONS = new Transitions<PendingKind>('request', {
  held: ['order', 'read', 'canned', 'dropped'],
  order: ['canned'],
  asked: ['canned'],
  read: [],
  canned: [],
  dropped: [],
});

/** The size of a request's header, which the body's size does not include. */
const HEADER_BYTES = 8;

/** A placeholder for the last applied zxid at the time of the reply. */
export const ZXID_CURRENT = -3;

/**
 * A request that could not be answered when it came, because it is a write or because an earlier
 * one of the same connection is not answered yet.
 */
export class PendingRequest implements OpRequest {
  readonly connection: ClientConnection;
  kind: PendingKind;
  readonly sessionHi: number;
  readonly sessionLo: number;
  readonly cxid: number;
  readonly opcode: number;
  /** A copy of the body if it is needed later: for reads, and for the reply to a multi. */
  readonly buffer: Uint8Array;
  readonly start: number = 0;
  readonly end: number;
  readonly identities: readonly Id[];
  readonly receivedMs: number;
  /** Size of the request's frame. */
  readonly frameBytes: number;
  /** The size that is counted while the write is in flight. */
  orderedBytes: number;
  /** The predicted work, unless it is a write in flight. */
  work = 0;
  /** The whole reply of a request that was finished before an earlier one; null otherwise. */
  reply: Uint8Array | null = null;
  /** The code of a canned reply. For a write, overrides the code of a refusal unless OK. */
  err: PeerCode | CommandRefusal = 0;
  /** The zxid in a canned reply's header; ZXID_CURRENT means the last one applied at send time. */
  replyZxid: number = ZXID_CURRENT;
  /** The token in a canned SASL reply, or the answer to a super user's command. */
  replyBody: Uint8Array | null = null;
  /** If nonzero, a canned multi reply reports `err` in this many results, not in its header. */
  partCount = 0;
  /** The connection closes after this reply, which is always the last in its queue. */
  closes = false;
  /** The session was local when the write arrived. */
  isOfLocalSession = false;
  /** Its position among the writes and syncs that this server has submitted. */
  position = 0;
  /** What `WriteSequencer.nextZxid` was when the write was submitted. */
  zxid = 0;
  /** A read may not run before this transaction is applied (`delayed-reads.ts`); otherwise 0. */
  awaitedZxid = 0;

  constructor(
    connection: ClientConnection,
    kind: PendingKind,
    request: OpRequest,
    body: Uint8Array,
    receivedMs: number,
  ) {
    this.connection = connection;
    this.kind = kind;
    this.sessionHi = request.sessionHi;
    this.sessionLo = request.sessionLo;
    this.cxid = request.cxid;
    this.opcode = request.opcode;
    this.buffer = body;
    this.end = body.length;
    this.identities = request.identities;
    this.receivedMs = receivedMs;
    this.frameBytes = HEADER_BYTES + request.end - request.start;
    this.orderedBytes = this.frameBytes * connection.aclFactor;
  }

  become(kind: PendingKind): void {
    REQUEST_TRANSITIONS.check(this.kind, kind);
    this.kind = kind;
  }

  /** The memory that it uses while queued. */
  get bytes(): number {
    return OBJECT_BYTES + this.frameBytes;
  }

  /** Whether the request is waiting only for earlier replies. */
  get isResting(): boolean {
    return this.kind === 'read' || this.kind === 'canned';
  }

  /** Whether the request has no reply yet and cannot be executed as a read now. */
  get isAwaiting(): boolean {
    const { kind } = this;
    if (kind === 'asked') return true;
    return kind === 'held' || kind === 'dropped' || (kind === 'order' && this.reply === null);
  }
}
