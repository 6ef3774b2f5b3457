/** Chooses the cases that CI runs. Without ZABRA_SAMPLE_SEED, as at night, all cases run. */

import { RELEASES, type Release } from '../process/releases.ts';

const SEED = process.env['ZABRA_SAMPLE_SEED'];

export const IS_SAMPLED = SEED !== undefined;

/** One row in every `period`. Any `period` consecutive seeds cover all rows. */
export function oneIn<Row>(period: number, rows: readonly Row[], offset = 0): readonly Row[] {
  return rows.filter((_, index) => !IS_SAMPLED || (index + offset + Number(SEED)) % period === 0);
}

/** One of the releases. Tests with different offsets choose different releases. */
export function someReleases(offset: number, releases = RELEASES): readonly Release[] {
  return oneIn(releases.length, releases, offset);
}
