/**
 * Limits how often this server repeats the same reply to an election notification from a non-voter.
 * Every such notification normally gets a reply, and the reply is itself a notification. Two
 * servers with different configurations may each regard the other server as a non-voter. Without
 * the limit, they would reply to each other in an endless loop.
 */

import { sameLookingVote, type Vote } from '../vote.ts';

/** Half of the shortest time between two polls. */
const REPEAT_MS = 100;
/** How many senders are remembered. Above this, the oldest is forgotten. */
const SENDERS_MAX = 64;

interface SentReply {
  readonly question: Vote;
  readonly answer: Vote;
  readonly atMs: number;
}

export class ReplyLimiter {
  readonly #sent = new Map<number, SentReply>();

  /** Whether to reply. If so, the reply is recorded as sent. */
  shouldReply(sid: number, question: Vote, answer: Vote, nowMs: number): boolean {
    const sent = this.#sent.get(sid);
    if (
      sent !== undefined &&
      nowMs - sent.atMs < REPEAT_MS &&
      sameLookingVote(sent.question, question) &&
      sent.answer.state === answer.state &&
      sameLookingVote(sent.answer, answer)
    ) {
      return false;
    }
    for (const first of this.#sent.keys()) {
      if (this.#sent.size < SENDERS_MAX) break;
      this.#sent.delete(first);
    }
    this.#sent.set(sid, { question: voteOnly(question), answer, atMs: nowMs });
    return true;
  }
}

/** Copies only the vote, because a notification also holds a whole configuration. */
function voteOnly({ state, leader, zxid, electionEpoch, peerEpoch }: Vote): Vote {
  return { state, leader, zxid, electionEpoch, peerEpoch };
}
