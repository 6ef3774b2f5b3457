/**
 * Plans which members to remove when a StatefulSet shrinks, and in which order. A removal is
 * allowed only if a quorum of the remaining voters is serving. This file performs no I/O.
 */

import { zxidToHex } from '@zabra/protocol';
import type { MemberState, MemberStates } from '../../../remote/ensemble-view.ts';
import { hostOf } from '../../../remote/members.ts';
import type { EnsembleConfig, Member } from '../../../zab/ensemble-config.ts';
import { makeVerifier } from '../../../zab/quorum-verifier.ts';

/** A StatefulSet has at most this many pods. Higher IDs belong to other sets, such as observers. */
const IDS_PER_SET = 100;

export interface SetSize {
  /** Server id of ordinal 0. */
  readonly firstId: number;
  readonly firstOrdinal: number;
  readonly replicas: number;
}

/** The members whose pods do not exist at the new size, highest ID first. */
export function leavingMembers(
  { members }: EnsembleConfig,
  { firstId, firstOrdinal, replicas }: SetSize,
): readonly Member[] {
  const leaves = (member: Member): boolean => {
    const ordinal = member.sid - firstId;
    if (ordinal < firstOrdinal + replicas || ordinal >= firstOrdinal + IDS_PER_SET) return false;
    // With a high first ordinal, the IDs overlap those of other sets, so check the pod name.
    const [pod = ''] = hostOf(member).split('.');
    return ordinal < IDS_PER_SET || pod.endsWith(`-${ordinal}`);
  };
  return members.filter(leaves).toReversed();
}

/** The configuration without one member. */
export function without(config: EnsembleConfig, sid: number): EnsembleConfig {
  return { ...config, members: config.members.filter((member) => member.sid !== sid) };
}

/**
 * Checks whether the remaining members form a quorum. Returns the remaining voters, those that are
 * serving, and the reason for a refusal, which is null if the removal is safe.
 */
export function checkLeaving(config: EnsembleConfig, sid: number, states: MemberStates) {
  const next = without(config, sid);
  const verifier = makeVerifier(next);
  const { voters } = verifier;
  const serving = voters.filter((voter) => isServing(states.get(voter)));
  const verdict = { serving, voters };
  if (voters.length === 0) {
    return { ...verdict, refusal: `Cannot remove server ${sid}: no voter would remain` };
  }
  if (verifier.isQuorum((voter) => serving.includes(voter))) return { ...verdict, refusal: null };
  const missing = voters.filter((voter) => !serving.includes(voter));
  const reasons = missing.map((voter) => `server ${voter}: ${states.get(voter)?.reason ?? '?'}`);
  const refusal =
    `Cannot remove server ${sid}: of the ${voters.length} remaining voters, ${serving.length} ` +
    `can serve clients, which is not a quorum. ${reasons.join('. ')}. Start these servers first`;
  return { ...verdict, refusal };
}

/** Whether a quorum of the remaining voters has reached that zxid. */
export function haveCaughtUp(
  config: EnsembleConfig,
  sid: number,
  states: MemberStates,
  zxid: number,
): boolean {
  return makeVerifier(without(config, sid)).isQuorum((voter) => {
    const state = states.get(voter);
    return state !== undefined && isServing(state) && state.zxid >= zxid;
  });
}

/** The highest zxid that a member has applied. */
export function highestZxid(states: MemberStates): number {
  return Math.max(0, ...[...states.values()].map(({ zxid }) => zxid));
}

/** One line per member, with its ID, address and state. */
export function describeMembers(config: EnsembleConfig, states: MemberStates): string {
  const lines = config.members.map((member) => {
    const state = states.get(member.sid);
    const does = state?.mode ?? `not serving: ${state?.reason ?? '?'}`;
    const zxid = state !== undefined && isServing(state) ? `, at 0x${zxidToHex(state.zxid)}` : '';
    return `  server ${member.sid} at ${hostOf(member)}, ${member.role}: ${does}${zxid}\n`;
  });
  return lines.join('');
}

function isServing(state: MemberState | undefined): boolean {
  return state !== undefined && state.mode !== null;
}
