/**
 * Who leaves an ensemble when its StatefulSet becomes smaller, in which order, and whether one of
 * them may go now: judged by who serves, before anything is changed. Values in, sentences out.
 */

import { zxidToHex } from '@zabra/protocol';
import type { MemberState, MemberStates } from '../../../remote/ensemble-view.ts';
import { hostOf } from '../../../remote/members.ts';
import type { EnsembleConfig, Member } from '../../../zab/ensemble-config.ts';
import { makeVerifier } from '../../../zab/quorum-verifier.ts';

/** Ids of a set: one hundred from its first one, so that observers of another set are no part. */
const IDS_PER_SET = 100;

export interface SetSize {
  /** Server id of ordinal 0. */
  readonly firstId: number;
  readonly firstOrdinal: number;
  readonly replicas: number;
}

/** Members of the set whose ordinals have no pod among so many, the highest first. */
export function leavingMembers(
  { members }: EnsembleConfig,
  { firstId, firstOrdinal, replicas }: SetSize,
): readonly Member[] {
  const leaves = ({ sid }: Member): boolean =>
    sid >= firstId + firstOrdinal + replicas && sid < firstId + IDS_PER_SET;
  return members.filter(leaves).toReversed();
}

/** The same without one of them. */
export function without(config: EnsembleConfig, sid: number): EnsembleConfig {
  return { ...config, members: config.members.filter((member) => member.sid !== sid) };
}

/**
 * Whether those that would be left make a quorum by themselves: the voters among them, those that
 * serve, and why not; null when it may go.
 */
export function judgeLeaving(config: EnsembleConfig, sid: number, states: MemberStates) {
  const next = without(config, sid);
  const verifier = makeVerifier(next);
  const { voters } = verifier;
  const serving = voters.filter((voter) => isServing(states.get(voter)));
  const verdict = { serving, voters };
  if (voters.length === 0) {
    return { ...verdict, refusal: `Cannot remove server ${sid}: nobody would be left to vote` };
  }
  if (verifier.isQuorum((voter) => serving.includes(voter))) return { ...verdict, refusal: null };
  const missing = voters.filter((voter) => !serving.includes(voter));
  const reasons = missing.map((voter) => `server ${voter}: ${states.get(voter)?.reason ?? '?'}`);
  const refusal =
    `Cannot remove server ${sid}: of the ${voters.length} voters that would be left ` +
    `${serving.length} serve, which is no quorum. ${reasons.join('. ')}. Bring them back first`;
  return { ...verdict, refusal };
}

/** Voters that would be left and have all up to that zxid make a quorum. */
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

/** One line for each member: who it is, where, what it does. */
export function describeMembers(config: EnsembleConfig, states: MemberStates): string {
  const lines = config.members.map((member) => {
    const state = states.get(member.sid);
    const does = state?.mode ?? `does not serve: ${state?.reason ?? '?'}`;
    const zxid = state !== undefined && isServing(state) ? `, at 0x${zxidToHex(state.zxid)}` : '';
    return `  server ${member.sid} at ${hostOf(member)}, ${member.role}: ${does}${zxid}\n`;
  });
  return lines.join('');
}

function isServing(state: MemberState | undefined): boolean {
  return state !== undefined && state.mode !== null;
}
