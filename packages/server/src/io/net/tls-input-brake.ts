/**
 * Stops reading from TLS clients for the rest of a loop iteration when memory runs short. Node
 * allocates over 100 KiB for a large read before the server sees the data, and a closed socket
 * frees its memory only after the iteration. Thousands of simultaneous writes could therefore
 * exhaust the memory before the server can react.
 *
 * `pause` does not stop a TLS socket from reading ahead, so the brake uses the socket's internal
 * handle. It does nothing if this version of Node has different internals.
 */

import type net from 'node:net';

const SMALL_BYTES_MAX = 4096;
/** Free memory is checked each time that this many sockets have delivered large input. */
export const SENDERS_MAX = 32;
const FREE_BYTES_MIN = 40 << 20;
/** The input of this many sockets always fits into memory. */
export const FEW_SOCKETS = 128;

interface Handle {
  /** False while Node itself has stopped reading. */
  readonly reading?: boolean;
  readStop?(): void;
  readStart?(): void;
}

export class TlsInputBrake {
  readonly #freeBytes: () => number;
  /** In the order in which they are restarted: light clients first, recent senders last. */
  readonly #sockets = new Set<net.Socket>();
  /** The input of each socket in this iteration. One read can deliver many small TLS records. */
  readonly #bytesOf = new Map<net.Socket, number>();
  /** The sockets that have delivered large input in this iteration. */
  readonly #senders = new Set<net.Socket>();
  /** Earlier senders. They stay stopped until all other sockets have been read, so none starves. */
  readonly #served = new Set<net.Socket>();
  #isBraking = false;

  constructor(freeBytes: () => number) {
    this.#freeBytes = freeBytes;
  }

  add(socket: net.Socket): void {
    this.#sockets.add(socket);
    socket.once('close', () => this.#sockets.delete(socket));
    // `data` events would miss the input that a paused socket reads ahead.
    const push = socket.push.bind(socket);
    socket.push = (chunk: Buffer | null): boolean => {
      if (chunk !== null && this.#sockets.size > FEW_SOCKETS) this.#onInput(socket, chunk.length);
      return push(chunk);
    };
  }

  #onInput(socket: net.Socket, length: number): void {
    if (this.#bytesOf.size + this.#served.size === 0) setImmediate(() => this.#endIteration());
    const bytes = (this.#bytesOf.get(socket) ?? 0) + length;
    this.#bytesOf.set(socket, bytes);
    if (bytes <= SMALL_BYTES_MAX || this.#senders.has(socket)) return;
    this.#senders.add(socket);
    if (this.#sockets.delete(socket)) this.#sockets.add(socket);
    if (this.#senders.size % SENDERS_MAX !== 0 || this.#freeBytes() > FREE_BYTES_MIN) return;
    this.#isBraking = true;
    for (const one of this.#sockets) handleOf(one)?.readStop?.();
  }

  #endIteration(): void {
    if (this.#isBraking) {
      for (const socket of this.#senders) this.#served.add(socket);
      for (const socket of this.#sockets) if (!this.#served.has(socket)) restart(socket);
      setImmediate(() => this.#endIteration());
    } else {
      for (const socket of this.#served) restart(socket);
      this.#served.clear();
    }
    this.#bytesOf.clear();
    this.#senders.clear();
    this.#isBraking = false;
  }
}

function restart(socket: net.Socket): void {
  const handle = handleOf(socket);
  if (handle?.reading === true) handle.readStart?.();
}

function handleOf(socket: net.Socket): Handle | null {
  const { _handle: handle } = socket as unknown as { _handle?: Handle | null };
  return typeof handle?.reading === 'boolean' ? handle : null;
}
