/**
 * One attempt to move a connection to another member (`peer/api/proxy-frames.ts`). The client's
 * requests wait only from EXPORT on, when the next member has shown that it is ready. The events
 * that the old member sends after its CUT are set aside: the next member repeats them, and they
 * are needed only if the move is undone.
 */

import { JuteWriter, utf8Decode, writeConnectRequest, ZXID_MAX } from '@zabra/protocol';
import { Control, ProxyVersion } from '../peer/api/proxy-frames.ts';
import type { ControlFrame } from './frame-stream.ts';
import { type LinkListener, MemberLink } from './member-link.ts';
import type { ProxyContext } from './proxy-context.ts';

const LENGTH_BYTES = 4;
/** For the dial, a TLS handshake, and a round trip to the leader. */
const READY_MS_MAX = 1500;
/** Requests wait for at most this part of the session timeout, and this long. */
const HOLD_PART = 1 / 6;
const HOLD_MS_MAX = 2000;
/** A claim that succeeds after it was given up ends the connection, so it gets this part. */
const CLAIM_PART = 1 / 4;
const ASIDE_BYTES_MAX = 16 << 20;
const REASON_BYTES_MAX = 200;

export interface MoveOwner {
  readonly link: MemberLink;
  readonly timeoutMs: number;
  onMoved(link: MemberLink): void;
  /** `events` must reach the client. */
  onFailed(reason: string, events: Uint8Array): void;
}

export class Move implements LinkListener {
  readonly target: MemberLink;
  /** In `ready`, the move waits until the client's frame is complete. */
  step: 'dialing' | 'ready' | 'draining' | 'exporting' | 'claiming' = 'dialing';
  readonly #context: ProxyContext;
  readonly #owner: MoveOwner;
  readonly #number: number;
  readonly #aside = new JuteWriter(256);
  #challenge: Uint8Array = new Uint8Array(0);
  /** When the attempt began, and then when the requests began to wait. */
  #sinceMs: number;

  constructor(context: ProxyContext, owner: MoveOwner, member: number, number: number) {
    this.#context = context;
    this.#owner = owner;
    this.#number = number;
    this.#sinceMs = context.nowMs;
    this.target = new MemberLink(context.dial(member), member, this);
    const request = arrivingRequest();
    this.target.socket.write(request, 0, request.length);
  }

  get holdsRequests(): boolean {
    return this.step !== 'dialing' && this.step !== 'ready';
  }

  get holdsEvents(): boolean {
    return this.step === 'exporting' || this.step === 'claiming';
  }

  /** Call in the step `ready`, between two frames of the client. */
  beginExport(): void {
    this.step = 'draining';
    this.#sinceMs = this.#context.nowMs;
    this.#owner.link.socket.control(Control.EXPORT, this.#number, this.#challenge);
  }

  setAside(buffer: Uint8Array, start: number, end: number): void {
    this.#aside.raw(buffer, start, end);
  }

  /** From the old member. */
  onSourceControl({ kind, number, payload }: ControlFrame): void {
    if (number !== this.#number || !this.holdsRequests) return;
    if (kind === Control.REFUSED) this.#fail(reasonIn(payload));
    else if (kind === Control.CUT && this.step === 'draining') this.step = 'exporting';
    else if (this.step === 'exporting' && (kind === Control.STATE || kind === Control.END)) {
      this.target.socket.control(kind, number, payload);
      if (kind === Control.END) this.step = 'claiming';
    }
  }

  /** From the next member. */
  onControl({ kind, payload }: ControlFrame): void {
    if (kind === Control.REFUSED) this.#fail(reasonIn(payload));
    else if (kind === Control.READY && this.step === 'dialing') {
      this.#challenge = payload;
      this.step = 'ready';
    } else if (kind === Control.ARRIVED && this.step === 'claiming') {
      this.#countPause();
      this.#context.counts.moves++;
      this.#owner.onMoved(this.target);
    }
  }

  onData(): void {
    this.#fail('it does not support moves');
  }

  onLost(reason: string): void {
    this.#fail(reason);
  }

  tick(): void {
    const { timeoutMs } = this.#owner;
    const holdMs =
      this.step === 'claiming'
        ? timeoutMs * CLAIM_PART
        : Math.min(timeoutMs * HOLD_PART, HOLD_MS_MAX);
    const msMax = this.holdsRequests ? holdMs : READY_MS_MAX;
    const bytes = this.#aside.position + this.target.socket.outputBytes;
    if (this.#context.nowMs - this.#sinceMs >= msMax) this.#fail(`it timed out while ${this.step}`);
    else if (bytes > ASIDE_BYTES_MAX) this.#fail('too much data waits for it');
  }

  #fail(reason: string): void {
    this.target.close();
    this.target.socket.abort();
    if (this.holdsRequests) {
      this.#countPause();
      this.#context.counts.undoneMoves++;
      this.#owner.link.socket.control(Control.UNDO, this.#number);
    }
    this.#owner.onFailed(reason, this.#aside.toBytes());
  }

  #countPause(): void {
    const { counts, nowMs } = this.#context;
    counts.pauseMs += nowMs - this.#sinceMs;
    counts.pauseMsMax = Math.max(counts.pauseMsMax, nowMs - this.#sinceMs);
  }
}

/** A server that knows nothing of moves refuses a client that has seen such a zxid. */
export function arrivingRequest(): Uint8Array {
  const w = new JuteWriter(64);
  w.reserve(LENGTH_BYTES);
  const terms = {
    protocolVersion: ProxyVersion.ARRIVING,
    lastZxidSeen: ZXID_MAX - 1,
    timeoutMs: 0,
  };
  const password = new Uint8Array(0);
  writeConnectRequest(w, { ...terms, sessionHi: 0, sessionLo: 0, password, readOnly: false });
  w.patchInt(0, w.position - LENGTH_BYTES);
  return w.toBytes();
}

function reasonIn(payload: Uint8Array): string {
  return utf8Decode(payload, 0, Math.min(payload.length, REASON_BYTES_MAX));
}
