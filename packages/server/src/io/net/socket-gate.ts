/**
 * SocketGate: turns connections away before they take the descriptors that files need. Without one
 * for a snapshot or the next log file a server has to end, and a client finds another server.
 *
 * The system gives each new descriptor the lowest free number (POSIX, `open`), so the number of a
 * socket tells how many are taken at least, whoever has them, and what sockets may not have stays
 * free for files.
 */

import type net from 'node:net';
import type { LogSink } from '../logging/log-lines.ts';

/** Log, watermark, snapshots, epochs, configuration and certificates, directories, name lookups. */
const FOR_FILES = 32;
/** Other members and probes are few, and let in when clients are not. */
const FOR_MEMBERS = 16;
/** Where there are few descriptors at all, most of them are for clients. */
const KEPT_PART_MAX = 1 / 3;
const TELL_INTERVAL_MS = 10_000;

export class SocketGate {
  readonly #countMax: number;
  readonly #log: LogSink;
  #refusedCount = 0;
  #toldMs = Number.NEGATIVE_INFINITY;

  /** How many descriptors the process may have; -1: unknown, and nobody is turned away. */
  constructor(countMax: number, log: LogSink) {
    this.#countMax = countMax;
    this.#log = log;
  }

  /** False: the socket was closed. */
  admits(socket: net.Socket, whose: 'client' | 'member'): boolean {
    const kept = FOR_FILES + (whose === 'client' ? FOR_MEMBERS : 0);
    const from = this.#countMax - Math.min(kept, Math.floor(this.#countMax * KEPT_PART_MAX));
    if (this.#countMax < 0 || numberOf(socket) < from) return true;
    socket.destroy();
    this.#refusedCount++;
    this.#tell(from);
    return false;
  }

  /** At once, and then now and then: those who are turned away come back. */
  #tell(from: number): void {
    const nowMs = performance.now();
    if (nowMs < this.#toldMs + TELL_INTERVAL_MS) return;
    const refused = this.#refusedCount === 1 ? 'a connection' : `${this.#refusedCount} connections`;
    const message =
      `Refused ${refused}: ${from} of ${this.#countMax} open files are in use and the rest is ` +
      'kept for data. Raise the limit (ulimit -n, LimitNOFILE)';
    this.#log([{ level: 'warn', thread: 'main', source: 'NIOServerCnxnFactory', message }]);
    this.#toldMs = nowMs;
    this.#refusedCount = 0;
  }
}

/** -1 where this Node does not say. */
function numberOf(socket: net.Socket): number {
  const { _handle: handle } = socket as unknown as { _handle: { fd?: number } | null };
  return handle?.fd ?? -1;
}
