/**
 * Checks that each Apache ZooKeeper security advisory in SECURITY.md has a test whose name
 * contains its ID, or a sentence on why it does not apply. Also checks that every advisory that a
 * test names is in that document.
 */

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { namedTests } from './client-traps.ts';
import { readSources } from './sources.ts';

const ID = /CVE-\d{4}-\d+/g;
const ROW = /^\| \[?(CVE-\d{4}-\d+)\b.*\|$/gm;
const NOT_APPLICABLE = /\| Not applicable: [^|]{20,}\|$/;

const sources = readSources();
const page = sources.find(({ path }) => path === 'SECURITY.md')?.text ?? '';
const rows = new Map([...page.matchAll(ROW)].map(([row, id = '']) => [id, row]));
const tested = new Set(
  sources
    .filter(({ path }) => path.endsWith('.test.ts'))
    .flatMap(namedTests)
    .flatMap(({ name }) => name.match(ID) ?? []),
);

test('every advisory in SECURITY.md has a test, or is marked as not applicable', () => {
  assert.notEqual(rows.size, 0, 'SECURITY.md has no table of advisories');
  const untested = [...rows].filter(([id, row]) => !tested.has(id) && !NOT_APPLICABLE.test(row));
  assert.deepEqual(
    untested.map(([id]) => id),
    [],
  );
});

test('every advisory that a test names is in SECURITY.md', () => {
  assert.deepEqual(
    [...tested].filter((id) => !rows.has(id)),
    [],
  );
});
