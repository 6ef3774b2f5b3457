/**
 * Generates hierarchical quorums for a simulated ensemble: random groups of voters and their
 * weights. Voters with weight 0 can be followers, but never lead and do not count toward a quorum.
 * Based on quorum-protocol.md 14.
 */

import type { Prng } from '@zabra/protocol';

export interface Hierarchy {
  /** Sids by group; empty for majorities. */
  readonly groups: readonly (readonly number[])[];
  /** The weights in sid order; empty for majorities. */
  readonly weights: readonly number[];
}

export const MAJORITIES: Hierarchy = { groups: [], weights: [] };

/** One in six ensembles with three or more voters has groups. */
export function drawHierarchy(prng: Prng, voterCount: number): Hierarchy {
  if (voterCount < 3 || !prng.chance(1, 6)) return MAJORITIES;
  const sids = Array.from({ length: voterCount }, (_, index) => index + 1);
  prng.shuffle(sids);
  const groups = Array.from({ length: prng.pick([1, 2, 3]) }, (): number[] => []);
  for (const [index, sid] of sids.entries()) groups[index % groups.length]?.push(sid);
  const weights = sids.map(() => prng.pick([0, 1, 1, 1, 2, 3]));
  // At least one voter must have a weight.
  weights[prng.below(voterCount)] = 2;
  return { groups, weights };
}

/** Converts the groups to configuration form, in which group and weight keys start at 1. */
export function groupsOf({ groups }: Hierarchy): ReadonlyMap<number, readonly number[]> {
  return new Map(groups.map((sids, index) => [index + 1, sids]));
}

export function weightsOf({ weights }: Hierarchy): ReadonlyMap<number, number> {
  return new Map(weights.map((weight, index) => [index + 1, weight]));
}
