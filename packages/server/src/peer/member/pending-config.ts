/**
 * PendingConfig: a configuration that was proposed when its leader was lost, as an election knows
 * it. Some members hold it in their logs; whoever of them leads needs a quorum by it as well, and
 * may be a voter by it alone. The others never heard of it: they would take that candidate for a
 * stranger, and the ensemble would wait for their votes without end. So who holds it tells it, as
 * long as enough members are there for it to win; who is behind such a history goes by it for this
 * election, and forgets it when nobody tells it any more.
 *
 * Whoever was only told of it never leads by it, and does not pass it on. And where what was
 * elected by it came to nothing, the next election goes without: a member that it brings in may be
 * one that nobody can reach.
 */

import type { EnsembleConfig } from '../../zab/ensemble-config.ts';
import { parseEnsembleText } from '../../zab/ensemble-text.ts';
import { hasQuorumOfAll, isVoterOfAny } from '../../zab/quorum-verifier.ts';
import { isBetter, type Vote } from '../../zab/vote.ts';
import type { MemberContext } from './member-context.ts';

/** Whoever looks speaks every two seconds at least, and is answered. */
const HEARD_MS = 5000;

export class PendingConfig {
  readonly #parts: MemberContext;
  /** Of each voter, when it last spoke. */
  readonly #heardAtMs = new Map<number, number>();
  /** When we were last told of what we go by; -1 while that is our own history. */
  #toldAtMs = -1;
  /** Version of one that led to nothing in the last role, else 0. */
  #futileVersion = 0;
  /** Until then an election does without it. */
  #futileUntilMs = 0;

  constructor(parts: MemberContext) {
    this.#parts = parts;
  }

  /** What our notifications tell of it; empty where there is none, or it cannot win at present. */
  get text(): string {
    const { membership, reconfiguration, verifiers } = this.#parts;
    if (!reconfiguration.holdsProposed) return '';
    return hasQuorumOfAll(verifiers, (sid) => this.#isThere(sid)) ? membership.lastSeenText : '';
  }

  onHeard(sid: number): void {
    if (isVoterOfAny(this.#parts.verifiers, sid)) this.#heardAtMs.set(sid, this.#nowMs());
  }

  /**
   * A member that looks, as we do, tells us of one. True when we did not know it, and that member's
   * history is ahead of ours: the round has to begin anew.
   */
  onTold(text: string, vote: Vote, isOurs: (config: EnsembleConfig) => boolean): boolean {
    const { server, membership, reconfiguration } = this.#parts;
    const { currentEpoch, lastLoggedZxid } = server.disk;
    const isAhead = isBetter(vote.peerEpoch, vote.zxid, 0, currentEpoch, lastLoggedZxid, 0);
    if (text === '' || !isAhead) return false;
    const { config } = parseEnsembleText(text);
    if (config === null || !isOurs(config)) return false;
    if (config.version === this.#futileVersion && this.#nowMs() < this.#futileUntilMs) return false;
    const isNews = config.version > membership.lastSeen.version && reconfiguration.see(config);
    const isWhatWeGoBy = config.version === membership.lastSeen.version && this.#toldAtMs >= 0;
    if (isNews || isWhatWeGoBy) this.#toldAtMs = this.#nowMs();
    return isNews;
  }

  onLooking(): void {
    this.forget();
    this.#futileUntilMs = this.#nowMs() + HEARD_MS;
  }

  /** A role that an election gave us is over. */
  onRoleOver(hasServed: boolean): void {
    const isFutile = this.#toldAtMs >= 0 && !hasServed;
    this.#futileVersion = isFutile ? this.#parts.membership.lastSeen.version : 0;
  }

  /** True when nobody tells us any more what we go by: the round has to begin anew. */
  get isOver(): boolean {
    return this.#toldAtMs >= 0 && this.#nowMs() - this.#toldAtMs > HEARD_MS;
  }

  /** From here on we go by our own history. */
  forget(): void {
    if (this.#toldAtMs < 0) return;
    this.#toldAtMs = -1;
    this.#parts.reconfiguration.goByHistory();
  }

  #isThere(sid: number): boolean {
    if (sid === this.#parts.server.config.sid) return true;
    const heardAtMs = this.#heardAtMs.get(sid);
    return heardAtMs !== undefined && this.#nowMs() - heardAtMs <= HEARD_MS;
  }

  #nowMs(): number {
    return this.#parts.server.nowMs();
  }
}
