/**
 * Chooses the rows of a slow table that CI runs. `.ci/run` derives ZABRA_SAMPLE_SEED from the
 * commit. Without that variable, as at night, all rows run.
 */

const SEED = process.env['ZABRA_SAMPLE_SEED'];

export const IS_SAMPLED = SEED !== undefined;

/** One row in every `period`. Any `period` consecutive seeds cover all rows. */
export function oneIn<Row>(period: number, rows: readonly Row[], offset = 0): readonly Row[] {
  return rows.filter((_, index) => !IS_SAMPLED || (index + offset + Number(SEED)) % period === 0);
}

/** Every other row. */
export function sampled<Row>(rows: readonly Row[], offset = 0): readonly Row[] {
  return oneIn(2, rows, offset);
}
