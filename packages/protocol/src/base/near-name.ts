/**
 * Finds the known name that is closest to an unknown one by edit distance. Use it only for
 * suggestions in messages, never to correct input silently.
 */

/**
 * Returns null if no name is close enough.
 * @example nearName('ephemral', ['sequential', 'ephemeral']) // 'ephemeral'
 */
export function nearName(unknown: string, names: readonly string[]): string | null {
  const wanted = unknown.toLowerCase();
  let nearest: string | null = null;
  let fewest = Number.POSITIVE_INFINITY;
  for (const name of names) {
    const known = name.toLowerCase();
    const isPart = wanted.length > 2 && (known.includes(wanted) || wanted.includes(known));
    const edits = isPart ? 1 : editDistance(wanted, known);
    // Up to half of the letters may differ, so `sequence` matches `sequential`.
    if (edits < fewest && edits * 2 <= Math.max(wanted.length, known.length)) {
      nearest = name;
      fewest = edits;
    }
  }
  return nearest;
}

/** Levenshtein distance: the number of insertions, deletions and substitutions. */
function editDistance(from: string, to: string): number {
  let row = Array.from({ length: to.length + 1 }, (_, index) => index);
  for (let at = 1; at <= from.length; at++) {
    const next = [at];
    for (let other = 1; other <= to.length; other++) {
      const replaced = (row[other - 1] as number) + (from[at - 1] === to[other - 1] ? 0 : 1);
      next.push(Math.min(replaced, (row[other] as number) + 1, (next[other - 1] as number) + 1));
    }
    row = next;
  }
  return row[to.length] as number;
}
