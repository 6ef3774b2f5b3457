/** Checks that the specification chapters cited in comments and documents exist. */

import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { test } from 'node:test';
import { ROOT } from './generated-table.ts';
import { lineAt, readSources } from './sources.ts';

const PAGES = ['client-protocol', 'operations', 'quorum-protocol', 'storage-and-config'];
const NUMBER = String.raw`\d+(?:\.\d+)*`;
const BREAK = String.raw`\s(?:\* |// )?`;
/** A page and one chapter or more: `operations.md 7.4`, `client-protocol.md 3, 4 and 8.1`. */
const CITATION = new RegExp(
  `\\b(${PAGES.join('|')})\\.md${BREAK}(${NUMBER}(?:(?:,| and| to)${BREAK}${NUMBER})*)`,
  'g',
);

/** The section numbers in the page's headings. */
function chaptersOf(page: string): ReadonlySet<string> {
  const text = readFileSync(`${ROOT}docs/internals/spec/${page}.md`, 'utf8');
  return new Set([...text.matchAll(/^#+ ([\d.]*\d)\.? /gm)].map(([, number = '']) => number));
}

test('every cited chapter of the specification exists', () => {
  const chapters = new Map(PAGES.map((page) => [page, chaptersOf(page)]));
  const missing: string[] = [];
  let count = 0;
  for (const { path, text } of readSources()) {
    for (const { 0: citation, 1: page = '', 2: numbers = '', index } of text.matchAll(CITATION)) {
      for (const [number] of numbers.matchAll(new RegExp(NUMBER, 'g'))) {
        count++;
        const isThere = chapters.get(page)?.has(number) === true;
        if (!isThere) missing.push(`${path}:${lineAt(text, index)}  ${citation}`);
      }
    }
  }
  assert.deepEqual(missing, []);
  assert.ok(count > 300, `Only ${count} citations were found`);
});
