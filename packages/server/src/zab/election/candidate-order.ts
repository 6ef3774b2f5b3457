/**
 * CandidateOrder: compares two candidates by epoch, zxid and server ID, as Apache ZooKeeper does.
 * It also records whether the sender of each vote runs Zabra or Apache.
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
  /** This server votes but cannot lead, so a candidate must have all of its history. */
  standsBack = false;
  readonly #ownSid: number;
  /** By sid, whether the member's last notification declared it a Zabra member. */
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
   * A candidate without weight never wins, and any real candidate beats a non-voter. Our current
   * history takes precedence over an echo of our vote from an earlier election.
   */
  beats(one: Candidate, other: Candidate, verifiers: readonly QuorumVerifier[]): boolean {
    const { leader, zxid, peerEpoch } = one;
    if (leader === this.#ownSid) return false;
    if (verifiers.every((verifier) => verifier.weightOf(leader) === 0)) return false;
    if (other.leader === SID_NONE && !this.standsBack) return true;
    return isBetter(peerEpoch, zxid, leader, other.peerEpoch, other.zxid, other.leader);
  }

  /**
   * Whether a vote proposes this server although it cannot lead, or with a history that it no
   * longer has (after a volume was lost or rolled back). Other members would never drop such a vote
   * by themselves.
   */
  isOutdated({ leader, zxid, peerEpoch }: Candidate, own: Candidate): boolean {
    if (leader !== this.#ownSid) return false;
    if (own.leader !== leader) return this.standsBack;
    return isBetter(peerEpoch, zxid, 0, own.peerEpoch, own.zxid, 0);
  }
}
