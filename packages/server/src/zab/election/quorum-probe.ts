/**
 * Lets a voter stand for election only once a quorum has answered it (ADR 45). A voter that reaches
 * too few members, such as a leader that has just been cut off, often has the best vote. That vote
 * could spread through any member that still hears it, and the others would then wait for a leader
 * that they cannot join.
 */

import { SID_NONE } from '@zabra/protocol';
import { PreVoteKind, type PreVoteMessage } from '../pre-vote-message.ts';
import { hasQuorumOfAll } from '../quorum-verifier.ts';
import type { PreVoteHost } from './pre-vote.ts';

/** A question about no epoch. It only asks for a sign that the receiver hears us. */
const QUESTION = { kind: PreVoteKind.QUESTION, leaderSid: SID_NONE, epoch: -1 };

interface QuorumProbeHost extends Pick<PreVoteHost, 'sendPreVote' | 'verifiers'> {
  /** Whether that member is known to answer questions. Any other is assumed to be within reach. */
  answersPreVotes(sid: number): boolean;
}

export class QuorumProbe {
  readonly #host: QuorumProbeHost;
  /** The voters whose answer is missing. */
  readonly #silent = new Set<number>();
  #serial = 0;

  constructor(host: QuorumProbeHost) {
    this.#host = host;
  }

  get hasQuorum(): boolean {
    return hasQuorumOfAll(this.#host.verifiers, (sid) => !this.#silent.has(sid));
  }

  /** Called when a role ends, so that the answers arrive while the disk settles. */
  askAll(): void {
    this.#serial = (this.#serial + 1) | 0;
    this.#silent.clear();
    for (const sid of this.#host.verifiers.flatMap(({ voters }) => voters)) this.#silent.add(sid);
    for (const sid of this.#silent) this.askAgain(sid);
  }

  /** Called on any sign of that member, because the question may have been lost. */
  askAgain(sid: number): void {
    if (!this.#silent.has(sid)) return;
    if (!this.#host.answersPreVotes(sid)) this.#silent.delete(sid);
    else this.#host.sendPreVote(sid, { ...QUESTION, serial: this.#serial });
  }

  onMessage(sid: number, { kind, epoch, serial }: PreVoteMessage): void {
    const isAnswer = kind !== PreVoteKind.QUESTION && epoch === QUESTION.epoch;
    if (isAnswer && serial === this.#serial) this.#silent.delete(sid);
  }
}
