/**
 * Reads the member list and the state of each member for a membership command. A member counts as
 * serving only if the answer is certainly its own, and only while it is in sync with a leader.
 */

import type { EnsembleConfig, Member } from '../../zab/ensemble-config.ts';
import type { EnsembleView, MemberState, MemberStates } from '../ensemble-view.ts';
import { addressOf } from '../members.ts';

export interface Survey {
  readonly config: EnsembleConfig;
  readonly states: MemberStates;
}

const IN_SYNC: readonly string[] = ['leader', 'follower', 'observer'];

/** Also asks `guest`, unless a member has its ID. */
export async function survey(view: EnsembleView, guest: Member | null = null): Promise<Survey> {
  const config = await view.config();
  const isUnlisted = guest !== null && config.members.every(({ sid }) => sid !== guest.sid);
  const members = isUnlisted ? [...config.members, guest] : config.members;
  const answers = await view.states({ ...config, members });
  const addresses = members.map((member) => addressOf(view.placeOf(member)));
  const states = members.map(({ sid }, index): [number, MemberState] => {
    const address = addresses[index] ?? '';
    const unknown = (reason: string) => ({ mode: null, zxid: 0, reason });
    if (addresses.indexOf(address) !== addresses.lastIndexOf(address)) {
      const remedy = 'add the client ports to their server lines';
      return [sid, unknown(`several members would answer at ${address}; ${remedy}`)];
    }
    const state = answers.get(sid) ?? unknown('it was not asked');
    const isKnown = state.mode === null || IN_SYNC.includes(state.mode);
    return [sid, isKnown ? state : unknown(`its mode is ${state.mode}`)];
  });
  return { config, states: new Map(states) };
}
