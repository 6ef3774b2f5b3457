/** Tests the test runner itself, on small suites in a temporary checkout. */

import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { ROOT } from '../../integration/process/server-process.ts';

const testOf = (body = '') => `test('one', (t) => { record(); ${body} });`;

/** `bodies` has the code of each file below `test`; null is a source that was not compiled. */
function checkoutWith(t: TestContext, bodies: Readonly<Record<string, string | null>>) {
  const cwd = mkdtempSync(join(tmpdir(), 'zabra-runner-'));
  t.after(() => rmSync(cwd, { recursive: true }));
  const write = (path: string, text: string) => {
    mkdirSync(dirname(join(cwd, path)), { recursive: true });
    writeFileSync(join(cwd, path), text);
  };
  write('package.json', '{ "type": "module" }');
  for (const [name, body] of Object.entries(bodies)) {
    write(`test/${name}.test.ts`, '');
    const compiled = `import { appendFileSync } from 'node:fs';
      import { test } from 'node:test';
      const record = () => appendFileSync('ran', '${name} ');
      ${body}`;
    if (body !== null) write(`test/dist/${name}.test.js`, compiled);
  }
  return (seed: number, ...args: string[]) => {
    write('ran', '');
    const env = { ...process.env, ZABRA_SAMPLE_SEED: String(seed) };
    const command = [join(ROOT, 'scripts/run-tests.mjs'), ...args];
    const options = { cwd, env, encoding: 'utf8' } as const;
    const { status, stdout, stderr } = spawnSync(process.execPath, command, options);
    const ran = readFileSync(join(cwd, 'ran'), 'utf8').split(' ').filter(Boolean).toSorted();
    return { status, counts: stdout.trimEnd().split('\n').at(-1), ran, stderr };
  };
}

const LATER = 'await new Promise((resolve) => setTimeout(resolve, 200));';
const FAILS = testOf('throw new Error()');
const FAULTY: Readonly<Record<string, string | null>> = {
  fails: FAILS,
  'is skipped': testOf('t.skip()'),
  'fails after an await': `test('early', () => {}); ${LATER} ${FAILS}`,
  'exits early': testOf('process.exit(0)'),
  'has no test': 'record()',
  'was not compiled': null,
};

for (const [what, body] of Object.entries(FAULTY)) {
  test(`a file that ${what} fails the run, and is not retried`, (t) => {
    const { status, ran } = checkoutWith(t, { faulty: body, good: testOf() })(0, 'test');
    assert.deepEqual([status, ran], [1, body === null ? ['good'] : ['faulty', 'good']]);
  });
}

test('files that share a process are all counted', (t) => {
  const bodies = { 'local/tidy/a': testOf(), 'local/tidy/b': LATER + testOf() + FAILS };
  assert.equal(checkoutWith(t, bodies)(0, 'test').counts, '2 passed, 1 failed');
});

test('eight samples cover each file once', (t) => {
  const names = [...'abcdefghi', 'never'];
  const run = checkoutWith(t, Object.fromEntries(names.map((name) => [name, testOf()])));
  const args = ['test/a.test.ts', '--sample', 'test', '--except', 'test/never.test.ts'];
  const samples = Array.from({ length: 8 }, (_, index) => run(1000 * index, ...args));
  assert.deepEqual(
    samples.map(({ status, ran }) => `${status} ${ran}`),
    [...'bihgfedc'].map((name) => `0 a,${name}`),
  );
});

test('--one-in sets the size of a sample, and must be a count', (t) => {
  const run = checkoutWith(t, Object.fromEntries([...'abcd'].map((name) => [name, testOf()])));
  const sample = (seed: number, period: string): string => {
    const { status, ran } = run(seed, '--one-in', period, 'test/a.test.ts', '--sample', 'test');
    return `${status} ${ran}`;
  };
  assert.deepEqual([sample(0, '2'), sample(1000, '2'), sample(0, '0')], ['0 a,b,d', '0 a,c', '2 ']);
});

test('--name selects tests and suites, and fails if it selects nothing or a skipped test', (t) => {
  const run = checkoutWith(t, {
    a: `import { describe } from 'node:test';
      test('apple', record);
      test('skipped', (t) => t.skip());
      describe('citrus', () => { test('lemon', record); test('lime', record); });`,
    b: `${LATER} test('pear', record); test('rotten', () => { throw new Error(); });`,
  });
  const outcomes = ['Apple|pear', 'citrus', 'lime', 'rotten', 'skipped', 'plum'].map((name) => {
    const { status, counts, ran } = run(0, 'test', '--name', name);
    return `${status}: ${counts}: ${ran}`;
  });
  assert.deepEqual(outcomes, [
    '0: 2 passed, 0 failed: a,b',
    '0: 2 passed, 0 failed: a,a',
    '0: 1 passed, 0 failed: a',
    '1: 0 passed, 1 failed: ',
    '1: 0 passed, 1 failed: ',
    '1: 0 passed, 0 failed: ',
  ]);
});

test('a path may be typed in any form, and a wrong one is explained', (t) => {
  const run = checkoutWith(t, { 'fruit/apple': testOf(), other: testOf() });
  for (const path of ['./test/fruit/', 'test/../test/fruit/apple.test.ts', 'test/fruit/*']) {
    assert.deepEqual(run(0, path).ran, ['fruit/apple'], path);
  }
  for (const [args, advice] of [
    [['apple'], 'test/fruit/apple.test.ts'],
    [['test/dist/fruit/apple.test.js'], 'test/fruit/apple.test.ts'],
    [['test/fruit/aple.test.ts'], 'test/fruit\n'],
    [['test', '--test-name-pattern', 'one'], '--name PATTERN'],
    [['test', '--name', '('], '--name PATTERN'],
  ] as const) {
    const { status, stderr, ran } = run(0, ...args);
    assert.deepEqual([status, ran], [2, []]);
    assert.ok(stderr.includes(advice) && !stderr.includes('    at '), stderr);
  }
});

test('the summary of a run repeats why a test failed', () => {
  const script = `. scripts/parts.sh
    part one printf 'before\\nnot ok first\\nits reason\\n\\nafter\\n0 passed, 1 failed\\n'
    part two true
    parts_end`;
  const { status, stdout } = spawnSync('bash', ['-euc', script], { cwd: ROOT, encoding: 'utf8' });
  assert.deepEqual(
    [status, stdout.split('\n\n').at(-1)],
    [1, 'not ok first\nits reason\n1 passed, 1 failed\n'],
  );
});
