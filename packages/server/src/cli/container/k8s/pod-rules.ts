/**
 * The rules by which running pods keep the quorum and change the voters without Helm's hooks
 * (ADR 48). This file performs no I/O.
 *
 * A pod reads the size of its StatefulSet from a file, which may be a minute out of date, and
 * different pods may see different sizes. A change therefore also needs evidence from the pods that
 * it concerns: a voter is removed only if its pod is stopping or down, and a pod is added only if
 * it is following and not stopping.
 *
 * A stopping pod cannot know the size, because Kubernetes no longer updates its files. It therefore
 * keeps the quorum for the pods that run or return, and leaves every change to them.
 */

import type { MemberChange } from '../../../remote/ensemble-view.ts';
import { without } from '../../../remote/membership/config-edits.ts';
import { type EnsembleConfig, memberOf } from '../../../zab/ensemble-config.ts';
import { makeVerifier } from '../../../zab/quorum-verifier.ts';
import { leavingMembers } from './leave-plan.ts';
import { type SetPlan, voterLine } from './pod-config.ts';

/** `waiting`: the server runs, but is not in sync with a leader. `down`: it does not answer. */
export type PodState = 'leading' | 'following' | 'waiting' | 'stopping' | 'down';

/** By server ID. */
export type PodStates = ReadonlyMap<number, PodState>;

export interface DesiredSet extends SetPlan {
  readonly set: string;
  readonly replicas: number;
}

const isServing = (state: PodState | undefined): boolean =>
  state === 'leading' || state === 'following';
const isStaying = (state: PodState | undefined): boolean => isServing(state) || state === 'waiting';

/**
 * When a stopping pod may exit. The first voter exists at every size, so it returns at once, with
 * the current size. The others keep the quorum, and take turns in the order of their IDs.
 *
 * - `now`: the serving voters are a quorum. Each pod reports that it is stopping before it asks the
 *   others, so of two pods that stop together, at least one sees the other.
 * - `next`: it is this pod's turn, provided that the other stopping pods prove to be waiting.
 */
export function turnToStop(
  config: EnsembleConfig,
  sid: number,
  states: PodStates,
): 'now' | 'next' | 'later' {
  const verifier = makeVerifier(config);
  const { voters } = verifier;
  if (!voters.includes(sid) || sid === Math.min(...voters)) return 'now';
  const serves = (voter: number): boolean => voter !== sid && isServing(states.get(voter));
  if (verifier.isQuorum(serves)) return 'now';
  const isStopping = (voter: number): boolean => voter !== sid && states.get(voter) === 'stopping';
  if (voters.some((voter) => voter < sid && isStopping(voter))) return 'later';
  return verifier.isQuorum((voter) => serves(voter) || isStopping(voter)) ? 'next' : 'later';
}

/** The server IDs of the members that have no pod at this size, and of pods that are no members. */
export function mismatchOf(config: EnsembleConfig, desired: DesiredSet) {
  const sids = Array.from(
    { length: desired.replicas },
    (_, index) => desired.firstOrdinal + index + 1,
  );
  return {
    surplus: leavingMembers(config, { ...desired, firstId: 1 }).map(({ sid }) => sid),
    missing: sids.filter((sid) => memberOf(config, sid) === null),
  };
}

/** The next change, or the reason why there is none yet. There must be a mismatch. */
export function nextChange(
  config: EnsembleConfig,
  desired: DesiredSet,
  states: PodStates,
): MemberChange | string {
  const { surplus, missing } = mismatchOf(config, desired);
  const { version } = config;
  const describe = (sid: number): string => `server ${sid} is ${states.get(sid) ?? 'down'}`;
  if (surplus.length > 0) {
    const running = surplus.filter((sid) => isStaying(states.get(sid)));
    if (running.length > 0) return `${running.map(describe).join(', ')}, and not stopping`;
    const remaining = makeVerifier(surplus.reduce(without, config));
    // A pod whose turn has come may exit before it learns that the new quorum needs it.
    const areHeld = makeVerifier(config).voters.every(
      (sid) => states.get(sid) !== 'stopping' || turnToStop(config, sid, states) === 'later',
    );
    const counts = (state: PodState | undefined): boolean =>
      isServing(state) || (state === 'stopping' && areHeld);
    // One change, because a configuration in between could depend on pods that have stopped.
    if (remaining.isQuorum((sid) => counts(states.get(sid)))) {
      return { leaving: surplus.map(String), version };
    }
    return `the remaining voters have no quorum: ${remaining.voters.map(describe).join(', ')}`;
  }
  const unready = missing.filter((sid) => states.get(sid) !== 'following');
  if (unready.length > 0) return `all new pods must follow: ${unready.map(describe).join(', ')}`;
  const line = voterLine(desired, desired.set, Math.min(...missing) - 1 - desired.firstOrdinal);
  return { joining: [line], version };
}
