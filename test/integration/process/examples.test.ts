/** Checks that the programs in examples/ behave as their README describes. */

import assert from 'node:assert/strict';
import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';
import { after, before, it } from 'node:test';
import { TestEnsemble } from './ensemble.ts';
import { ROOT } from './server-process.ts';
import { waitFor } from './wait-for.ts';

const DEADLINE_MS = 60_000;

let ensemble: TestEnsemble;
const children: ChildProcess[] = [];

before(async () => {
  // Sessions last at most 20 ticks.
  ensemble = await TestEnsemble.create({ kinds: ['zabra'], tickTimeMs: 250 });
  await ensemble.start();
});
after(async () => {
  for (const child of children) child.kill('SIGKILL');
  await ensemble.end();
});

function run(name: string, ...args: readonly string[]) {
  const env = { ...process.env, ZK_SERVERS: ensemble.connectString };
  const child = spawn(process.execPath, [join(ROOT, 'examples', name), ...args], { env });
  children.push(child);
  let output = '';
  for (const stream of [child.stdout, child.stderr]) stream.on('data', (text) => (output += text));
  const closed = once(child, 'close');
  return {
    child,
    says: (text: string) => waitFor(`"${text}"`, DEADLINE_MS, () => output.includes(text)),
    async exits(signal?: NodeJS.Signals): Promise<void> {
      if (signal !== undefined) child.kill(signal);
      assert.deepEqual(await closed, [0, null], output);
    },
  };
}

it('leader.mjs: the next candidate takes over', async () => {
  const first = run('leader.mjs', 'a');
  await first.says('I lead');
  const second = run('leader.mjs', 'b');
  await second.says('Leader: a');
  await first.exits('SIGINT');
  await Promise.all([second.says('I lead'), second.says('Leader: b')]);
  await second.exits('SIGINT');
});

it('jobs.mjs: the jobs of a killed worker go to the next worker', async () => {
  await run('jobs.mjs', 'one', 'two').exits();
  const first = run('jobs.mjs');
  first.child.stdout.once('data', () => first.child.kill('SIGKILL'));
  await first.says('Starting one');
  const second = run('jobs.mjs');
  await Promise.all([second.says('Done with one'), second.says('Done with two')]);
  await second.exits('SIGINT');
});

it('settings.mjs: a watcher sees each setting', async () => {
  const watcher = run('settings.mjs');
  await watcher.says('Settings: {}');
  await run('settings.mjs', 'workers', '4').exits();
  await run('settings.mjs', 'mode', 'fast').exits();
  await watcher.says('{"workers":"4","mode":"fast"}');
  await watcher.exits('SIGINT');
});
