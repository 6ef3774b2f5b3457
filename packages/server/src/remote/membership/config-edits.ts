/** Derives an ensemble's next configuration from the current one. This file performs no I/O. */

import type { EnsembleConfig, Member } from '../../zab/ensemble-config.ts';
import { formatEnsembleText } from '../../zab/ensemble-text.ts';

/** A voter's place in a hierarchical quorum. */
export interface Vote {
  readonly group: number;
  readonly weight: number;
}

/** The configuration without one member. A group that loses its last member disappears. */
export function without(config: EnsembleConfig, sid: number): EnsembleConfig {
  const groups = [...config.groups]
    .map(([group, sids]) => [group, sids.filter((other) => other !== sid)] as const)
    .filter(([, sids]) => sids.length > 0);
  return {
    ...config,
    members: config.members.filter((member) => member.sid !== sid),
    groups: new Map(groups),
    weights: new Map([...config.weights].filter(([other]) => other !== sid)),
  };
}

export function withObserver(config: EnsembleConfig, member: Member): EnsembleConfig {
  return withMember(config, { ...member, role: 'observer' });
}

/** `vote` is null if the ensemble has no groups. */
export function withVoter(
  config: EnsembleConfig,
  member: Member,
  vote: Vote | null,
): EnsembleConfig {
  const next = withMember(config, { ...member, role: 'participant' });
  if (vote === null) return next;
  const sids = [...(next.groups.get(vote.group) ?? []), member.sid];
  return {
    ...next,
    groups: new Map(next.groups).set(vote.group, sids),
    weights: new Map(next.weights).set(member.sid, vote.weight),
  };
}

/** Null if the server is in no group. */
export function voteOf({ groups, weights }: EnsembleConfig, sid: number): Vote | null {
  const [group] = [...groups].find(([, sids]) => sids.includes(sid)) ?? [];
  return group === undefined ? null : { group, weight: weights.get(sid) ?? 1 };
}

/** The `server`, `group` and `weight` lines, as in a zoo.cfg. */
export function linesOf(config: EnsembleConfig): readonly string[] {
  return formatEnsembleText(config)
    .split('\n')
    .filter((line) => !line.startsWith('version='));
}

/** `server.N=…` */
export function lineOf(member: Member): string {
  return linesOf({ members: [member], groups: new Map(), weights: new Map(), version: 0 }).join('');
}

function withMember(config: EnsembleConfig, member: Member): EnsembleConfig {
  const rest = without(config, member.sid);
  return { ...rest, members: [...rest.members, member].sort((a, b) => a.sid - b.sid) };
}
