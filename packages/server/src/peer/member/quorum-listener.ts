/**
 * Opens this server's quorum port. The port is open during elections, while the server prepares to
 * take over leadership, and while it leads. Apache servers open the port only once they lead.
 *
 * A learner may know the election result just before the elected server does. The learner then
 * connects before this server has become the leader. Refusing that connection would delay the
 * failover, so this server keeps the learner waiting.
 */

import { type HostPort, isSamePlace, placeKey } from '@zabra/protocol';
import type { Leader } from '../../zab/leader/leader.ts';
import { isVoterOfAny } from '../../zab/quorum-verifier.ts';
import type { ServerContext } from '../context/server-context.ts';
import type { Membership } from './membership.ts';
import type { QuorumLink } from './peer-links.ts';

type Server = Pick<ServerContext, 'config' | 'log' | 'nowMs' | 'ready'>;

/** The limit on waiting links. Above it, the oldest is closed. */
const WAITING_MAX = 64;
/** How long until a port that could not be opened is tried again. */
const RETRY_MS = 1000;
/**
 * How long a link may wait. If this server is not elected, the learner's vote is needed elsewhere,
 * and it would otherwise wait here for its whole initLimit.
 */
const WAIT_MS_MAX = 1000;

export class QuorumListener {
  readonly #server: Server;
  readonly #membership: Membership;
  /** The addresses of the port; empty while it is closed. */
  #addresses: readonly HostPort[] = [];
  /** When each link started waiting. */
  readonly #waiting = new Map<QuorumLink, number>();
  /** Whether learners can connect. */
  #isOpen = false;
  /** The error for each address that failed in the last attempt to open the port. */
  readonly #failures = new Map<string, string>();
  #retryAtMs = 0;
  /** The failure that was logged last. */
  #told = '';

  constructor(server: Server, membership: Membership) {
    this.#server = server;
    this.#membership = membership;
  }

  get isOpen(): boolean {
    return this.#isOpen;
  }

  /** The port has opened or failed to open, or is not needed. */
  get isDecided(): boolean {
    return this.#isOpen || this.failure !== null || this.#addresses.length === 0;
  }

  /**
   * Why the last attempt to open the port failed, or null. One address out of several is enough, as
   * in Apache, since the others may be on a network that is down.
   */
  get failure(): string | null {
    const { size } = this.#failures;
    if (size === 0 || size < this.#addresses.length) return null;
    return [...this.#failures.values()].join('; ');
  }

  /** Opens the port, unless this server is not a voter and cannot be elected. */
  open(): void {
    const { config } = this.#server;
    const membership = this.#membership;
    if (!isVoterOfAny(membership.verifiers, config.sid)) return;
    if (this.#addresses.length > 0 && this.failure === null) return;
    this.#failures.clear();
    const ports = new Map<string, HostPort>();
    // Listen on both the old and the new address while a proposed configuration moves us.
    for (const { host, port } of membership.quorumAddresses(config.sid)) {
      const address = { host: config.quorumListenOnAllIps ? '' : host, port };
      ports.set(placeKey(address), address);
    }
    this.#addresses = [...ports.values()];
    this.#isOpen = false;
    this.#listen(true);
  }

  /** Closes the port and the waiting links. */
  close(): void {
    this.#listen(false);
    this.#addresses = [];
    this.#isOpen = false;
    this.#failures.clear();
    for (const link of this.#waiting.keys()) link.close('this server is not the leader');
    this.#waiting.clear();
  }

  onListening(host: string, port: number): void {
    // A result may still arrive for an address that is no longer used.
    if (!this.#addresses.some((address) => isSamePlace(address, { host, port }))) return;
    this.#isOpen = true;
    this.#told = '';
  }

  onListenFailed(host: string, port: number, reason: string): void {
    const server = this.#server;
    this.#failures.set(placeKey({ host, port }), reason);
    this.#retryAtMs = server.nowMs() + RETRY_MS;
    const { failure } = this;
    if (failure === null)
      server.log('warn', 'QuorumPeer', `${reason}. Learners can use the other addresses`);
    if (failure === null || failure === this.#told) return;
    this.#told = failure;
    const consequence = 'This server avoids becoming the leader until it can open its quorum port';
    server.log('error', 'QuorumPeer', `${failure}. ${consequence}`);
  }

  /** A link was accepted while this server is not the leader. */
  onLinkOpen(link: QuorumLink): void {
    if (this.#addresses.length === 0) {
      link.close('this server is not the leader');
      return;
    }
    for (const oldest of this.#waiting.keys()) {
      if (this.#waiting.size < WAITING_MAX) break;
      this.#waiting.delete(oldest);
      oldest.close('too many learners are waiting');
    }
    link.pause();
    this.#waiting.set(link, this.#server.nowMs());
  }

  onLinkClosed(link: QuorumLink): void {
    this.#waiting.delete(link);
  }

  tick(): void {
    const now = this.#server.nowMs();
    if (this.failure !== null && now >= this.#retryAtMs) this.open();
    const sinceMs = now - WAIT_MS_MAX;
    for (const [link, atMs] of this.#waiting) {
      if (atMs > sinceMs) return;
      this.#waiting.delete(link);
      link.close('this server did not become the leader');
    }
  }

  /** Passes the waiting links to the new leader role as learners. */
  admit(leader: Leader): void {
    const waiting = [...this.#waiting.keys()];
    this.#waiting.clear();
    for (const link of waiting) {
      leader.onLearnerConnected(link);
      link.resume();
    }
  }

  #listen(open: boolean): void {
    const { ready } = this.#server;
    for (const { host, port } of this.#addresses) {
      ready.listens.push({ kind: 'quorum', host, port, open });
    }
  }
}
