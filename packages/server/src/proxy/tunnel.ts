/**
 * Joins one client's connection to a member, and keeps it open while its session moves to another
 * (ADR 58). The tunnel passes the client's frames unchanged. It never answers one, so every reply
 * comes from a member under its lease.
 */

import { JuteWriter, OpCode } from '@zabra/protocol';
import { Control } from '../peer/api/proxy-frames.ts';
import { MemberState } from '../peer/api/roster.ts';
import { type ControlFrame, FrameStream, intAt } from './frame-stream.ts';
import type { Greeted } from './greeting.ts';
import { type LinkListener, MemberLink } from './member-link.ts';
import { Move, type MoveOwner } from './move.ts';
import { MoveSchedule } from './move-schedule.ts';
import type { ProxyContext } from './proxy-context.ts';
import type { ProxyParts } from './proxy-parts.ts';
import type { ProxySocket, SocketOwner } from './proxy-socket.ts';
import type { Route } from './route.ts';

/**
 * A member answers for a quarter of the session timeout after its lease began, and a client then
 * waits for two thirds. That leaves this part for the delivery.
 */
const STALL_PART = 1 / 12;

/** The length, the xid and the opcode. */
const CLOSE_BYTES = 12;

function endsWithClose(buffer: Uint8Array, start: number, end: number): boolean {
  if (end - start < CLOSE_BYTES || intAt(buffer, end - 4) !== OpCode.closeSession) return false;
  return intAt(buffer, end - CLOSE_BYTES) === CLOSE_BYTES - 4;
}

