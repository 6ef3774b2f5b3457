/** A client's connection from its first byte until a member has answered. See also `Tunnel`. */

import { copyBytes, JuteWriter, utf8Decode, utf8Encode } from '@zabra/protocol';
import {
  PROXY_ANSWER,
  PROXY_NEEDS_TLS,
  PROXY_QUESTION,
  ProxyVersion,
} from '../peer/api/proxy-frames.ts';
import { intAt } from './frame-stream.ts';
import { type Greeted, Greeting, handshakeBytesIn } from './greeting.ts';
import type { ProxyContext } from './proxy-context.ts';
import type { ProxyParts } from './proxy-parts.ts';
import type { ProxySocket, SocketOwner } from './proxy-socket.ts';
import type { Route } from './route.ts';
import { Tunnel } from './tunnel.ts';

/** As on a member. */
const SILENT_MS_MAX = 10_000;
/** A client is not read while more than this waits for the end of its handshake. */
const EARLY_BYTES_MAX = 2048;
const LENGTH_BYTES = 4;

export class ProxiedClient implements SocketOwner {
  readonly socket: ProxySocket;
  tunnel: Tunnel | null = null;
  readonly #context: ProxyContext;
  readonly #parts: ProxyParts;
  readonly #sinceMs: number;
  /** The input that no member has got yet. */
  #input = new JuteWriter(64);
  #greeting: Greeting | null = null;
  #isClosed = false;

  constructor(parts: ProxyParts) {
    const { context } = parts;
    this.socket = context.newSocket('client');
    this.socket.owner = this;
    this.#context = context;
    this.#parts = parts;
    this.#sinceMs = context.nowMs;
  }

  onBytes(buffer: Uint8Array, start: number, end: number): void {
    const input = this.#input;
    input.raw(buffer, start, end);
    this.socket.pause(input.position > EARLY_BYTES_MAX);
    const bytes = this.#greeting === null ? handshakeBytesIn(input) : 0;
    if (bytes === 0) return;
    const isHandshake = bytes > 0;
    const request = copyBytes(input.buffer, 0, isHandshake ? bytes : input.position);
    this.#input = new JuteWriter(64);
    this.#input.raw(input.buffer, request.length, input.position);
    // The sender of a four-letter word may close its side, and still wait for the reply.
    this.socket.isAnswering = !isHandshake;
    if (isHandshake) this.#onHandshake(request);
    else this.#onWord(request);
  }

  #onHandshake(request: Uint8Array): void {
    // A proxy must not take another one, or itself, for a member.
    if (intAt(request, LENGTH_BYTES) === ProxyVersion.WATCHING) this.onClosed();
    else this.#greet(this.#parts.chooser.forConnection(), request, true);
  }

  #onWord(request: Uint8Array): void {
    const { chooser, directory } = this.#parts;
    if (utf8Decode(request, 0, request.length) !== PROXY_QUESTION) {
      this.#greet(chooser.forWord(intAt(request, 0)), request, false);
      return;
    }
    const routes = directory.routes.filter((route) => directory.trusts(route));
    const linked = routes.filter(({ state }) => state !== 'down');
    const names = (linked.length > 0 ? linked : routes).map(({ name }) => name);
    const tls = this.#context.isSecure ? `${PROXY_NEEDS_TLS}\n` : '';
    const answer = utf8Encode(`${PROXY_ANSWER}${names.join(',')}\n${tls}`);
    this.socket.write(answer, 0, answer.length);
    this.onClosed();
  }

  #greet(routes: Route[], request: Uint8Array, isHandshake: boolean): void {
    const onOver = (greeted: Greeted | null): void => this.#onGreeted(greeted);
    if (routes.length > 0) {
      this.#greeting = new Greeting(this.#context, routes, { request, isHandshake }, onOver);
      return;
    }
    this.#context.isCutOff = true;
    onOver(null);
  }

  #onGreeted(greeted: Greeted | null): void {
    this.#greeting = null;
    if (greeted === null) {
      // Members do not answer an unknown word.
      if (!this.socket.isAnswering) {
        this.#context.counts.disconnections++;
        this.#context.tally('Closed #: no member has answered');
      }
      this.onClosed();
      return;
    }
    this.tunnel = new Tunnel(this.#parts, this.socket, greeted);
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
