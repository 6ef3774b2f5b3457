/**
 * Stops reading from TLS clients for the rest of a loop iteration when memory runs short. Node
 * allocates over 100 KiB for a large read before the server sees the data, and a closed socket
 * frees its memory only after the iteration. Thousands of simultaneous writes could therefore
 * exhaust the memory before the server can react.
 *
 * `pause` does not stop a TLS socket from reading ahead, so the brake stops its handle.
 */

import type net from 'node:net';
import { LIGHT_BYTES, TLS_SENDERS } from '../../ops/base/tuning.ts';
import { setReading } from './node-internals.ts';

export class TlsInputBrake {
  readonly #isShort: () => boolean;
  /** In the order in which they are restarted: light clients first, recent senders last. */
  readonly #sockets = new Set<net.Socket>();
  /** The input of each socket in this iteration. One read can deliver many small TLS records. */
  readonly #bytesOf = new Map<net.Socket, number>();
  /** The sockets that have delivered large input in this iteration. */
  readonly #senders = new Set<net.Socket>();
  /** Earlier senders. They stay stopped until all other sockets have been read, so none starves. */
  readonly #served = new Set<net.Socket>();
  #isBraking = false;

  constructor(isShort: () => boolean) {
    this.#isShort = isShort;
  }

  add(socket: net.Socket): void {
    this.#sockets.add(socket);
    socket.once('close', () => this.#sockets.delete(socket));
    // `data` events would miss the input that a paused socket reads ahead.
    const push = socket.push.bind(socket);
    socket.push = (chunk: Buffer | null): boolean => {
      if (chunk !== null && this.#sockets.size > TLS_SENDERS) this.#onInput(socket, chunk.length);
      return push(chunk);
    };
  }

  #onInput(socket: net.Socket, length: number): void {
    if (this.#bytesOf.size + this.#served.size === 0) setImmediate(() => this.#endIteration());
    const bytes = (this.#bytesOf.get(socket) ?? 0) + length;
    this.#bytesOf.set(socket, bytes);
    if (bytes <= LIGHT_BYTES || this.#senders.has(socket)) return;
    this.#senders.add(socket);
    if (this.#sockets.delete(socket)) this.#sockets.add(socket);
    if (this.#senders.size % TLS_SENDERS !== 0 || !this.#isShort()) return;
    this.#isBraking = true;
    for (const one of this.#sockets) setReading(one, false);
  }

  #endIteration(): void {
    if (this.#isBraking) {
      for (const socket of this.#senders) this.#served.add(socket);
      for (const socket of this.#sockets) if (!this.#served.has(socket)) setReading(socket, true);
      setImmediate(() => this.#endIteration());
    } else {
      for (const socket of this.#served) setReading(socket, true);
      this.#served.clear();
    }
    this.#bytesOf.clear();
    this.#senders.clear();
    this.#isBraking = false;
  }
}
