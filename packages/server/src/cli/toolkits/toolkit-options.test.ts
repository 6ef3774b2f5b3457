/** Tests that the toolkits accept the same option syntax as Apache's. */

import assert from 'node:assert/strict';
import { it } from 'node:test';
import { parseToolkitOptions } from './toolkit-options.ts';

const parse = (line: string) =>
  parseToolkitOptions(line.split(' '), ['-c, --chop', '-z, --zxid <z>']);

for (const line of [
  '-c -z 7 log',
  '-cz7 log',
  'log -chop -zxid 7',
  '-c -z=7 log',
  '-c --zxid=7 log',
]) {
  it(`parses ${line}`, () => {
    assert.deepEqual(parse(line), { values: { chop: true, zxid: '7' }, positionals: ['log'] });
  });
}

it('refuses an unknown option and a missing value', () => {
  assert.throws(() => parse('-x log'), /unknown option/);
  assert.throws(() => parse('log -z'), /argument missing/);
});
