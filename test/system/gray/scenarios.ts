/**
 * Draws scenarios from a seed. At most one of the three members is sick in a scenario, so a quorum
 * always stays healthy. The draws are stratified: each block of rows pairs every trouble with every
 * workload, and each trouble goes through all its levels and targets before it repeats one.
 */

import { Prng } from '@zabra/protocol';
import { distance, firewall, lossyLink, slowLink } from './link-troubles.ts';
import * as machine from './machine-troubles.ts';
import type { Trouble } from './trouble.ts';
import { WORKLOADS, type WorkloadName } from './workloads.ts';

const { slowDisk, frozenDisk, fullDisk, pause, starvation, restart, purge } = machine;

export const TROUBLES = {
  slowDisk,
  frozenDisk,
  fullDisk,
  pause,
  starvation,
  restart,
  purge,
  slowLink,
  lossyLink,
  distance,
  firewall,
} satisfies Record<string, Trouble>;

export type TroubleName = keyof typeof TROUBLES;

export interface Scenario {
  /** Counts from 1. A row depends on the seed, and not on the number of rows. */
  readonly row: number;
  readonly workload: WorkloadName;
  readonly troubles: readonly { readonly name: TroubleName; readonly level: number }[];
  /** The member that the troubles make sick. The other two are healthy. */
  readonly sick: 'leader' | 'follower';
}

const NAMES = Object.keys(TROUBLES) as TroubleName[];
const WORKLOAD_NAMES = Object.keys(WORKLOADS) as WorkloadName[];
const BLOCK_ROWS = NAMES.length * WORKLOAD_NAMES.length;
/** The forms in which a trouble of one member occurs in the first block, one for each workload. */
const FIRST_FORMS = [
  { sick: 'leader', isPair: false },
  { sick: 'follower', isPair: false },
  { sick: 'follower', isPair: true },
] as const;
const FORMS = [...FIRST_FORMS, { sick: 'leader', isPair: true }] as const;

export function drawScenarios(seed: number, count: number): Scenario[] {
  const prng = new Prng(seed);
  const decks = new Map<string, unknown[]>();
  /** Draws without replacement, and shuffles again when the deck is empty. */
  const draw = <T>(name: string, cards: readonly T[]): T => {
    if (!decks.get(name)?.length) {
      const deck = [...cards];
      prng.shuffle(deck);
      decks.set(name, deck);
    }
    return decks.get(name)?.pop() as T;
  };
  return Array.from({ length: count }, (_, index) => {
    const first = draw('trouble', NAMES);
    const { scope, affects } = TROUBLES[first];
    const partners = NAMES.filter(
      (name) =>
        TROUBLES[name].affects !== affects && [scope, TROUBLES[name].scope].includes('member'),
    );
    const { sick, isPair } = draw<(typeof FORMS)[number]>(
      `form of ${first}`,
      index < BLOCK_ROWS ? FIRST_FORMS : FORMS,
    );
    const names =
      isPair || scope === 'ensemble'
        ? [first, draw(`partner of ${affects} ${scope}`, partners)]
        : [first];
    return {
      row: index + 1,
      workload: draw(`workload of ${first}`, WORKLOAD_NAMES),
      troubles: names.map((name) => ({ name, level: draw(name, TROUBLES[name].levels) })),
      sick,
    };
  });
}

export function describeScenario({ workload, troubles, sick }: Scenario): string {
  const parts = troubles.map(({ name, level }) => {
    const { scope, describe } = TROUBLES[name];
    return `${scope === 'member' ? sick : 'all'}: ${describe(level)}`;
  });
  return [workload, ...parts].join('; ');
}
