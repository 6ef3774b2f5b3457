/** Tests the help command, and the messages for mistakes on the command line. */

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

for (const [line, expected] of [
  ['help nope', /unknown command 'nope'/],
  ['tree find --kind Persistent ./tree.yaml', /Allowed choices are persistent, /],
  ['tree find --name a --name b ./tree.yaml', /^Using only the last --name\n/],
  ['status --admin-port abc', /expected a whole number/],
  ['snapshot save absent.snapshot copy.snapshot', /there is no such file/],
  ['doctor --jsno zoo.cfg', /Unknown option "--jsno"/],
  ['recover --bakup x zoo.cfg', /Unknown option "--bakup"/],
] as const) {
  it(`names the mistake in zabra ${line}`, async () => {
    const program = runZabra(...line.split(' '));
    assert.notEqual((await program.ended).code, 0);
    assert.match(program.err, expected);
  });
}
