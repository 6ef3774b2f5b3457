/**
 * Plans which members to remove when a StatefulSet shrinks, and in which order. This file performs
 * no I/O.
 */

import { zxidToHex } from '@zabra/protocol';
import type { MemberStates } from '../../../remote/ensemble-view.ts';
import { hostOf } from '../../../remote/members.ts';
import { isServing } from '../../../remote/membership/quorum-check.ts';
import type { EnsembleConfig, Member } from '../../../zab/ensemble-config.ts';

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
