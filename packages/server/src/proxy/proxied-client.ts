/** A client's connection from its first byte until a member has answered. See also `Tunnel`. */

import { copyBytes, JuteWriter } from '@zabra/protocol';
import { type Greeted, Greeting, handshakeBytesIn } from './greeting.ts';
import type { ProxyContext } from './proxy-context.ts';
import type { ProxySocket, SocketOwner } from './proxy-socket.ts';
import { Tunnel, WAITING_BYTES_MAX } from './tunnel.ts';

/** As on a member. */
const SILENT_MS_MAX = 10_000;

export class ProxiedClient implements SocketOwner {
  readonly socket: ProxySocket;
  tunnel: Tunnel | null = null;
  readonly #context: ProxyContext;
  readonly #home: number;
  readonly #sinceMs: number;
  /** The input that no member has got yet. */
  #input = new JuteWriter(64);
  #greeting: Greeting | null = null;
  #isClosed = false;

  constructor(context: ProxyContext, home: number) {
    this.socket = context.newSocket('client');
    this.socket.owner = this;
    this.#context = context;
    this.#home = home;
    this.#sinceMs = context.nowMs;
  }

  onBytes(buffer: Uint8Array, start: number, end: number): void {
    const input = this.#input;
    input.raw(buffer, start, end);
    this.socket.pause(input.position > WAITING_BYTES_MAX);
    const bytes = this.#greeting === null ? handshakeBytesIn(input) : 0;
    if (bytes === 0) return;
    const isHandshake = bytes > 0;
    const request = copyBytes(input.buffer, 0, isHandshake ? bytes : input.position);
    this.#input = new JuteWriter(64);
    this.#input.raw(input.buffer, request.length, input.position);
    // The sender of a four-letter word may close its side, and still wait for the reply.
    this.socket.isAnswering = !isHandshake;
    const onOver = (greeted: Greeted | null): void => this.#onGreeted(greeted);
    this.#greeting = new Greeting(this.#context, this.#home, { request, isHandshake }, onOver);
  }

  #onGreeted(greeted: Greeted | null): void {
    this.#greeting = null;
    if (greeted === null) {
      this.#context.counts.disconnections++;
      this.onClosed();
      return;
    }
    this.tunnel = new Tunnel(this.#context, this.socket, this.#home, greeted);
    this.tunnel.onBytes(this.#input.buffer, 0, this.#input.position);
    this.#input = new JuteWriter(0);
  }

  onClosed(): void {
    this.#isClosed = true;
    this.#greeting?.cancel();
    this.socket.close();
  }

  /** See `Tunnel.tick`. */
  tick(): boolean {
    if (this.tunnel !== null) return this.tunnel.tick();
    if (this.#isClosed) return false;
    if (this.#greeting !== null) this.#greeting.tick();
    else if (this.#context.nowMs - this.#sinceMs > SILENT_MS_MAX) this.onClosed();
    return true;
  }
}
