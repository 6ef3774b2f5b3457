/**
 * Joins one client's connection to a member, and keeps it open while its session moves to another
 * (ADR 58). The tunnel passes the client's frames unchanged. It never answers one, so every reply
 * comes from a member under its lease.
 */

import { JuteWriter, OpCode } from '@zabra/protocol';
import { Control } from '../peer/api/proxy-frames.ts';
import { type ControlFrame, FrameStream, intAt } from './frame-stream.ts';
import type { Greeted } from './greeting.ts';
import { type LinkListener, MemberLink } from './member-link.ts';
import { Move, type MoveOwner } from './move.ts';
import { MoveSchedule } from './move-schedule.ts';
import type { ProxyContext } from './proxy-context.ts';
import type { ProxySocket, SocketOwner } from './proxy-socket.ts';

/** One side is not read while this much waits for the other. */
export const WAITING_BYTES_MAX = 256 * 1024;
/** Withheld output cannot stop the reading, because the member's confirmation follows it. */
const WITHHELD_BYTES_MAX = 64 << 20;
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
  link: MemberLink;
  /** 0 if the member cannot move the connection. */
  readonly timeoutMs: number;
  isClosed = false;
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
  #lastNumber = 0;
  #probeNumber = 0;

  constructor(context: ProxyContext, client: ProxySocket, home: number, greeted: Greeted) {
    const { link, member, timeoutMs, response, rest } = greeted;
    this.#context = context;
    this.#client = client;
    this.timeoutMs = timeoutMs;
    this.#expectsClose = response.length === 0;
    this.link = new MemberLink(link, member, this, timeoutMs > 0);
    this.#schedule = new MoveSchedule(context, home);
    if (timeoutMs > 0) this.#schedule.onArrived(member);
    client.owner = this;
    client.write(response, 0, response.length);
    this.link.onBytes(rest, 0, rest.length);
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
  }

  onClosed(): void {
    // A client gives up on a silent member, and must not be sent back to it.
    if (this.#isWaiting && !this.#expectsClose) this.#context.suspects.add(this.link.member);
    // The client's last request may be closeSession. It goes to the member that has the session.
    if (this.#move?.step !== 'claiming') this.#forwardHeld(Number.POSITIVE_INFINITY);
    this.#close();
  }

  /** From the member. */
  onData(buffer: Uint8Array, start: number, end: number): void {
    this.#isWaiting = false;
    this.#context.suspects.delete(this.link.member);
    if (this.#move?.holdsEvents === true) this.#move.setAside(buffer, start, end);
    else this.#client.write(buffer, start, end);
  }

  onControl(frame: ControlFrame): void {
    if (frame.kind === Control.LEAVE) this.#schedule.onLeave();
    else if (frame.kind !== Control.PROBE) this.#move?.onSourceControl(frame);
    else if (frame.number === this.#probeNumber) this.#client.withhold(false);
  }

  /** The old member closes the connection when the next one has claimed the session. */
  onLost(): void {
    if (this.#move?.step === 'claiming') return;
    if (!this.#expectsClose) {
      this.#context.counts.disconnections++;
      this.#context.suspects.add(this.link.member);
    }
    this.#close();
  }

  onMoved(link: MemberLink): void {
    const context = this.#context;
    const names = `${context.nameOf(this.link.member)} to ${context.nameOf(link.member)}`;
    context.log('info', `Moved connection ${this.#client.id} from ${names}`);
    context.note(link.member, '');
    this.link.close();
    this.link = link;
    link.listener = this;
    this.#move = null;
    this.#schedule.onArrived(link.member);
    if (this.#client.isWithheld) this.#probe();
  }

  onFailed(reason: string, events: Uint8Array): void {
    const context = this.#context;
    const member = this.#move?.target.member ?? 0;
    this.#move = null;
    context.note(member, `Cannot move a connection to ${context.nameOf(member)}: ${reason}`);
    this.#client.write(events, 0, events.length);
    if (this.link.listener === null) this.onLost();
    else if (this.#schedule.onFailed()) this.#controls = [...this.#controls, [Control.STAY, 0]];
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
    const others = this.#controls.filter(([kind]) => kind !== Control.PROBE);
    this.#controls = [...others, [Control.PROBE, this.#probeNumber]];
  }

  get #wantsBoundary(): boolean {
    return this.#controls.length > 0 || this.#move?.step === 'ready';
  }

  /** Call at the end of a turn in which the tunnel had input or is busy. True if it still is. */
  tick(): boolean {
    if (this.isClosed) return false;
    const member = this.#move === null ? this.#schedule.dueMember(this.#hasSpoken) : -1;
    this.#hasSpoken = false;
    if (member >= 0) this.#move = new Move(this.#context, this, member, ++this.#lastNumber);
    this.#move?.tick();
    if (this.#wantsBoundary) this.#sendControls();
    if (!this.#wantsBoundary && this.#move?.holdsRequests !== true) {
      this.#forwardHeld(Number.POSITIVE_INFINITY);
    }
    const client = this.#client;
    const { socket } = this.link;
    if (client.isWithheld && client.outputBytes > WITHHELD_BYTES_MAX) {
      this.#end('too much output waits for the confirmation of its session');
    }
    if (this.isClosed) return false;
    client.pause((this.#held?.position ?? 0) + socket.outputBytes > WAITING_BYTES_MAX);
    socket.pause(client.outputBytes > WAITING_BYTES_MAX && !client.isWithheld);
    return this.isMoving || this.#wantsBoundary || client.pauseReading || socket.pauseReading;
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
    this.#move?.target.close();
    this.#move = null;
    this.link.close();
    this.#client.close();
  }
}
