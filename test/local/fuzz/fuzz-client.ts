/**
 * FuzzClient: simulates the network and client side of a fixture's connection. It delivers bytes
 * while the server reads, plus at most one socket read in the turn in which the server pauses, and
 * splits the output into frames. The client may stop reading.
 */

import type { ClientConnection } from '#server/peer/clients/client-connection.js';
import type { Fixture } from './fixture.ts';
import type { Delivery } from './cells.ts';
import type { Conversation } from './conversation.ts';
import { observe } from './observe.ts';

/** The maximum size of one socket read. */
export const READ_BYTES_MAX = 64 * 1024;

/** A message being sent. `delivery` is set when the server receives its first byte. */
export interface Message {
  readonly what: string;
  delivery: Delivery | null;
}

export interface FrameEnd {
  onFrame(frame: Uint8Array): void;
  onClosed(isByServer: boolean): void;
}

export class FuzzClient {
  readonly connection: ClientConnection;
  /** Receives the incoming frames; if null, they are dropped. */
  end: FrameEnd | null = null;
  /** If set, it receives all bytes, which are then not split into frames. */
  onBytes: ((bytes: Uint8Array) => void) | null = null;
  /** Set if this client's replies are validated. */
  conversation: Conversation | null = null;
  /** How the server closed the connection, if it did. */
  closed: '' | 'gently' | 'cut' = '';
  /** The state that this client was created for, if the connection does not show it. */
  label = '';
  readonly #fixture: Fixture;
  #isGone = false;
  /** The last turn in which the server read, and the bytes delivered after it paused reading. */
  #readTurn = -1;
  #lateBytes = 0;
  #unread: { readonly bytes: Uint8Array; readonly message: Message | null }[] = [];
  #isReading = true;
  #heldBytes: Uint8Array[] = [];
  /** The start of an incomplete frame. */
  #partial = new Uint8Array(0);

  constructor(fixture: Fixture, connection: ClientConnection) {
    this.#fixture = fixture;
    this.connection = connection;
  }

  get isOver(): boolean {
    return this.closed !== '' || this.#isGone;
  }

  /** Sends bytes during an open turn. Those that the server does not read now are queued. */
  feed(bytes: Uint8Array, message: Message | null = null): void {
    if (this.isOver) return;
    for (let at = 0; at < bytes.length; at += READ_BYTES_MAX) {
      const part = bytes.subarray(at, at + READ_BYTES_MAX);
      if (this.#mayHandOver(part.length)) this.#handOver(part, message);
      else this.#unread.push({ bytes: part.slice(), message });
    }
  }

  /** Delivers the queued bytes; called at the start of a turn. */
  deliverUnread(): void {
    while (this.#unread.length > 0 && !this.isOver && !this.connection.pauseReading) {
      const next = this.#unread.shift();
      if (next !== undefined) this.#handOver(next.bytes, next.message);
    }
  }

  stopReading(): void {
    this.#isReading = false;
  }

  /** Resumes reading and drains all pending output, which the server sees in its next turn. */
  startReading(): void {
    if (this.#isReading) return;
    this.#isReading = true;
    this.connection.unsentBytes = 0;
    for (const bytes of this.#heldBytes.splice(0)) this.#receive(bytes);
  }

  hangUp(): void {
    if (this.isOver) return;
    this.#isGone = true;
    this.end?.onClosed(false);
    this.conversation?.onClosed(false);
    this.#fixture.onGone(this);
  }

  /** Called by the fixture after a turn. Returns true if the server closed the connection. */
  takeOutput(): boolean {
    const { connection } = this;
    if (this.isOver) return false;
    if (!connection.destroy) {
      if (connection.isWithheld) return false;
      const bytes = connection.bytes.toBytes();
      connection.bytes.reset();
      if (this.#isReading) this.#receive(bytes);
      else this.#heldBytes.push(bytes);
      connection.unsentBytes = this.#heldBytes.reduce((sum, { length }) => sum + length, 0);
      if (!connection.closeAfterFlush) return false;
    }
    this.closed = connection.destroy ? 'cut' : 'gently';
    this.#unread = [];
    this.#heldBytes = [];
    this.end?.onClosed(true);
    this.conversation?.onClosed(true);
    this.#fixture.onGone(this);
    return true;
  }

  #mayHandOver(length: number): boolean {
    if (this.#unread.length > 0) return false;
    if (!this.connection.pauseReading) return true;
    if (this.#readTurn !== this.#fixture.turnCount) return false;
    return this.#lateBytes + length <= READ_BYTES_MAX;
  }

  #handOver(bytes: Uint8Array, message: Message | null): void {
    const { connection } = this;
    if (message !== null && message.delivery === null) {
      const state = observe(this, this.#fixture.hasRole);
      message.delivery = { what: message.what, state, outcome: null };
    }
    const delivery = message?.delivery ?? null;
    if (connection.pauseReading) {
      this.#lateBytes += bytes.length;
    } else {
      this.#readTurn = this.#fixture.turnCount;
      this.#lateBytes = 0;
    }
    // A closing connection ignores further input.
    const isHeard = connection.state !== 'closing';
    if (isHeard || delivery !== null) {
      this.conversation?.onSent(isHeard ? bytes : new Uint8Array(0), delivery);
    }
    this.#fixture.peer.onClientBytes(connection.id, bytes, 0, bytes.length);
  }

  #receive(bytes: Uint8Array): void {
    this.onBytes?.(bytes);
    // The answer to a four-letter word has no frames.
    if (bytes.length === 0 || this.onBytes !== null || this.conversation?.isWord === true) return;
    let rest = bytes;
    if (this.#partial.length > 0) {
      rest = new Uint8Array(this.#partial.length + bytes.length);
      rest.set(this.#partial);
      rest.set(bytes, this.#partial.length);
    }
    const view = new DataView(rest.buffer, rest.byteOffset, rest.length);
    let at = 0;
    while (at + 4 <= rest.length) {
      const end = at + 4 + view.getInt32(at);
      if (end > rest.length) break;
      const frame = rest.subarray(at + 4, end);
      this.end?.onFrame(frame);
      this.conversation?.onFrame(frame);
      at = end;
    }
    this.#partial = rest.slice(at);
  }
}
