/**
 * Serves read-only clients while this server has no leader (`readonlymode.enabled`;
 * client-protocol.md 16; ZooKeeper's `ReadOnlyZooKeeperServer`). Read-only mode starts after a
 * grace period, and ends when the election ends. This mode does not change the last zxid, the
 * transaction log or the session table.
 *
 * During an election, the tree may contain uncommitted transactions. A read may therefore return
 * data that is later rolled back.
 */

import { assert } from '@zabra/protocol';
import type { ServerContext } from '../context/server-context.ts';
import type { Claim, ClaimAnswer } from './claim.ts';
import type { PendingRequest } from './client-connection.ts';
import type { Clients } from './clients.ts';
import type { WriteSequencer } from './write-sequencer.ts';

type Server = Pick<ServerContext, 'config' | 'log' | 'nowMs'>;

/** How long clients that connect as the mode ends may wait for the next role. */
const ROLE_WAIT_MS = 500;

export class ReadOnlyService {
  readonly #server: Server;
  readonly #clients: Clients;
  #isServing = false;
  /** When the mode starts; -1 outside an election or if the mode is disabled. */
  #openAtMs = -1;

  constructor(server: Server, clients: Clients) {
    this.#server = server;
    this.#clients = clients;
  }

  /** Called when an election starts. */
  onLooking(): void {
    const { readOnlyAfterMs } = this.#server.config;
    if (readOnlyAfterMs >= 0) this.#openAtMs = this.#server.nowMs() + readOnlyAfterMs;
  }

  /** Once a turn. */
  tick(): void {
    if (this.#openAtMs < 0 || this.#server.nowMs() < this.#openAtMs) return;
    // Only a new handshake can tell a client that it is read-only.
    if (this.#clients.service.isPaused) this.#clients.closeAll('read-only mode begins');
    this.#openAtMs = -1;
    this.#isServing = true;
    this.#clients.paused.serve(new ReadOnlySequencer(this.#clients));
    this.#server.log('info', 'ReadOnlyZooKeeperServer', 'Read-only server started');
  }

  /** The election has ended; read-only clients are closed and reconnect to the next role. */
  end(): void {
    this.#openAtMs = -1;
    if (!this.#isServing) return;
    this.#isServing = false;
    this.#clients.closeAll('read-only mode has ended');
    this.#clients.awaitRole(this.#server.nowMs() + ROLE_WAIT_MS);
  }
}

/** No write is ordered. Sessions are local or unknown. */
class ReadOnlySequencer implements WriteSequencer {
  readonly isReadOnly = true;
  readonly isAlone = false;
  readonly sessionTracker = null;
  readonly keepsBodies = false;
  readonly movesSessions = false;
  readonly reportedZxid = 0;
  readonly epoch = 0;
  readonly nextZxid = 0;
  readonly confirmedMs: number = Number.POSITIVE_INFINITY;
  readonly #clients: Clients;

  constructor(clients: Clients) {
    this.#clients = clients;
  }

  /** Only reached by the closeSession of a session that was local until just now. */
  submit(pending: PendingRequest): void {
    pending.connection.close('not_serving');
  }

  endSession(): void {
    // Only a quorum can end a global session. The command reports that it is still open.
  }

  upgrade(): void {
    // No write that could need an upgrade gets this far.
  }

  sync(): void {
    // It is refused like a write.
  }

  /**
   * Handles a session that is neither local nor in the possibly stale session table. With local
   * sessions enabled, it is taken to be a local session of another server or an earlier process.
   * Otherwise it is accepted, as in ZooKeeper, since it cannot change anything here.
   */
  claim({ kind }: Claim, answer: ClaimAnswer): void {
    assert(kind === 'reconnected', 'No client is kept or moved in read-only mode');
    answer(!this.#clients.locals.isEnabled);
  }

  mayOffer(): boolean {
    return false;
  }

  catchUp(): void {
    // There is no leader.
  }

  touch(): boolean {
    return true;
  }
}
