/**
 * `first-steps.js DIRECTORY ENVIRONMENT`, for `main.ts`: the README's start command, its first
 * steps and Ctrl-C, as a newcomer.
 */

import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { createServer } from 'node:net';
import { join } from 'node:path';
import { askSrvr } from '../../integration/process/four-letter-word.ts';
import { ROOT } from '../../integration/process/server-process.ts';
import { waitFor } from '../../integration/process/wait-for.ts';
import { ManualPage } from '../manual/manual-page.ts';
import { assertNoWarnings, Newcomer, signalGroup } from './newcomer.ts';

const START_MS_MAX = 600_000;
const STOP_MS_MAX = 60_000;

const [, , directory = '', environment = ''] = process.argv;
for (const signal of ['SIGINT', 'SIGTERM'] as const) process.once(signal, () => process.exit(1));
const readme = new ManualPage('README.md');
const [, addresses = ''] =
  /Clients connect to `([^`]+)`/.exec(readFileSync(join(ROOT, readme.file), 'utf8')) ?? [];
const ports = addresses.split(',').map((address) => Number(address.split(':')[1]));
assert.equal(ports.length, 3);
// Make sure that no command reaches an unrelated server on these ports.
await assertFree(ports);

const newcomer = new Newcomer(directory, JSON.parse(environment) as NodeJS.ProcessEnv);
const ensemble = newcomer.start(readme.block('npm start'));
let hasEnded = false;
ensemble.child.once('close', () => {
  hasEnded = true;
});

const modes = await waitFor('three serving servers', START_MS_MAX, async () => {
  const found = await Promise.all(ports.map((port) => askSrvr(port, 'Mode')));
  return hasEnded || !found.includes(null) ? found : null;
});
assert.deepEqual(modes.toSorted(), ['follower', 'follower', 'leader']);

for (const step of readme.block('create /hello').split(/^\$ /m).slice(1)) {
  const [line = '', ...expected] = step.trimEnd().split('\n');
  const printed = (await newcomer.run(line)).split('\n');
  assert.deepEqual(
    expected.filter((one) => one !== '...' && !printed.includes(one)),
    [],
    line,
  );
}

signalGroup(ensemble.child, 'SIGINT');
await waitFor('the exit after Ctrl-C', STOP_MS_MAX, () => hasEnded);
// npm passes the signal on to its own caller.
assert.match(String(await ensemble.ended), /^(?:0|130|SIGINT)$/);
assertNoWarnings(ensemble.output());
await assertFree(ports);
for (const sid of [1, 2, 3]) {
  const log = readFileSync(join(newcomer.checkout, `data/server-${sid}/server.log`), 'utf8');
  assert.match(log, /stopping gracefully/);
  assert.doesNotMatch(log, / - ERROR /);
}
assert.equal(await newcomer.run('git status --porcelain'), '', 'expected a clean checkout');

async function assertFree(all: readonly number[]): Promise<void> {
  for (const port of all) {
    await new Promise((resolve, reject) => {
      const server = createServer().once('error', reject);
      server.listen(port, '127.0.0.1', () => server.close(resolve));
    });
  }
}
