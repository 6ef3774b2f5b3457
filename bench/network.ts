/**
 * Applies the same network faults to Zabra and to Apache, and reports what clients noticed. Needs
 * root. `test/system/network/audience.ts` describes the clients.
 *
 *   npm run bench -- network     --rounds N (3)
 */

import { execFileSync } from 'node:child_process';
import { parseArgs } from 'node:util';
import { ROOT, type ServerKind } from '../test/integration/process/server-process.ts';
import * as faults from '../test/system/network/faults.ts';
import { median, numberOf } from './figures.ts';

const KINDS = ['zabra', 'apache-3.9.5'] as const;

const ON_THREE: Readonly<Record<string, faults.Fault>> = {
  'all packets lost for 0.8 s': faults.blip(800),
  'all packets lost for 2 s': faults.blip(2000),
  'all packets lost for 5 s': faults.blip(5000),
  'a follower stopped for 2.5 s': faults.followerStopped,
  'a follower cut off for 15 s': faults.followerCutOff,
  'the leader cut off for 15 s': faults.leaderCutOff,
  'the leader cannot receive for 15 s': faults.leaderDeaf,
  'the leader cut off and starved for 18 s': faults.leaderStarved,
};

const WITH_OBSERVER: Readonly<Record<string, faults.Fault>> = {
  'an observer receives 4 MB at 400 kB/s': faults.largeWrites,
  "an observer's link stalls for 2.5 s": faults.observerStalled,
};

const { values } = parseArgs({ options: { rounds: { type: 'string', default: '3' } } });
const rounds = numberOf('--rounds', values.rounds, 1);

async function measure(kind: ServerKind): Promise<Map<string, faults.Outcome[]>> {
  const outcomes = new Map<string, faults.Outcome[]>();
  for (const [options, table] of [
    [faults.three(kind), ON_THREE],
    [faults.withObserver(kind), WITH_OBSERVER],
  ] as const) {
    await faults.withTrials(options, async (attempt) => {
      for (let round = 0; round < rounds; round++) {
        for (const [name, fault] of Object.entries(table)) {
          const outcome = await attempt(fault);
          console.error(`${kind}, ${name}: ${JSON.stringify(outcome)}`);
          outcomes.set(name, [...(outcomes.get(name) ?? []), outcome]);
        }
      }
    });
  }
  return outcomes;
}

/** The median, and the range if the rounds differ. */
function shown(figures: readonly number[], digits: number): string {
  const [middle, least, most] = [median(figures), Math.min(...figures), Math.max(...figures)].map(
    (figure) => figure.toFixed(digits),
  );
  return least === most ? `${middle}` : `${middle} (${least}–${most})`;
}

const COLUMNS: readonly [title: string, figure: (one: faults.Outcome) => number, digits: number][] =
  [
    ['no service, s', (one) => one.outageMs / 1000, 1],
    ['disconnected, long sessions', (one) => one.writersLost.length + one.latchesLost.length, 0],
    ['disconnected, 5 s sessions', (one) => one.holdersLost.length, 0],
    ['two lock holders, s', (one) => one.overlapMs / 1000, 1],
  ];

execFileSync('bash', ['test/integration/interop/install-peers.sh'], { cwd: ROOT, stdio: 'ignore' });
// The loads are light and mostly wait, so both ensembles run at the same time.
const sides = await Promise.all(KINDS.map(measure));
console.log(`Each cell: ${KINDS.join(' / ')}`);
console.log(`| fault | ${COLUMNS.map(([title]) => title).join(' | ')} |`);
console.log(`| --- |${' --- |'.repeat(COLUMNS.length)}`);
for (const name of Object.keys({ ...ON_THREE, ...WITH_OBSERVER })) {
  const cells = COLUMNS.map(([, figure, digits]) =>
    sides.map((side) => shown((side.get(name) ?? []).map(figure), digits)).join(' / '),
  );
  console.log(`| ${name} | ${cells.join(' | ')} |`);
}