export class Tunnel implements SocketOwner, LinkListener, MoveOwner {
  link: MemberLink<Route>;
  /** 0 if the member cannot move the connection. */
  readonly timeoutMs: number;
  isClosed = false;
  /** What it has added to `ProxyMemory.bufferedBytes`. */
  bufferedBytes = 0;
  readonly #parts: ProxyParts;
  readonly #context: ProxyContext;
  readonly #client: ProxySocket;
  readonly #schedule: MoveSchedule;
  readonly #requests = new FrameStream({
    onData: (buffer, start, end) => this.link.socket.write(buffer, start, end),
    onControl: () => this.#end('its client sent a frame that is reserved for the proxy'),
    onMalformed: () => this.#end('its client sent a malformed frame'),
  });
  /** The client's input that waits for the end of a move, or for a control frame. */
  #held: JuteWriter | null = null;
  /** The control frames that wait for the end of the client's current frame. */
  #controls: readonly (readonly [kind: number, number: number])[] = [];
  #move: Move | null = null;
  /** Whether the client has sent something in this turn. */
  #hasSpoken = false;
  /** Whether it has sent something since the member last did. */
  #isWaiting = false;
  /** Whether the member will close the connection: after closeSession, or a four-letter word. */
  #expectsClose: boolean;
  /** Whether the member has been told that the connection has nowhere to go. */
  #isStranded = false;
  #lastNumber = 0;
  #probeNumber = 0;

  constructor(parts: ProxyParts, client: ProxySocket, greeted: Greeted) {
    const { link, route, timeoutMs, response, rest } = greeted;
    this.#parts = parts;
    this.#context = parts.context;
    this.#client = client;
    this.timeoutMs = timeoutMs;
    this.#expectsClose = response.length === 0;
    this.link = new MemberLink(link, route, this, timeoutMs > 0);
    this.#schedule = new MoveSchedule(parts);
    if (timeoutMs > 0) this.#schedule.onArrived();
    client.owner = this;
    client.write(response, 0, response.length);
    this.link.onBytes(rest, 0, rest.length);
  }

  /** Whether a stop of its member would move it. */
  get isMovable(): boolean {
    return this.timeoutMs > 0 && !this.#isStranded;
  }

  get isMoving(): boolean {
    return this.#move !== null || this.#schedule.isLeaving;
  }

  /** From the client. */
  onBytes(buffer: Uint8Array, start: number, end: number): void {
    if (start === end) return;
    this.#hasSpoken = this.#isWaiting = true;
    this.#expectsClose ||= endsWithClose(buffer, start, end);
    const isHeld = this.#held !== null || this.#wantsBoundary || this.#move?.holdsRequests;
    if (this.timeoutMs === 0) this.link.socket.write(buffer, start, end);
    else if (isHeld !== true) this.#requests.push(buffer, start, end);
    else {
      this.#held ??= new JuteWriter(256);
      this.#held.raw(buffer, start, end);
    }
    this.#pushBack();
  }

  onClosed(): void {
    // A client gives up on a silent member, and must not be sent back to it.
    if (this.#isWaiting && !this.#expectsClose) this.link.member.isSuspect = true;
    // The client's last request may be closeSession. It goes to the member that has the session.
    if (this.#move?.step !== 'claiming') this.#forwardHeld(Number.POSITIVE_INFINITY);
    this.#close();
  }

  /** From the member. */
  onData(buffer: Uint8Array, start: number, end: number): void {
    this.#isWaiting = false;
    this.link.member.isSuspect = false;
    if (this.#move?.holdsEvents === true) this.#move.setAside(buffer, start, end);
    else this.#client.write(buffer, start, end);
    this.#pushBack();
  }

  onControl(frame: ControlFrame): void {
    if (frame.kind === Control.LEAVE) this.#schedule.onLeave();
    else if (frame.kind === Control.MEMBER) this.#parts.directory.identify(this.link, frame.number);
    else if (frame.kind !== Control.PROBE) this.#move?.onSourceControl(frame);
    else if (frame.number === this.#probeNumber) this.#client.withhold(false);
  }

  /** The old member closes the connection when the next one has claimed the session. */
  onLost(reason: string): void {
    if (this.#move?.step === 'claiming') return;
    const { member, route } = this.link;
    if (!this.#expectsClose) {
      const unasked = 'it stopped. The session is local, had no other member, or read no replies';
      const ofStop = this.#schedule.isLeaving
        ? 'it stopped, and no move succeeded in time'
        : unasked;
      const why = this.#isStopping ? ofStop : reason;
      this.#context.counts.disconnections++;
      this.#context.tally(`Lost # to ${route.name}: ${why}`);
      member.isSuspect = true;
      route.hurry();
    }
    this.#close();
  }

  get #isStopping(): boolean {
    const route = this.#parts.directory.mainRouteTo(this.link.member);
    return this.#schedule.isLeaving || route?.roster?.state === MemberState.STOPPING;
  }

  onMoved(link: MemberLink<Route>): void {
    const context = this.#context;
    const names = `${this.link.route.name} to ${link.route.name}`;
    context.log('info', `Moved connection ${this.#client.id} from ${names}`);
    context.note(link.route, '');
    this.link.route.hurry();
    this.link.close();
    this.link = link;
    link.listener = this;
    this.#move = null;
    this.#isStranded = false;
    this.#schedule.onArrived();
    if (this.#client.isWithheld) this.#probe();
  }

  onFailed(reason: string, events: Uint8Array): void {
    const { route } = this.#move?.target ?? this.link;
    this.#move = null;
    if (this.#schedule.isLeaving) this.#context.tally(`Cannot move # to ${route.name}: ${reason}`);
    else this.#context.note(route, `Cannot move a connection to ${route.name}: ${reason}`);
    route.hurry();
    this.#client.write(events, 0, events.length);
    if (this.link.listener === null) this.onLost(reason);
    else if (this.#schedule.onFailed()) this.#tell(Control.STAY, 0);
  }

  /**
   * The proxy has not run for that long, so the member's output may be too old to pass on. It waits
   * until the member has answered again, which it does only under its lease. Returns
   * false if the stall was too short for that.
   */
  onStalled(ms: number): boolean {
    if (this.isClosed || this.timeoutMs === 0 || ms <= this.timeoutMs * STALL_PART) return false;
    this.#client.withhold(true);
    this.#probe();
    return true;
  }

  #probe(): void {
    this.#probeNumber = ++this.#lastNumber;
    this.#tell(Control.PROBE, this.#probeNumber);
  }

  /** Queues a control frame, which replaces an unsent one of its kind. */
  #tell(kind: number, number: number): void {
    this.#controls = [...this.#controls.filter(([other]) => other !== kind), [kind, number]];
  }

  /** Call a few times a second, before `tick`. */
  sweep(isStranded: boolean): void {
    const { socket, route } = this.link;
    socket.trim();
    if (this.isClosed || this.timeoutMs === 0) return;
    if (isStranded !== this.#isStranded) this.#tell(Control.STRANDED, Number(isStranded));
    this.#isStranded = isStranded;
    // The member's request to leave waits behind the replies.
    if (socket.pauseReading && !this.#schedule.isLeaving && this.#isStopping) {
      const what = `Cannot move a connection away from ${route.name}, which is stopping`;
      this.#context.note(route, `${what}: its client does not read the replies`);
    }
  }

  get #wantsBoundary(): boolean {
    return this.#controls.length > 0 || this.#move?.step === 'ready';
  }

  /** Call at the end of a turn in which the tunnel had input or is busy. True if it still is. */
  tick(): boolean {
    if (this.isClosed) return false;
    const route = this.#move === null && this.#schedule.dueRoute(this.link, this.#hasSpoken);
    this.#hasSpoken = false;
    if (route) this.#move = new Move(this.#parts, this, route, ++this.#lastNumber);
    this.#move?.tick();
    if (this.#wantsBoundary) this.#sendControls();
    if (!this.#wantsBoundary && this.#move?.holdsRequests !== true) {
      this.#forwardHeld(Number.POSITIVE_INFINITY);
    }
    this.#pushBack();
    const isPaused = this.#client.pauseReading || this.link.socket.pauseReading;
    return !this.isClosed && (this.isMoving || this.#wantsBoundary || isPaused);
  }

  /** Reports the buffered bytes, and stops reading a side while too much waits for the other. */
  #pushBack(): void {
    if (this.isClosed) return;
    const { memory, ready } = this.#context;
    const client = this.#client;
    const { socket } = this.link;
    const requestBytes = (this.#held?.position ?? 0) + socket.outputBytes;
    this.#report(requestBytes + client.outputBytes + (this.#move?.bufferedBytes ?? 0));
    // The member's confirmation follows the withheld output, so that must be read on.
    const readsOn = client.isWithheld && client.unsentBytes === 0 && !memory.isExceeded;
    const replyBytes = readsOn ? 0 : client.outputBytes;
    const stateBytes = this.#move?.target.socket.unsentBytes ?? 0;
    const bytesMax = memory.waitingBytesMax;
    client.pause(requestBytes > bytesMax);
    socket.pause(replyBytes > bytesMax || stateBytes > bytesMax);
    // A socket may accept all of this turn's output, in which case no drain event follows.
    const isFlushed = (one: ProxySocket) => one.bytes.position > 0 && !one.isWithheld;
    if (client.pauseReading && isFlushed(socket)) ready.wantsTurn = true;
    if (socket.pauseReading && isFlushed(client)) ready.wantsTurn = true;
  }

  #report(bytes: number): void {
    this.#context.memory.bufferedBytes += bytes - this.bufferedBytes;
    this.bufferedBytes = bytes;
  }

  /** Disconnects the client to free its buffers. */
  evict(): void {
    const why = 'the proxy lacks the memory for what waits on them. Raise --memory-limit';
    this.#context.counts.disconnections++;
    this.#context.tally(`Closed #: ${why}, or let the clients read their replies sooner`);
    this.#close();
    this.#client.abort();
    this.link.socket.abort();
  }

  abandon(): void {
    if (this.isClosed) return;
    this.#context.counts.disconnections++;
    this.#context.tally('Closed #: their server has other data than the ensemble');
    this.#close();
  }

  #sendControls(): void {
    if (this.#move?.holdsRequests !== true) this.#forwardHeld(this.#requests.bytesToBoundary);
    if (!this.#requests.isAtBoundary) return;
    for (const [kind, number] of this.#controls) this.link.socket.control(kind, number);
    this.#controls = [];
    if (this.#move?.step === 'ready') this.#move.beginExport();
  }

  #forwardHeld(bytesMax: number): void {
    const held = this.#held;
    if (held === null || bytesMax === 0) return;
    const bytes = Math.min(bytesMax, held.position);
    this.#requests.push(held.buffer, 0, bytes);
    held.buffer.copyWithin(0, bytes, held.position);
    held.reset(held.position - bytes);
    if (held.position === 0) this.#held = null;
  }

  #end(reason: string): void {
    if (!this.isClosed)
      this.#context.log('warn', `Closing connection ${this.#client.id}: ${reason}`);
    this.#close();
  }

  #close(): void {
    this.isClosed = true;
    this.#report(0);
    this.#held = null;
    this.#move?.cancel();
    this.#move = null;
    this.link.close();
    this.#client.close();
  }
}
