/**
 * SocketGate refuses new connections when few file descriptors are left, so that the server can
 * still open files. A server that cannot open a snapshot or the next log file must exit, whereas a
 * refused client can try another server.
 *
 * SocketGate estimates how many descriptors are in use from the descriptor number of each new
 * socket. POSIX assigns the lowest free number, so a socket with number N means that all lower
 * numbers are taken. If N is close to the process's limit, SocketGate closes the socket.
 */

import type net from 'node:net';
import type { LogSink } from '../logging/log-lines.ts';
import { descriptorOf } from './node-internals.ts';

/** Reserved for the log, watermark, snapshots, epochs, config, certificates, directories, DNS. */
const FOR_FILES = 32;
/** Reserved for members and probes, which are few and are admitted when clients are refused. */
const FOR_MEMBERS = 16;
/** Caps the reserve, so that clients can use most descriptors even with a low limit. */
const RESERVED_PART_MAX = 1 / 3;
const LOG_INTERVAL_MS = 10_000;

export class SocketGate {
  readonly #countMax: number;
  readonly #log: LogSink;
  #refusedCount = 0;
  #warnedMs = Number.NEGATIVE_INFINITY;

  /** `countMax` is the descriptor limit; with -1 (unknown), no connection is refused. */
  constructor(countMax: number, log: LogSink) {
    this.#countMax = countMax;
    this.#log = log;
  }

  /** Returns whether the connection is admitted under this descriptor. If not, closes it. */
  admits(socket: net.Socket, whose: 'client' | 'member', fd = descriptorOf(socket)): boolean {
    const reservedCount = FOR_FILES + (whose === 'client' ? FOR_MEMBERS : 0);
    const from =
      this.#countMax - Math.min(reservedCount, Math.floor(this.#countMax * RESERVED_PART_MAX));
    if (this.#countMax < 0 || fd < from) return true;
    socket.destroy();
    this.#refusedCount++;
    this.#warn(from);
    return false;
  }

  /** Logs the first refusal and then only periodically, because refused clients retry. */
  #warn(from: number): void {
    const nowMs = performance.now();
    if (nowMs < this.#warnedMs + LOG_INTERVAL_MS) return;
    const refused = this.#refusedCount === 1 ? 'a connection' : `${this.#refusedCount} connections`;
    const message =
      `Refused ${refused}: ${from} of ${this.#countMax} open files are in use, and the ` +
      'rest are reserved for logs and snapshots. Raise the limit (ulimit -n, LimitNOFILE)';
    this.#log([{ level: 'warn', thread: 'main', source: 'NIOServerCnxnFactory', message }]);
    this.#warnedMs = nowMs;
    this.#refusedCount = 0;
  }
}
