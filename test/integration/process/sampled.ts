/** Halves a slow table of cases in CI. `npm run night -- interop` runs all of them. */

/** Every other row if ZABRA_SAMPLE_SEED is set, which `.ci/run` derives from the commit. */
export function sampled<Row>(rows: readonly Row[], offset = 0): readonly Row[] {
  const seed = process.env['ZABRA_SAMPLE_SEED'];
  if (seed === undefined) return rows;
  return rows.filter((_, index) => (index + offset + Number(seed)) % 2 === 0);
}
