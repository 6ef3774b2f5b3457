/**
 * The rules by which running pods keep the quorum and change the voters without Helm's hooks
 * (ADR 48). This file performs no I/O.
 *
 * A pod reads the size of its StatefulSet from a file, which may be a minute out of date, and
 * different pods may see different sizes. A change therefore also needs evidence from the pods that
 * it concerns: a voter is removed only if its pod is stopping or down, and a pod is added only if
 * it is following and not stopping.
 *
 * A pod that is stopping follows the same rules, because Kubernetes may replace the remaining pods
 * during a scale-down. Only the size tells that from a stop of the whole ensemble.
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

export interface SetWish extends SetPlan {
  readonly set: string;
  readonly replicas: number;
}

const isServing = (state: PodState | undefined): boolean =>
  state === 'leading' || state === 'following';
const isStaying = (state: PodState | undefined): boolean => isServing(state) || state === 'waiting';

/**
 * Whether the other voters have no quorum without this one. Each pod reports that it is stopping
 * before it asks the others, so of two pods that stop together, at least one sees the other.
 */
export function isNeeded(config: EnsembleConfig, sid: number, states: PodStates): boolean {
  const verifier = makeVerifier(config);
  if (!verifier.voters.includes(sid) || verifier.voters.length === 1) return false;
  return !verifier.isQuorum((voter) => voter !== sid && isServing(states.get(voter)));
}

/** Whether the StatefulSet keeps some pods, and members have to leave. */
export function isShrinking(config: EnsembleConfig, wish: SetWish): boolean {
  return wish.replicas > 0 && mismatchOf(config, wish).surplus.length > 0;
}

/** What the stop of a pod would do. `wish` is null if the pod does not know the current size. */
export function effectOfStop(
  config: EnsembleConfig,
  sid: number,
  states: PodStates,
  wish: SetWish | null,
): 'none' | 'all-stop' | 'quorum-lost' {
  if (!isNeeded(config, sid, states)) return 'none';
  if (wish !== null && isShrinking(config, wish)) return 'quorum-lost';
  const { voters } = makeVerifier(config);
  // Of two voters, each is always needed. Only the second can be removed by a scale-down.
  if (voters.length === 2 && (wish !== null || sid === Math.min(...voters))) return 'none';
  const others = voters.filter((voter) => voter !== sid);
  return others.some((voter) => isStaying(states.get(voter))) ? 'quorum-lost' : 'all-stop';
}

/** The server IDs of the members that have no pod at this size, and of pods that are no members. */
export function mismatchOf(config: EnsembleConfig, wish: SetWish) {
  const sids = Array.from({ length: wish.replicas }, (_, index) => wish.firstOrdinal + index + 1);
  return {
    surplus: leavingMembers(config, { ...wish, firstId: 1 }).map(({ sid }) => sid),
    missing: sids.filter((sid) => memberOf(config, sid) === null),
  };
}

/**
 * The next change, or the reason why there is none yet. There must be a mismatch. `isCurrent` means
 * that the size cannot be out of date, so the stopping pods within it will return.
 */
export function nextChange(
  config: EnsembleConfig,
  wish: SetWish,
  states: PodStates,
  isCurrent: boolean,
): MemberChange | string {
  const { surplus, missing } = mismatchOf(config, wish);
  const { version } = config;
  const describe = (sid: number): string => `server ${sid} is ${states.get(sid) ?? 'down'}`;
  if (surplus.length > 0) {
    const running = surplus.filter((sid) => isStaying(states.get(sid)));
    if (running.length > 0) return `${running.map(describe).join(', ')}, and not stopping`;
    const remaining = makeVerifier(surplus.reduce(without, config));
    const counts = (state: PodState | undefined): boolean =>
      isServing(state) || (isCurrent && state === 'stopping');
    // One change, because a configuration in between could depend on pods that have stopped.
    if (remaining.isQuorum((sid) => counts(states.get(sid)))) {
      return { leaving: surplus.map(String), version };
    }
    return `the remaining voters have no quorum: ${remaining.voters.map(describe).join(', ')}`;
  }
  const unready = missing.filter((sid) => states.get(sid) !== 'following');
  if (unready.length > 0) return `all new pods must follow: ${unready.map(describe).join(', ')}`;
  const line = voterLine(wish, wish.set, Math.min(...missing) - 1 - wish.firstOrdinal);
  return { joining: [line], version };
}
