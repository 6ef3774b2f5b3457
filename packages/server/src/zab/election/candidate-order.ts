/**
 * CandidateOrder: which of two candidates is to lead: epoch, zxid and sid decide, as in Apache's
 * members. It also knows of which kind the others are, as far as they were heard.
 */

import { SID_NONE } from '@zabra/protocol';
import type { QuorumVerifier } from '../quorum-verifier.ts';
import { isBetter } from '../vote.ts';

/** What a vote proposes, without the voter's own state and round. */
export interface Candidate {
  readonly leader: number;
  readonly zxid: number;
  readonly peerEpoch: number;
}

export class CandidateOrder {
  /** We have a vote and could not lead: a candidate has to have all that we have. */
  standsBack = false;
  readonly #ownSid: number;
  /** Of each sid that was ever heard, whether its last notification declared our own kind. */
  readonly #declared = new Map<number, boolean>();

  constructor(ownSid: number) {
    this.#ownSid = ownSid;
  }

  onHeard(sid: number, isZabra: boolean): void {
    this.#declared.set(sid, isZabra);
  }

  wasHeard(sid: number): boolean {
    return this.#declared.has(sid);
  }

  isZabra(sid: number): boolean {
    return this.#declared.get(sid) === true;
  }

  /**
   * A candidate without weight never wins; any real one wins over a server without a vote. What we
   * hold ourselves we know better than an echo of what we said in an earlier election.
   */
  beats(one: Candidate, other: Candidate, verifiers: readonly QuorumVerifier[]): boolean {
    const { leader, zxid, peerEpoch } = one;
    if (leader === this.#ownSid) return false;
    if (verifiers.every((verifier) => verifier.weightOf(leader) === 0)) return false;
    if (other.leader === SID_NONE && !this.standsBack) return true;
    return isBetter(peerEpoch, zxid, leader, other.peerEpoch, other.zxid, other.leader);
  }

  /**
   * A vote that proposes us for a history that we had and have no more: of a lost volume, or an
   * older copy of it; or to lead, where we stand back. Others may be as sure of that as they can
   * be, and would never look back.
   */
  isOutdated({ leader, zxid, peerEpoch }: Candidate, own: Candidate): boolean {
    if (leader !== this.#ownSid) return false;
    if (own.leader !== leader) return this.standsBack;
    return isBetter(peerEpoch, zxid, 0, own.peerEpoch, own.zxid, 0);
  }
}
