/** Checks that the sample driver in ARCHITECTURE.md runs and prints the output shown after it. */

import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { test } from 'node:test';
import { expectTable, ROOT } from './generated-table.ts';

test('the driver in ARCHITECTURE.md runs, and prints the output on the page', () => {
  const code = /```js\n(.*?)\n```/s.exec(readFileSync(`${ROOT}ARCHITECTURE.md`, 'utf8'))?.[1];
  assert.ok(code !== undefined, 'ARCHITECTURE.md has no driver');
  const args = ['--input-type=module', '--eval', code];
  const printed = execFileSync(process.execPath, args, { cwd: ROOT, encoding: 'utf8' });
  expectTable('ARCHITECTURE.md', 'driver', `\`\`\`text\n${printed}\`\`\``);
});
