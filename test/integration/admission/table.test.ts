/**
 * Checks the recorded admission table: its size, its share of refusals, and that
 * `docs/reference/tls.md` explains every row in which Zabra differs.
 */

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { expectTable } from '../../local/tidy/generated-table.ts';
import { belongsTo, readRecording } from './recording.ts';
import { type Outcome, SERVERS } from './suite.ts';
import { SUITES } from './suites.ts';

const ROWS = SUITES.flatMap((suite) => {
  return [...readRecording(suite)].map(([key, row]) => {
    const [zabra, older, newer] = SERVERS.map((server) => row[server]);
    return { suite, key, zabra, older, newer };
  });
});
type Row = (typeof ROWS)[number];

function isAdmitted(outcome: Outcome | undefined): boolean {
  return outcome?.startsWith('admitted') === true;
}

/** Whether Zabra differs from both Apache versions, or admits a client that the newer refuses. */
function standsOut({ zabra, older, newer }: Row): boolean {
  return (zabra !== older && zabra !== newer) || (isAdmitted(zabra) && !isAdmitted(newer));
}

function keysOf(rows: readonly Row[]): string[] {
  return rows.map(({ key }) => key);
}

test('every row belongs to a scenario and has an outcome for each server', () => {
  const incomplete = ROWS.filter(({ suite, key, ...outcomes }) => {
    const isKnown = suite.scenarios.some((scenario) => belongsTo(key, scenario));
    return !isKnown || Object.values(outcomes).includes(undefined);
  });
  assert.deepEqual(keysOf(incomplete), []);
});

test('the table has at least 150 rows, and all servers refuse at least half of them', () => {
  const refused = ROWS.filter(({ zabra, older, newer }) => {
    return [zabra, older, newer].every((outcome) => outcome === 'refused');
  });
  const counts = `${refused.length} of ${ROWS.length} rows are refused`;
  assert.ok(ROWS.length >= 150 && refused.length * 2 >= ROWS.length, counts);
});

test('each server admits and refuses someone on each port', () => {
  for (const port of ['client', 'quorum', 'election', 'admin']) {
    const rows = ROWS.filter(({ key }) => key.startsWith(`${port} | `));
    for (const column of ['zabra', 'older', 'newer'] as const) {
      assert.equal(new Set(rows.map((row) => isAdmitted(row[column]))).size, 2, port);
    }
  }
});

test('every row in which Zabra differs has a documented reason', () => {
  const unexplained = ROWS.filter(standsOut).filter(({ suite, key }) => {
    return !suite.differences.some(({ rows }) => rows.test(key));
  });
  assert.deepEqual(keysOf(unexplained), []);
});

test('docs/reference/tls.md lists the differences, and each of them still exists', () => {
  const lines = SUITES.flatMap((suite) => {
    return suite.differences.map(({ rows: pattern, reason }) => {
      const rows = ROWS.filter((row) => row.suite === suite && pattern.test(row.key));
      const different = rows.filter(standsOut);
      assert.notEqual(different.length, 0, `No row differs for ${pattern}`);
      const admitsMore = different.some(({ zabra, older, newer }) => {
        return isAdmitted(zabra) && !(isAdmitted(older) && isAdmitted(newer));
      });
      const ports = new Set(different.map(({ key }) => key.split(' | ')[0]));
      return `| ${[...ports].join(', ')} | ${admitsMore ? 'yes' : 'no'} | ${reason} |`;
    });
  });
  const head = ['| port | Zabra admits more | difference |', '| --- | --- | --- |'];
  expectTable('docs/reference/tls.md', 'admission', [...head, ...lines].join('\n'));
});
