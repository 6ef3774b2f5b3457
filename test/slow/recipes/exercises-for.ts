/** Selects the exercises for a seed. Five consecutive seeds cover all of them. */

import type { Exercise } from './exercise.ts';
import { allHolds } from './holds.ts';
import { allThings } from './shared-things.ts';

const AT_ONCE = 3;

export function exercisesFor(seed: number): readonly Exercise[] {
  const all = [...allHolds(), ...allThings()];
  const first = seed * AT_ONCE;
  return Array.from(
    { length: AT_ONCE },
    (_, index) => all[(first + index) % all.length] as Exercise,
  );
}
