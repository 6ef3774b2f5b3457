/** Tests that `zabra help help` explains the help command, and that its examples work. */

import assert from 'node:assert/strict';
import { it } from 'node:test';
import { runZabra } from '../host/program.test-kit.ts';

async function output(args: readonly string[]): Promise<string> {
  const program = runZabra(...args);
  assert.deepEqual([(await program.ended).code, program.err], [0, '']);
  return program.out;
}

it('zabra help help explains the help command, with examples that work', async () => {
  const text = await output(['help', 'help']);
  assert.match(text, /^Usage: zabra help \[command\.\.\.\]\n/);
  const examples = text.match(/(?<=^ {2}zabra )help.*$/gm) ?? [];
  assert.equal(examples.length, 3);
  for (const example of examples) {
    const usage = `Usage: zabra${example.slice('help'.length)} `;
    assert.ok((await output(example.split(' '))).startsWith(usage), example);
  }
});
