/**
 * Keeps a voter's election connections usable while there is a leader (ADR 56). They would
 * otherwise be idle, so a firewall could forget them, and nobody would notice before the leader is
 * lost. The mesh replaces a connection on which a question stays unanswered. Observers send no
 * probes, because the voters may not know them as members, and would then not answer.
 *
 * A member that answers no questions, such as an Apache server, is only dialed if its connection
 * has closed. TCP keepalive probes that connection.
 */

import { SID_NONE } from '@zabra/protocol';
import { PreVoteKind, type PreVoteMessage } from '../pre-vote-message.ts';
import { isVoterOfAny, type QuorumVerifier } from '../quorum-verifier.ts';

const INTERVAL_MS = 2000;
/**
 * A question about no epoch. It differs from that of `QuorumProbe`, which must not count its
 * answer.
 */
const PROBE = { kind: PreVoteKind.QUESTION, leaderSid: SID_NONE, epoch: -2, serial: 0 };

export interface Prober {
  readonly sid: number;
  readonly verifiers: readonly QuorumVerifier[];
  readonly memberSids: readonly number[];
  nowMs(): number;
  /** Sends the message if that member supports pre-votes and is connected. Dials if it is not. */
  sendPreVote(toSid: number, message: PreVoteMessage): void;
  isConnected(sid: number): boolean;
  /** Dials that member until it is connected. */
  connect(sid: number): void;
}

export class LinkProbes {
  readonly #host: Prober;
  /** Null before the first role. Its election has just used the connections. */
  #dueMs: number | null = null;

  constructor(host: Prober) {
    this.#host = host;
  }

  /** Call once per turn while the member leads or follows. */
  tick(): void {
    const host = this.#host;
    this.#dueMs ??= host.nowMs() + INTERVAL_MS;
    if (host.nowMs() < this.#dueMs) return;
    this.#dueMs = host.nowMs() + INTERVAL_MS;
    if (!isVoterOfAny(host.verifiers, host.sid)) return;
    for (const sid of host.memberSids) {
      if (host.isConnected(sid)) host.sendPreVote(sid, PROBE);
      else if (isVoterOfAny(host.verifiers, sid)) host.connect(sid);
    }
  }
}
