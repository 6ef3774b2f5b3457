/**
 * Measures the CPU time of idle members. Ensembles of three run side by side, without clients.
 * Each leader of Zabra is then frozen repeatedly, to time a failover that begins while all sleep.
 *
 *   npm run bench -- idle
 *     --peer RELEASE    also measures an earlier release, such as zabra-0.5.0
 *     --metrics         opens the Prometheus port of every server
 *     --warm-up S (40)  --seconds S (10)  --rounds N (3)  --freezes N (15)
 */

import { setTimeout as sleep } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import { TestEnsemble } from '../test/integration/process/ensemble.ts';
import type { ServerKind } from '../test/integration/process/server-process.ts';
import { ioThreads } from './conditions.ts';
import { median, numberOf } from './figures.ts';
import { APACHE, peerOf } from './peer.ts';
import { idleMsPerSecond } from './process-usage.ts';

const { values } = parseArgs({
  options: {
    metrics: { type: 'boolean', default: false },
    peer: { type: 'string' },
    'warm-up': { type: 'string', default: '40' },
    seconds: { type: 'string', default: '10' },
    freezes: { type: 'string', default: '15' },
    rounds: { type: 'string', default: '3' },
  },
});
const warmUpSeconds = numberOf('--warm-up', values['warm-up'], 0);
const seconds = numberOf('--seconds', values.seconds, 1);
const roundCount = numberOf('--rounds', values.rounds, 1);
const freezeCount = numberOf('--freezes', values.freezes, 0);

const systems: [name: string, kind: ServerKind, environment?: Record<string, string>][] = [
  ['zabra', 'zabra'],
  ['zabra, 2 I/O threads', 'zabra', ioThreads(2)],
  [APACHE, APACHE],
];
if (values.peer !== undefined) systems.push([values.peer, peerOf(values.peer).kind]);

/** The median of the rounds, for each of these processes on average, in ms for each second. */
async function usageOf(pids: readonly number[]): Promise<string> {
  const rounds: number[] = [];
  while (rounds.length < roundCount) rounds.push(await idleMsPerSecond(pids, seconds * 1000));
  return median(rounds).toFixed(1);
}

/** The median time until another member leads. It is read from the logs, which wakes nobody. */
async function failoverOf(ensemble: TestEnsemble): Promise<string> {
  const times: number[] = [];
  const electionCount = (): number =>
    ensemble.servers.flatMap((one) => one.log().match(/LEADING - LEADER ELECTION/g) ?? []).length;
  while (times.length < freezeCount) {
    const leader = await ensemble.leader();
    // The random part spreads the freezes over the interval between heartbeats.
    await sleep(1500 + 1000 * Math.random());
    const [before, startMs] = [electionCount(), performance.now()];
    leader.freeze(true);
    while (electionCount() === before) await sleep(5);
    times.push(performance.now() - startMs);
    await leader.end('SIGKILL');
    leader.start();
    await leader.waitUntilServing();
  }
  return times.length === 0 ? '' : median(times).toFixed(0);
}

const ensembles: TestEnsemble[] = [];
try {
  for (const [, kind, environment = {}] of systems) {
    // The fixture opens the health port only for this build.
    const extra = kind === 'zabra' ? ['zabra.healthPort=-1'] : [];
    const options = { environment, extra, withMetrics: values.metrics };
    const ensemble = await TestEnsemble.create({ kinds: [kind, kind, kind], ...options });
    ensembles.push(ensemble);
    await ensemble.start();
  }
  const usages = await Promise.all(
    ensembles.map(async (ensemble) => {
      const leader = await ensemble.leader();
      const followers = ensemble.servers.filter((one) => one !== leader).map(({ pid }) => pid);
      await sleep(warmUpSeconds * 1000);
      return await Promise.all([usageOf([leader.pid]), usageOf(followers)]);
    }),
  );
  const rows = systems.map(async ([name, kind], index) => {
    const failover = kind === APACHE ? '' : await failoverOf(ensembles[index] as TestEnsemble);
    return [name, ...(usages[index] ?? []), failover];
  });
  const heads = ['system', 'leader, ms of CPU each second', 'follower', 'failover, ms'];
  for (const cells of [heads, heads.map(() => '---'), ...(await Promise.all(rows))]) {
    console.log(`| ${cells.join(' | ')} |`);
  }
} finally {
  for (const ensemble of ensembles) await ensemble.end();
}
