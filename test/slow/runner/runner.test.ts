/** Tests the test runner itself, on small suites in a temporary checkout. */

import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { ROOT } from './generated-table.ts';

/** `bodies` has the test of each file below `test`; null is a source that was not compiled. */
function checkoutWith(t: TestContext, bodies: Readonly<Record<string, string | null>>) {
  const cwd = mkdtempSync(join(tmpdir(), 'zabra-runner-'));
  t.after(() => rmSync(cwd, { recursive: true }));
  const write = (path: string, text: string) => {
    mkdirSync(dirname(join(cwd, path)), { recursive: true });
    writeFileSync(join(cwd, path), text);
  };
  for (const [name, body] of Object.entries(bodies)) {
    write(`test/${name}.test.ts`, '');
    const record = `require('node:fs').appendFileSync('ran', '${name} ');`;
    const compiled = `require('node:test')('${name}', (t) => { ${record} ${body} });`;
    if (body !== null) write(`test/dist/${name}.test.js`, compiled);
  }
  return (seed: number, ...args: string[]) => {
    write('ran', '');
    const env = { ...process.env, ZABRA_SAMPLE_SEED: String(seed) };
    const command = [`${ROOT}scripts/run-tests.mjs`, ...args];
    const { status, stdout } = spawnSync(process.execPath, command, { cwd, env, encoding: 'utf8' });
    const ran = readFileSync(join(cwd, 'ran'), 'utf8').split(' ').filter(Boolean).toSorted();
    return { status, counts: stdout.trimEnd().split('\n').at(-1), ran };
  };
}

test('a test that fails, is skipped, crashes or is missing fails the run, and runs once', (t) => {
  const run = checkoutWith(t, {
    crashes: 'process.exit(3)',
    fails: 'throw new Error()',
    missing: null,
    passes: '',
    skips: 't.skip()',
    'local/tidy/fails': 'throw new Error()',
    'local/tidy/passes': '',
  });
  assert.deepEqual(run(0, 'test'), {
    status: 1,
    counts: '2 passed, 5 failed',
    ran: ['crashes', 'fails', 'local/tidy/fails', 'local/tidy/passes', 'passes', 'skips'],
  });
});

test('four samples cover each file once', (t) => {
  const run = checkoutWith(t, { a: '', b: '', c: '', d: '', e: '', never: '' });
  const args = ['test/a.test.ts', '--sample', 'test', '--except', 'test/never.test.ts'];
  const samples = [0, 1000, 2000, 3000].map((seed) => run(seed, ...args).ran.join());
  assert.deepEqual(samples.toSorted(), ['a,b', 'a,c', 'a,d', 'a,e']);
});
