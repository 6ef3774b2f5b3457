/**
 * Decides which history is that of the proxy's ensemble (ADR 66). A restore begins a new history,
 * but a stale seed may also lead to another ensemble. The seeds decide until they have led to the
 * rest of an ensemble. From then on, only its voters do.
 */

import {
  isRecoveredSince,
  type Listing,
  MemberRole,
  MemberState,
  type Roster,
} from '../peer/api/roster.ts';
import type { Route } from './route.ts';

export class EnsembleIdentity {
  /** 0 until a seed has served, and while the ensemble has no history ID. */
  historyId = 0;
  /** Most seeds have served the history at the same time as a member that is no seed. */
  #hasOutgrownSeeds = false;

  /** Call after `route` has accepted a roster. `listings` are the last ones of the ensemble. */
  onRoster(route: Route, routes: readonly Route[], listings: readonly Listing[]): void {
    const { roster } = route;
    if (roster?.state !== MemberState.SERVING) return;
    const serving = routes.filter((one) => serves(one, roster.historyId));
    const seedCount = routes.filter(({ isSeed }) => isSeed).length;
    const servingSeedCount = serving.filter(({ isSeed }) => isSeed).length;
    const hasMostSeeds = roster.historyId !== 0 && servingSeedCount > seedCount / 2;
    if (roster.historyId !== this.historyId) {
      const isFirst = this.historyId === 0 && (route.isSeed || route.isProven);
      const isVacant = !routes.some((one) => serves(one, this.historyId));
      const isChosen =
        isFirst ||
        (hasMostSeeds && !this.#hasOutgrownSeeds) ||
        (isVacant && this.#isChosenByVoters(roster, serving, listings));
      if (!isChosen) return;
      this.historyId = roster.historyId;
    }
    this.#hasOutgrownSeeds ||= hasMostSeeds && servingSeedCount < serving.length;
  }

  /** `zabra recover` leaves a single voter, and marks its history. */
  #isChosenByVoters(roster: Roster, serving: Route[], listings: readonly Listing[]): boolean {
    const voters = listings.filter(({ role }) => role === MemberRole.VOTER);
    const { length } = voters.filter(({ sid }) => serving.some((one) => one.roster?.sid === sid));
    return length > (isRecoveredSince(roster, this.historyId) ? 0 : voters.length / 2);
  }
}

function serves({ roster }: Route, historyId: number): boolean {
  return roster?.state === MemberState.SERVING && roster.historyId === historyId;
}
