/**
 * Checks that `docs/internals/compatibility.md` matches the differential test's tables of
 * exceptions.
 */

import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, it } from 'node:test';
import { ROOT } from '../process/server-process.ts';
import { SECTIONS } from './sections.ts';

const page = readFileSync(join(ROOT, 'docs/internals/compatibility.md'), 'utf8');

/** Rows of the table under a heading. */
function rowsUnder(heading: string): string[] {
  const start = page.indexOf(`\n### ${heading}\n`);
  assert.ok(start >= 0, `There is no section "${heading}"`);
  const end = page.indexOf('\n#', start + 2);
  return page
    .slice(start, end < 0 ? undefined : end)
    .split('\n')
    .filter((line) => line.startsWith('| `'));
}

describe('docs/internals/compatibility.md', () => {
  for (const [heading, table] of SECTIONS) {
    it(`lists what is "${heading}", and why`, () => {
      const wanted = table.map(({ name, reason }) => `| \`${name}\` | ${reason} |`);
      assert.deepEqual(rowsUnder(heading), wanted);
    });
  }

  it('lists every name once', () => {
    const names = SECTIONS.flatMap(([, table]) => table.map(({ name }) => name));
    assert.equal(new Set(names).size, names.length);
  });
});
