/** Chooses the releases that CI tests. Without ZABRA_SAMPLE_SEED, as at night, all are tested. */

import { RELEASES, type Release } from '../process/releases.ts';
import { oneIn } from '../process/sampled.ts';

/** One of the releases. Tests with different offsets choose different releases. */
export function someReleases(offset: number, releases = RELEASES): readonly Release[] {
  return oneIn(releases.length, releases, offset);
}
