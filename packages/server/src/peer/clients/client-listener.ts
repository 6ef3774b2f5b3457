/**
 * ClientListener: where clients come in. The plain port may move while the server runs, when a
 * reconfiguration gives our line another client address (ZooKeeper's
 * `ServerCnxnFactory.reconfigure`). Connections stay. A new port that cannot be opened is tried
 * again: the server is of use without it, and whoever moved it may make room.
 */

import { formatHostPort, isSamePlace } from '@zabra/protocol';
import type { ClientAddress } from '../../zab/ensemble-config.ts';
import type { ServerContext } from '../context/server-context.ts';

const RETRY_MS = 1000;

export class ClientListener {
  readonly #server: ServerContext;
  #address: ClientAddress;
  #hasMoved = false;
  /** -1 while no retry is due. */
  #retryAtMs = -1;

  constructor(server: ServerContext) {
    this.#server = server;
    this.#address = server.config.clientAddress;
  }

  get address(): ClientAddress {
    return this.#address;
  }

  open(): void {
    this.#listen(true);
    const secure = this.#server.config.secureClientAddress;
    if (secure === null) return;
    const { host, port } = secure;
    this.#server.ready.listens.push({ kind: 'secureClient', host, port, open: true });
  }

  move(to: ClientAddress): void {
    if (isSamePlace(to, this.#address)) return;
    this.#server.log('info', 'NIOServerCnxnFactory', `binding to port /${formatHostPort(to)}`);
    // The old one first: the new one may be the same port of another address.
    this.#listen(false);
    this.#address = to;
    this.#hasMoved = true;
    this.#retryAtMs = -1;
    this.#listen(true);
  }

  /** The port for TLS stands: its keys are read at the start. */
  tellOfSecure(wanted: ClientAddress): void {
    const { secureClientAddress: present } = this.#server.config;
    if (present !== null && isSamePlace(wanted, present)) return;
    const message = `Port ${formatHostPort(wanted)} for clients by TLS is opened at the next start`;
    this.#server.log('warn', 'NIOServerCnxnFactory', message);
  }

  /** False when the server cannot do without: it never had the port. */
  onListenFailed(message: string): boolean {
    if (!this.#hasMoved) return false;
    this.#server.log('error', 'NIOServerCnxnFactory', message);
    this.#retryAtMs = this.#server.nowMs() + RETRY_MS;
    return true;
  }

  tick(): void {
    if (this.#retryAtMs < 0 || this.#server.nowMs() < this.#retryAtMs) return;
    this.#retryAtMs = -1;
    this.#listen(true);
  }

  #listen(open: boolean): void {
    const { host, port } = this.#address;
    if (port >= 0) this.#server.ready.listens.push({ kind: 'client', host, port, open });
  }
}
