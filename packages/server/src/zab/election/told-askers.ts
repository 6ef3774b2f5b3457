/**
 * Limits how often this server repeats the same reply to an election notification from a non-voter.
 * Every such notification normally gets a reply, and the reply is itself a notification. Two
 * servers with different configurations may each regard the other server as a non-voter. Without
 * the limit, they would reply to each other in an endless loop.
 */

import { sameLookingVote, type Vote } from '../vote.ts';

/** Half of the shortest time between two polls. */
const AGAIN_MS = 100;
/** How many senders are remembered. Above this, the oldest is forgotten. */
const ASKERS_MAX = 64;

interface Told {
  readonly question: Vote;
  readonly answer: Vote;
  readonly atMs: number;
}

export class ToldAskers {
  readonly #told = new Map<number, Told>();

  /** Whether to reply. If so, the reply is recorded as sent. */
  isNews(sid: number, question: Vote, answer: Vote, nowMs: number): boolean {
    const told = this.#told.get(sid);
    if (
      told !== undefined &&
      nowMs - told.atMs < AGAIN_MS &&
      sameLookingVote(told.question, question) &&
      told.answer.state === answer.state &&
      sameLookingVote(told.answer, answer)
    ) {
      return false;
    }
    for (const first of this.#told.keys()) {
      if (this.#told.size < ASKERS_MAX) break;
      this.#told.delete(first);
    }
    this.#told.set(sid, { question: voteOnly(question), answer, atMs: nowMs });
    return true;
  }
}

/** Copies only the vote, because a notification also holds a whole configuration. */
function voteOnly({ state, leader, zxid, electionEpoch, peerEpoch }: Vote): Vote {
  return { state, leader, zxid, electionEpoch, peerEpoch };
}
