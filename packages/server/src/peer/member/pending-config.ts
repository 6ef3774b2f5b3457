/**
 * Lets an election finish after a leader has failed in the middle of a reconfiguration. The best
 * candidate may then be a newly added server, and members that never received the new configuration
 * would ignore that candidate.
 *
 * A member that may have acknowledged the new configuration therefore attaches it to each vote,
 * provided that quorums of both the old and the new voters are reachable. A receiver whose log is
 * behind adopts the configuration for this election only, and only while incoming votes carry it.
 * The receiver never forwards the adopted configuration, and discards it on becoming the leader.
 *
 * The newly added server may win but be unreachable. A receiver that fails to join the winner
 * therefore ignores the new configuration for the first five seconds of the next election.
 */

import type { EnsembleConfig } from '../../zab/ensemble-config.ts';
import { parseEnsembleText } from '../../zab/ensemble-text.ts';
import { hasQuorumOfAll, isVoterOfAny } from '../../zab/quorum-verifier.ts';
import { isBetter, type Vote } from '../../zab/vote.ts';
import type { MemberContext } from './member-context.ts';

/** A LOOKING member sends a notification at least every two seconds, and gets a reply. */
const HEARD_MS = 5000;

export class PendingConfig {
  readonly #parts: MemberContext;
  /** When each voter was last heard from. */
  readonly #heardAtMs = new Map<number, number>();
  /** When the configuration in use was last advertised; -1 if it comes from our own history. */
  #toldAtMs = -1;
  /** The version under which the last role failed before serving, or 0. */
  #futileVersion = 0;
  /** Elections ignore that version until this time. */
  #futileUntilMs = 0;

  constructor(parts: MemberContext) {
    this.#parts = parts;
  }

  /** The text for our notifications; empty if there is none, or if it cannot currently win. */
  get text(): string {
    const { membership, reconfiguration } = this.#parts;
    if (!reconfiguration.holdsProposed) return '';
    const hasQuorum = hasQuorumOfAll(membership.verifiers, (sid) => this.#isThere(sid));
    return hasQuorum ? membership.lastSeenText : '';
  }

  onHeard(sid: number): void {
    if (isVoterOfAny(this.#parts.membership.verifiers, sid))
      this.#heardAtMs.set(sid, this.#nowMs());
  }

  /**
   * Another LOOKING member advertised a pending configuration. True if it is new and that member's
   * history is ahead of ours, in which case the round must restart.
   */
  onTold(text: string, vote: Vote, isOurs: (config: EnsembleConfig) => boolean): boolean {
    const { server, membership, reconfiguration } = this.#parts;
    const { currentEpoch, lastLoggedZxid } = server.storage;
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

  /** An elected role has ended. */
  onRoleOver(hasServed: boolean): void {
    const isFutile = this.#toldAtMs >= 0 && !hasServed;
    this.#futileVersion = isFutile ? this.#parts.membership.lastSeen.version : 0;
  }

  /** True if no peer still advertises the configuration in use, so the round must restart. */
  get isOver(): boolean {
    return this.#toldAtMs >= 0 && this.#nowMs() - this.#toldAtMs > HEARD_MS;
  }

  /** Drops the advertised configuration and returns to our own history. */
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
