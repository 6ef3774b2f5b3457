/**
 * Plans the reconfigurations that add, promote, remove or replace a member. A plan depends on the
 * committed configuration, so an interrupted change continues where it stopped. This file performs
 * no I/O.
 */

import { isEveryHost } from '@zabra/protocol';
import { type EnsembleConfig, type Member, memberOf } from '../../zab/ensemble-config.ts';
import { formatEnsembleText, parseEnsembleText } from '../../zab/ensemble-text.ts';
import type { MemberStates } from '../ensemble-view.ts';
import { lineOf, type Vote, voteOf, withObserver, without, withVoter } from './config-edits.ts';
import { rivalsOf } from './new-member.ts';
import { checkLeaving, checkQuorum, hasQuorumAt, isServing } from './quorum-check.ts';
import { Refusal } from './refusal.ts';

export interface Goal {
  /** The server that must be a member afterwards. */
  readonly newcomer: Member | null;
  /** Whether the newcomer must vote. */
  readonly isVoter: boolean;
  /** The server that is removed or replaced. It may have the newcomer's ID. */
  readonly leavingSid: number | null;
  readonly group?: number | undefined;
  readonly weight?: number | undefined;
}

/** How far the newcomer has come: not a member, listed, or between `detach` and `promote`. */
export type Stage = 'absent' | 'listed' | 'detached';

/**
 * - `add` lists the newcomer as an observer.
 * - `detach` takes it off the list again, which makes it a follower without a vote. A leader counts
 *   only followers when it checks the quorum of a new configuration, so this step is necessary if
 *   that quorum needs the newcomer, as when one voter becomes two.
 * - `promote` makes it a voter.
 * - `remove` takes a member off the list.
 */
export interface Step {
  readonly action: 'add' | 'detach' | 'promote' | 'remove';
  readonly sid: number;
  /** The member that the same reconfiguration removes. */
  readonly replacedSid: number | null;
  readonly next: EnsembleConfig;
}

/** The remaining steps. Throws a Refusal if any of them is impossible or unsafe. */
export function planChange(
  goal: Goal,
  stage: Stage,
  config: EnsembleConfig,
  states: MemberStates,
): readonly Step[] {
  const { newcomer, leavingSid } = goal;
  const steps =
    newcomer === null
      ? planRemoval(leavingSid, config, states)
      : planJoining({ ...goal, newcomer }, stage, config, states);
  for (const { next } of steps) refuseInvalid(next);
  return steps;
}

function planRemoval(sid: number | null, config: EnsembleConfig, states: MemberStates): Step[] {
  if (sid === null || memberOf(config, sid) === null) return [];
  refuseIf(checkLeaving(config, sid, states));
  return [{ action: 'remove', sid, replacedSid: null, next: without(config, sid) }];
}

type Joining = Goal & { readonly newcomer: Member };

function planJoining(
  goal: Joining,
  stage: Stage,
  config: EnsembleConfig,
  states: MemberStates,
): Step[] {
  const { sid } = goal.newcomer;
  const steps = stage === 'absent' ? [planAdding(goal, config, states)] : [];
  const listed = steps[0]?.next ?? config;
  const old = goal.leavingSid === sid ? null : memberOf(listed, goal.leavingSid ?? -1);
  if (memberOf(listed, sid)?.role === 'participant') {
    if (goal.isVoter && old === null) return [];
    const remedy = `To remove server ${old?.sid ?? sid}, use "zabra member remove"`;
    throw new Refusal('CONFLICT', `Cannot add server ${sid}: it is already a voter. ${remedy}`);
  }
  if (!goal.isVoter) return steps;
  const rest = old === null ? listed : without(listed, old.sid);
  const next = withVoter(rest, goal.newcomer, chooseVote(goal, listed, old));
  // The promotion waits until the newcomer is serving.
  const expected = new Map(states).set(sid, { mode: 'follower', zxid: 0, reason: '' });
  refuseIf(checkQuorum(next, expected, `make server ${sid} a voter`, 'resulting'));
  const others = new Map([...states].filter(([other]) => other !== sid));
  if (stage !== 'detached' && !hasQuorumAt(next, others, 0)) {
    steps.push({ action: 'detach', sid, replacedSid: null, next: without(listed, sid) });
  }
  return [...steps, { action: 'promote', sid, replacedSid: old?.sid ?? null, next }];
}

/** A replaced member leaves in this step if the newcomer needs its ID or its address. */
function planAdding(goal: Joining, config: EnsembleConfig, states: MemberStates): Step {
  const { newcomer, leavingSid } = goal;
  const { sid } = newcomer;
  const rivals = rivalsOf(newcomer, config);
  const other = rivals.find((rival) => rival.sid !== leavingSid);
  if (other !== undefined) {
    const shared = other.sid === sid ? 'that ID' : 'that address';
    const remedy = 'Choose another, or use "zabra member replace"';
    const reason = `the member "${lineOf(other)}" has ${shared}`;
    throw new Refusal('CONFLICT', `Cannot add server ${sid}: ${reason}. ${remedy}`);
  }
  const [old] = rivals;
  if (old === undefined) {
    return { action: 'add', sid, replacedSid: null, next: withObserver(config, newcomer) };
  }
  if (isServing(states.get(old.sid))) {
    const reason = 'it is serving, and the new server needs its ID or address';
    const remedy = 'Stop it first, or give the new server another ID and address';
    throw new Refusal('CONFLICT', `Cannot replace server ${old.sid}: ${reason}. ${remedy}`);
  }
  refuseIf(checkLeaving(config, old.sid, states));
  const next = withObserver(without(config, old.sid), newcomer);
  return { action: 'add', sid, replacedSid: old.sid, next };
}

function chooseVote(goal: Joining, config: EnsembleConfig, old: Member | null): Vote | null {
  const { sid } = goal.newcomer;
  const refuse = (reason: string): never => {
    throw new Refusal('INVALID', `Cannot make server ${sid} a voter: ${reason}`);
  };
  if (config.groups.size === 0) {
    if ((goal.group ?? goal.weight) === undefined) return null;
    return refuse('the ensemble has no groups. Omit --group and --weight');
  }
  const inherited = voteOf(config, old?.sid ?? sid);
  const group = goal.group ?? inherited?.group;
  if (group !== undefined) return { group, weight: goal.weight ?? inherited?.weight ?? 1 };
  return refuse(`the ensemble has groups (${[...config.groups.keys()].join(', ')}). Add --group`);
}

function refuseIf({ refusal }: { readonly refusal: string | null }): void {
  if (refusal !== null) throw new Refusal('NO_QUORUM', refusal);
}

function refuseInvalid(next: EnsembleConfig): void {
  const { error } = parseEnsembleText(formatEnsembleText(next));
  if (error !== null) throw new Refusal('INVALID', error);
  // A reconfiguration gives every member the same list.
  const hidden = next.members.find(({ addresses }) => addresses.some((at) => isEveryHost(at.host)));
  if (hidden === undefined) return;
  const reason = `the other members cannot connect to the address in "${lineOf(hidden)}"`;
  const remedy = 'Use its host name, with quorumListenOnAllIPs=true if necessary';
  throw new Refusal('INVALID', `Cannot change the members: ${reason}. ${remedy}`);
}
