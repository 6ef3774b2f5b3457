/**
 * ReadOnlyService: a member that has looked for a leader in vain for a while serves clients that
 * are content with reads, from the state that it has (`readonlymode.enabled`, client-protocol.md
 * 16; ZooKeeper's `ReadOnlyZooKeeperServer` and the grace period before it). It lasts as long as
 * the search and changes nothing: no zxid, no log, no session table (scenario S16).
 *
 * What it shows may be undone: like the vote, it is of all that stands in the log.
 */

import type { ServerContext } from '../context/server-context.ts';
import type { ClientConnection, PendingRequest } from './client-connection.ts';
import type { Clients } from './clients.ts';
import type { WriteSequencer } from './write-sequencer.ts';

/** How long clients that come just then may wait for the role that follows. */
const ROLE_WAIT_MS = 500;

export class ReadOnlyService {
  readonly #server: ServerContext;
  readonly #clients: Clients;
  #isServing = false;
  /** -1 while nobody is looked for, or nobody would be served. */
  #openAtMs = -1;

  constructor(server: ServerContext, clients: Clients) {
    this.#server = server;
    this.#clients = clients;
  }

  /** The search for a leader begins. */
  onLooking(): void {
    const { readOnlyAfterMs } = this.#server.config;
    if (readOnlyAfterMs >= 0) this.#openAtMs = this.#server.nowMs() + readOnlyAfterMs;
  }

  /** Once a turn. */
  tick(): void {
    if (this.#openAtMs < 0 || this.#server.nowMs() < this.#openAtMs) return;
    // Clients of a role that was handed over still wait for the next one.
    if (this.#clients.kept.isHeld) return;
    this.#openAtMs = -1;
    this.#isServing = true;
    this.#clients.requests.order = new ReadOnlySequencer(this.#clients);
    this.#server.log('info', 'ReadOnlyZooKeeperServer', 'Read-only server started');
  }

  /** The search is over: whoever was served comes back to the role that follows. */
  end(): void {
    this.#openAtMs = -1;
    if (!this.#isServing) return;
    this.#isServing = false;
    this.#clients.closeAll('read-only mode is over');
    this.#clients.awaitRole(this.#server.nowMs() + ROLE_WAIT_MS);
  }
}

/** No write is ordered. Sessions are local or unknown. */
class ReadOnlySequencer implements WriteSequencer {
  readonly isReadOnly = true;
  readonly isAlone = false;
  readonly sessionTracker = null;
  readonly keepsBodies = false;
  readonly #clients: Clients;

  constructor(clients: Clients) {
    this.#clients = clients;
  }

  /** Only a closeSession comes here, of a session that was local until just now. */
  submit(pending: PendingRequest): void {
    pending.connection.closeNow();
  }

  upgrade(): void {
    // No write is let through that might ask for it.
  }

  sync(pending: PendingRequest): void {
    pending.connection.closeNow();
  }

  /**
   * A session that is neither local nor in our table, which may be behind. With local sessions it
   * was one, of another server or of an earlier process; without them it is taken at its word, as
   * in the reference: it can do no harm here.
   */
  revalidate(connection: ClientConnection, hi: number, lo: number, timeoutMs: number): void {
    const { orderClient, locals } = this.#clients;
    orderClient.onRevalidated(connection, hi, lo, timeoutMs, !locals.isEnabled);
  }

  keep(): void {
    // Clients are kept for a leader only.
  }

  touch(): boolean {
    return true;
  }
}
