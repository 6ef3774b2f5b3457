/**
 * Keeps a member from helping to elect a leader that would replace client data (ADR 25 and 46), and
 * logs what the operator can do if that leaves the ensemble without a leader.
 */

import { ServerState, SID_NONE } from '@zabra/protocol';
import { isRestoredHistory } from '../../zab/history-id.ts';
import type { ReportedHistories, ReportedHistory } from '../../zab/reported-histories.ts';
import { isVoterOfAny } from '../../zab/quorum-verifier.ts';
import type { Vote } from '../../zab/vote.ts';
import type { MemberContext } from './member-context.ts';

const FIRST_REMINDER_MS = 5000;
const REMINDER_MS = 30_000;
const REMEDY = 'See "Lost volumes" in docs/guides/recovery.md';
const VOLUME_REMEDY = 'Start the members that are down, or erase the volume that is wrong';
const RESTORE_REMEDY =
  'Start the members that are down, or restore all from one backup, with the same --at and --epoch';

interface Electing {
  readonly sid: number;
  readonly histories: ReportedHistories;
  readonly ownHistory: ReportedHistory;
  /** Whether this server has no data, and waits for a member that has. */
  readonly awaitsData: boolean;
  /** Not null if the wait has an explanation of its own. */
  readonly whyWaiting: string | null;
  isConnected(sid: number): boolean;
}

export class ForeignCandidates {
  readonly #parts: MemberContext;
  readonly #campaign: Electing;
  /** The last candidate that was refused in this election; SID_NONE for none. */
  #refusedSid: number = SID_NONE;
  #stuckAtMs = 0;
  #remindAtMs = 0;

  constructor(parts: MemberContext, campaign: Electing) {
    this.#parts = parts;
    this.#campaign = campaign;
  }

  onLooking(): void {
    this.#refusedSid = SID_NONE;
    this.#stuckAtMs = this.#parts.server.nowMs() + FIRST_REMINDER_MS;
    this.#remindAtMs = this.#stuckAtMs;
  }

  /** During an election that is not just slow, why a candidate is refused; or null. */
  get whyRefusing(): string | null {
    if (this.#refusedSid === SID_NONE || this.#parts.server.nowMs() < this.#stuckAtMs) return null;
    const { histories, ownHistory } = this.#campaign;
    const ids = [ownHistory.id, histories.idOf(this.#refusedSid)];
    const why = `server ${this.#refusedSid} has different data`;
    return ids.some((id) => isRestoredHistory(id))
      ? `${why}, because the members were not restored alike. ${RESTORE_REMEDY}`
      : `${why}, as from a replaced volume. ${VOLUME_REMEDY}. ${REMEDY}`;
  }

  /**
   * A vote for a candidate with a foreign history keeps only its round. A candidate that this
   * server has not heard from is judged by the member that votes for it.
   */
  screen<V extends Vote>(sid: number, vote: V): V {
    const { histories } = this.#campaign;
    if (vote.state !== ServerState.LOOKING || vote.leader === this.#campaign.sid) return vote;
    const checkedSid = histories.isKnown(vote.leader) ? vote.leader : sid;
    if (!histories.endangers(checkedSid, this.#campaign.ownHistory)) return vote;
    this.#refusedSid = checkedSid;
    return { ...vote, leader: SID_NONE };
  }

  /**
   * Call in every turn of an election. An observer can never lead, so its data holds up an election
   * only while it is connected. Returns true if that has changed, and the round must restart.
   */
  tick(): boolean {
    const { server, membership } = this.#parts;
    const campaign = this.#campaign;
    const withData = membership.members
      .map(({ sid }) => sid)
      .filter((sid) => campaign.histories.hasData(sid));
    if (server.nowMs() >= this.#remindAtMs) this.#remind(withData);
    const isGone = (sid: number): boolean =>
      !isVoterOfAny(membership.verifiers, sid) && !campaign.isConnected(sid);
    const gone = withData.filter(isGone);
    for (const sid of gone) campaign.histories.forget(sid);
    return gone.length > 0 && campaign.ownHistory.since <= 0;
  }

  #remind(withData: readonly number[]): void {
    const { server } = this.#parts;
    const { awaitsData, ownHistory, whyWaiting } = this.#campaign;
    this.#remindAtMs = server.nowMs() + REMINDER_MS;
    if (this.#refusedSid !== SID_NONE) {
      server.log('error', 'QuorumPeer', `Cannot elect a leader: ${this.whyRefusing}`);
    } else if (awaitsData && ownHistory.since <= 0 && whyWaiting === null) {
      const why = `this server has no data, but server ${withData.join(', ')} has`;
      const what = 'Restore that data on the voters, or erase it. An observer can also be stopped';
      server.log('error', 'QuorumPeer', `Cannot elect a leader: ${why}. ${what}. ${REMEDY}`);
    }
  }
}
