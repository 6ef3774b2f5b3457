/** Checks that no benchmark can compare Zabra with an Apache server that is slowed down. */

import assert from 'node:assert/strict';
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { ROOT, serverJvmOptions } from '../test/integration/process/server-process.ts';

test('G2: outside the test runner, Apache runs with its production settings', () => {
  assert.deepEqual(serverJvmOptions({}), ['-Xmx1000m', '-XX:+UseG1GC']);
});

test('G2: no benchmark tunes a JVM itself', () => {
  const tuning = readdirSync(join(ROOT, 'bench'), { recursive: true, encoding: 'utf8' })
    .filter((name) => /^(?!dist\/).*(?<!\.test)\.ts$/.test(name))
    .filter((name) => /-XX:|SHORT_LIVED_JVM/.test(readFileSync(join(ROOT, 'bench', name), 'utf8')));
  assert.deepEqual(tuning, []);
});
