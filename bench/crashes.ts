/**
 * Counts what Curator and kazoo notice when the leader is killed under their pipelined writes, with
 * Zabra and with Apache. It fails if clients of Zabra notice more than one crash in 25.
 *
 *   npm run bench -- crashes     --rounds N (50)
 */

import { execFileSync } from 'node:child_process';
import { parseArgs } from 'node:util';
import {
  type CrashRound,
  crashLeaders,
  isUnnoticed,
} from '../test/integration/interop/leader-crashes.ts';
import { ROOT } from '../test/integration/process/server-process.ts';
import { numberOf } from './figures.ts';

const UNNOTICED_PART_MIN = 24 / 25;

const { values } = parseArgs({ options: { rounds: { type: 'string', default: '50' } } });
const count = numberOf('--rounds', values.rounds, 1);

execFileSync('bash', ['test/integration/interop/install-peers.sh'], {
  cwd: ROOT,
  stdio: 'inherit',
});
const rows = [
  'servers | unnoticed rounds | Curator suspended | latch lost | kazoo suspended | writes | failed',
  '--- | --- | --- | --- | --- | --- | ---',
];
for (const kind of ['zabra', 'apache-3.9.5'] as const) {
  const rounds: CrashRound[] = [];
  await crashLeaders(kind, count, (round) => {
    rounds.push(round);
    console.error(`${kind}: round ${rounds.length} of ${count}: ${JSON.stringify(round)}`);
  });
  const having = (key: keyof CrashRound) => rounds.filter((round) => round[key] > 0).length;
  const total = (key: keyof CrashRound) => rounds.reduce((sum, round) => sum + round[key], 0);
  const unnoticed = rounds.filter(isUnnoticed).length;
  const losses = [having('curatorLosses'), having('latchLosses'), having('kazooLosses')];
  const writes = [total('acknowledged'), total('failed')];
  rows.push([kind, `${unnoticed} of ${count}`, ...losses, ...writes].join(' | '));
  if (kind === 'zabra' && unnoticed < count * UNNOTICED_PART_MIN) process.exitCode = 1;
}
for (const row of rows) console.log(`| ${row} |`);
