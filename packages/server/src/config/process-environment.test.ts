/** Tests that `envi` shows every name that Apache's servers show. */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import { test } from 'node:test';
import { processSurroundings } from './process-environment.ts';

const GOLDEN = new URL('../../../../test/golden/operations/4lw/', import.meta.url);
const MIB = 1024 * 1024;

/** The names in a recorded `envi` reply, after the heading and version that the command adds. */
function namesIn(file: string): string[] {
  const lines = fs.readFileSync(new URL(file, GOLDEN), 'utf8').trimEnd().split('\n');
  return lines.slice(2).map((line) => line.slice(0, line.indexOf('=')));
}

for (const file of ['envi-leader.txt', 'envi-leader-3.8.txt']) {
  test(`the environment has the names of ${file} in their order`, () => {
    const environment = processSurroundings(0).environment();
    const wanted = namesIn(file);
    const names = environment.map(([name]) => name).filter((name) => wanted.includes(name));
    assert.deepEqual(names, wanted);
  });
}

test('the environment does not claim that Java is installed', () => {
  const environment = new Map(processSurroundings(512 * MIB).environment());
  assert.equal(environment.get('java.version'), '<NA>');
  assert.equal(environment.get('node.version'), process.version);
  assert.equal(environment.get('os.memory.max'), '512MB');
  assert.match(environment.get('os.memory.total') ?? '', /^[1-9]\d*MB$/);
});
