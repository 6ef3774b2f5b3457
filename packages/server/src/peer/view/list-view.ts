/**
 * ListView: a read-only view of connections, sessions, ephemerals and watches for four-letter
 * words.
 */

import type { AuthProviders } from '../../ops/identity/auth.ts';
import type { DigestLog } from '../../ops/base/digest-log.ts';
import type { DataTree } from '../../tree/data-tree.ts';
import type { SessionTable } from '../../tree/session-table.ts';
import type { WatchReport } from '../../tree/watch-report.ts';
import type { ClientConnection } from '../clients/client-connection.ts';
import type { Clients } from '../clients/clients.ts';
import type { SessionTracker } from '../clients/session-tracker.ts';
import type { ServerContext } from '../context/server-context.ts';
import { pathFilter } from './name-privacy.ts';

type Server = Pick<ServerContext, 'config' | 'nowMs' | 'state' | 'wallMs'>;

export class ListView {
  readonly #server: Server;
  readonly #clients: Clients;

  constructor(server: Server, clients: Clients) {
    this.#server = server;
    this.#clients = clients;
  }

  /** Omits a proxy's own connections, and those that only wait for the peer to close. */
  *connections(): IterableIterator<ClientConnection> {
    for (const connection of this.#clients.connections()) {
      if (!connection.isClosed && connection.state !== 'watching') yield connection;
    }
  }

  get connectionCount(): number {
    return [...this.connections()].length;
  }

  connection(id: number): ClientConnection | undefined {
    return this.#clients.connection(id);
  }

  get providers(): Pick<AuthProviders, 'loggable'> {
    return this.#server.state.database.providers;
  }

  get nowMs(): number {
    return this.#server.nowMs();
  }

  get wallMs(): number {
    return this.#server.wallMs();
  }

  /** Wall-clock ms as Java prints a date. */
  dateText(wallMs: number): string {
    return this.#server.config.dateText(wallMs);
  }

  /** The tracker of global sessions; null on a learner. */
  get sessionTracker(): SessionTracker | null {
    return this.#clients.order?.sessionTracker ?? null;
  }

  /** Null where there are no local sessions. */
  get localTracker(): SessionTracker | null {
    return this.#clients.locals.tracker;
  }

  get sessions(): SessionTable {
    return this.#server.state.database.sessions;
  }

  get digests(): DigestLog {
    return this.#server.state.database.digests;
  }

  get tree(): DataTree {
    return this.#server.state.database.tree;
  }

  /** For one report: whether it may show a path. */
  pathFilter(): (path: string) => boolean {
    return pathFilter(this.#server);
  }

  get dataWatchCount(): number {
    return this.#server.state.database.watches.dataWatchCount;
  }

  watchReport(): WatchReport {
    return this.#server.state.database.watches.report();
  }
}
