/**
 * Limits how many TLS clients can deliver large input in one iteration of the event loop. Node
 * allocates over 100 KiB for each such socket before the server sees the data, and a closed socket
 * frees its memory only after the iteration. Thousands of simultaneous writes could therefore
 * exhaust the memory before the server can react.
 *
 * `pause` does not stop a TLS socket from reading ahead, so the brake uses the socket's internal
 * handle. It does nothing if this version of Node has different internals.
 */

import type net from 'node:net';

const SMALL_BYTES_MAX = 4096;
export const SENDERS_MAX = 32;
/** Braking visits every socket, so with thousands of sockets the limit is this fraction of them. */
const SENDERS_PART = 1 / 64;
/** The input of this many sockets always fits into memory. */
export const FEW_SOCKETS = 128;

interface Handle {
  /** False while Node itself has stopped reading. */
  readonly reading?: boolean;
  readStop?(): void;
  readStart?(): void;
}

export class TlsInputBrake {
  readonly #sockets = new Set<net.Socket>();
  /** The sockets that have delivered large input in this iteration. */
  readonly #senders = new Set<net.Socket>();
  /** Earlier senders. They stay stopped until all other sockets have been read, so none starves. */
  readonly #served = new Set<net.Socket>();
  #isBraking = false;

  add(socket: net.Socket): void {
    this.#sockets.add(socket);
    socket.once('close', () => this.#sockets.delete(socket));
    socket.on('data', ({ length }: Buffer) => {
      if (length > SMALL_BYTES_MAX && this.#sockets.size > FEW_SOCKETS) this.#onLarge(socket);
    });
  }

  #onLarge(socket: net.Socket): void {
    if (this.#senders.size + this.#served.size === 0) setImmediate(() => this.#endIteration());
    this.#senders.add(socket);
    const sendersMax = Math.max(SENDERS_MAX, this.#sockets.size * SENDERS_PART);
    if (this.#isBraking || this.#senders.size < sendersMax) return;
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
