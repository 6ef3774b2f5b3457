/**
 * Makes a learner's lease valid again after its host may have been suspended (ADR 56). The
 * monotonic clock missed that time, so the leader may be expiring sessions whose lease looks fresh,
 * and a renewal alone would revive them.
 *
 * In each round, the learner reports how long each session has left, and then sends a sync. When
 * the sync is answered, every expiry that began before the report has been applied here. A second
 * round covers the sessions whose handshake completed during the first.
 */

import type { Learner } from '../../zab/learner/learner.ts';
import type { MemberPace } from '../../zab/member-pace.ts';
import type { SessionLeases } from '../clients/session-leases.ts';
import type { LearnerSequencer } from './learner-sequencer.ts';

const ROUND_COUNT = 2;

export class LeaseCheck {
  readonly #pace: MemberPace;
  readonly #leases: SessionLeases;
  readonly #learner: Learner;
  readonly #order: LearnerSequencer;
  /** The jump for which the last check began. */
  #jumpedMs: number = Number.NEGATIVE_INFINITY;
  #roundsLeft = 0;

  constructor(pace: MemberPace, leases: SessionLeases, learner: Learner, order: LearnerSequencer) {
    this.#pace = pace;
    this.#leases = leases;
    this.#learner = learner;
    this.#order = order;
  }

  /** While this is true, no renewal counts for this server's clients. */
  get isPending(): boolean {
    return this.#roundsLeft > 0 || this.#jumpedMs < this.#pace.jumpedMs;
  }

  /** Once a turn. */
  tick(): void {
    if (this.#roundsLeft > 0 || !this.isPending) return;
    this.#jumpedMs = this.#pace.jumpedMs;
    this.#roundsLeft = ROUND_COUNT;
    this.#beginRound();
  }

  #beginRound(): void {
    this.#leases.restateAll();
    this.#learner.report();
    this.#order.catchUp(() => {
      if (--this.#roundsLeft > 0) this.#beginRound();
    });
  }
}
