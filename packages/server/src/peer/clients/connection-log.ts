/**
 * Optionally logs each client connection and four-letter word in the format of ZooKeeper 3.4, so
 * that the server's output matches the Kubernetes ZooKeeper tutorial. The option is off by default,
 * because frequent health probes would fill the log. When it is off, four-letter words are logged
 * only at DEBUG level.
 */

import type { ServerContext } from '../context/server-context.ts';
import type { ClientConnection } from './client-connection.ts';

type Server = Pick<ServerContext, 'config' | 'ready'>;

const SOURCE = 'NIOServerCnxn';

export class ConnectionLog {
  readonly #server: Server;
  readonly #isOn: boolean;
  readonly #factoryThread: string;
  #closedCount = 0;

  constructor(server: Server) {
    const { connectionLog, clientAddress } = server.config;
    const { host: address, port } = clientAddress;
    this.#server = server;
    this.#isOn = connectionLog;
    // A wildcard address has no name of its own, and Java prints the address for it.
    this.#factoryThread = `NIOServerCxn.Factory:${address}/${address}:${port}`;
  }

  onOpen({ address }: ClientConnection): void {
    if (!this.#isOn) return;
    const message = `Accepted socket connection from ${address}`;
    this.#server.ready.log('info', this.#factoryThread, 'NIOServerCnxnFactory', message);
  }

  onWord(word: string, { address }: ClientConnection): void {
    const level = this.#isOn ? 'info' : 'debug';
    const message = `Processing ${word} command from ${address}`;
    this.#server.ready.log(level, this.#factoryThread, SOURCE, message);
  }

  onClosed({ address, session }: ClientConnection): void {
    if (!this.#isOn) return;
    const whose =
      session === null
        ? '(no session established for client)'
        : `which had sessionid ${session.name}`;
    const message = `Closed socket connection for client ${address} ${whose}`;
    this.#server.ready.log('info', `Thread-${this.#closedCount++}`, SOURCE, message);
  }
}
