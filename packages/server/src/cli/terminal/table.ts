/** Lays out rows of text as aligned columns, for the tables that commands print. */

/** One long path must not widen every row of a table. */
const COLUMN_WIDTH_MAX = 256;

/** Pads every column except the last to a fixed width. Numeric columns are right-aligned. */
export function columns(
  rows: readonly (readonly string[])[],
  right: readonly number[] = [],
): string {
  const widths: number[] = [];
  for (const row of rows) {
    for (const [at, cell] of row.entries()) widths[at] = Math.max(widths[at] ?? 0, cell.length);
  }
  const line = (row: readonly string[]): string =>
    row
      .map((cell, at) => {
        const width = Math.min(widths[at] ?? 0, COLUMN_WIDTH_MAX);
        return right.includes(at) ? cell.padStart(width) : cell.padEnd(width);
      })
      .join('  ')
      .trimEnd();
  return rows.map((row) => `${line(row)}\n`).join('');
}
