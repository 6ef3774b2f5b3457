/**
 * QuorumListener: a member's quorum port, and who waits behind it. It is open while the member may
 * come to lead: while it looks for a leader, when it is told that it is the next one, and while it
 * leads. A learner may know who leads a moment before the leader does: it is let in and waits,
 * where a refusal would cost it a pause. Apache's members open theirs when they lead, and their
 * learners try again for half a second.
 */

import { type HostPort, isSamePlace, placeKey } from '@zabra/protocol';
import type { Leader } from '../../zab/leader/leader.ts';
import { isVoterOfAny } from '../../zab/quorum-verifier.ts';
import type { ServerContext } from '../context/server-context.ts';
import type { Membership } from './membership.ts';
import type { QuorumLink } from './peer-links.ts';

/** Links that wait; beyond it the oldest is closed. */
const WAITING_MAX = 64;
/** How long until a port that could not be opened is tried again. */
const RETRY_MS = 1000;
/**
 * How long one waits. Where its election went another way than ours its vote is wanted, and it
 * would keep to us for its whole initLimit.
 */
const WAIT_MS_MAX = 1000;

export class QuorumListener {
  readonly #server: ServerContext;
  readonly #membership: Membership;
  /** What is open; empty while nothing is. */
  #addresses: readonly HostPort[] = [];
  /** Since when each waits. */
  readonly #waiting = new Map<QuorumLink, number>();
  /** Learners can come in. */
  #isOpen = false;
  /** Why addresses could not be opened, since they were opened last. */
  readonly #failures = new Map<string, string>();
  #retryAtMs = 0;
  /** The failure that the log tells of already. */
  #told = '';

  constructor(server: ServerContext, membership: Membership) {
    this.#server = server;
    this.#membership = membership;
  }

  get isOpen(): boolean {
    return this.#isOpen;
  }

  /** Whether learners can come in is known, or nobody wants to know. */
  get isDecided(): boolean {
    return this.#isOpen || this.failure !== null || this.#addresses.length === 0;
  }

  /**
   * Why the port could not be opened, since it was opened last; null when it could. Of several
   * addresses one is enough, as in Apache: the others may be those of a network that is down.
   */
  get failure(): string | null {
    const { size } = this.#failures;
    if (size === 0 || size < this.#addresses.length) return null;
    return [...this.#failures.values()].join('; ');
  }

  /** Unless we have no vote: nobody elects us then. */
  open(): void {
    const { config } = this.#server;
    const membership = this.#membership;
    if (!isVoterOfAny(membership.verifiers, config.sid)) return;
    if (this.#addresses.length > 0 && this.failure === null) return;
    this.#failures.clear();
    const ports = new Map<string, HostPort>();
    // Where the others look for us: in both places while a proposed configuration moves us.
    for (const { host, port } of membership.quorumAddresses(config.sid)) {
      const address = { host: config.quorumListenOnAllIps ? '' : host, port };
      ports.set(placeKey(address), address);
    }
    this.#addresses = [...ports.values()];
    this.#isOpen = false;
    this.#listen(true);
  }

  /** Whoever waits is sent away. */
  close(): void {
    this.#listen(false);
    this.#addresses = [];
    this.#isOpen = false;
    this.#failures.clear();
    for (const link of this.#waiting.keys()) link.close('this server does not lead');
    this.#waiting.clear();
  }

  onListening(host: string, port: number): void {
    // An address that was given up meanwhile may still report.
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
      server.log('warn', 'QuorumPeer', `${reason}. Learners have other addresses`);
    if (failure === null || failure === this.#told) return;
    this.#told = failure;
    const consequence = 'Until learners can come in, this server stands back from the lead';
    server.log('error', 'QuorumPeer', `${failure}. ${consequence}`);
  }

  /** A link came in while nobody leads here. */
  onLinkOpen(link: QuorumLink): void {
    if (this.#addresses.length === 0) {
      link.close('this server does not lead');
      return;
    }
    for (const oldest of this.#waiting.keys()) {
      if (this.#waiting.size < WAITING_MAX) break;
      this.#waiting.delete(oldest);
      oldest.close('too many learners wait');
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
      link.close('this server does not come to lead');
    }
  }

  /** We lead: who waited is a learner now. */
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
