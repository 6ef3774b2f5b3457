/** Measures the start, reports, snapshots, synchronization and idle members on a large tree. */

import { hash } from 'node:crypto';
import { rmSync } from 'node:fs';
import type { TestEnsemble } from '../../test/integration/process/ensemble.ts';
import { askWord } from '../../test/integration/process/four-letter-word.ts';
import { idleMsPerSecond, residentBytesOf } from '../process-usage.ts';
import { directoryOf, secondsToStart, writeSnapshot } from '../stored-tree.ts';
import { type Batch, cycleUs, firstOf, withEnsembles } from './servers.ts';
import { type Subject, type Sweep, sizesFrom } from './sweep.ts';

interface Row extends Omit<Subject, 'size'> {
  /** All servers are running before and after a round. */
  round(ensemble: TestEnsemble, ms: number): Promise<number>;
}

const ZNODE_COUNT = 100_000;
const START_MS = 300_000;
const IDLE_MS_MIN = 2000;
/** Apache refuses a header whose password has spaces, as that of the tests does. */
const LOGIN = 'super:password';
const OPTIONS = {
  withAdmin: true,
  extra: [
    `DigestAuthenticationProvider.superDigest=super:${hash('sha1', LOGIN, 'base64')}`,
    'admin.rateLimiterIntervalInMS=0',
  ],
};

async function get(url: string, headers: Record<string, string> = {}): Promise<number> {
  const response = await fetch(url, { headers });
  if (!response.ok) throw new Error(`${url} answered with the status ${response.status}`);
  await response.arrayBuffer();
  return 1;
}

function commandUrl({ adminPorts }: TestEnsemble, command: string): string {
  return `http://127.0.0.1:${adminPorts[0]}/commands/${command}`;
}

function report(name: string, batchOf: (ensemble: TestEnsemble) => Batch): Row {
  return {
    name: `${name} with N znodes`,
    unit: 'CPU µs',
    warmsUp: true,
    round: (ensemble, ms) => cycleUs(firstOf(ensemble).pid, [batchOf(ensemble)], ms),
  };
}

const STANDALONE: readonly Row[] = [
  ...['srvr', 'stat', 'mntr', 'cons', 'dump', 'dirs'].map((word) =>
    report(word, (ensemble) => () => askWord(firstOf(ensemble).clientPort, word).then(() => 1)),
  ),
  ...['monitor', 'stats', 'connections'].map((command) =>
    report(`AdminServer ${command}`, (ensemble) => () => get(commandUrl(ensemble, command))),
  ),
  // The Apache server of the tests lacks the Prometheus provider. `monitor` has the same metrics.
  report('Prometheus metrics', (ensemble) => {
    const own = `http://127.0.0.1:${ensemble.healthPorts[0]}/metrics`;
    return () => get(firstOf(ensemble).kind === 'zabra' ? own : commandUrl(ensemble, 'monitor'));
  }),
  report('AdminServer snapshot', (ensemble) => {
    return () => get(commandUrl(ensemble, 'snapshot'), { Authorization: `digest ${LOGIN}` });
  }),
  // This comes last, because it undoes the warm-up.
  {
    name: 'start with N znodes',
    unit: 'ms',
    round: async (ensemble) => {
      await firstOf(ensemble).end('SIGKILL');
      return 1000 * (await secondsToStart(firstOf(ensemble)));
    },
  },
];

const pidsOf = ({ servers }: TestEnsemble): number[] => servers.map(({ pid }) => pid);

const MEMBERS: readonly Row[] = [
  {
    name: 'CPU of an idle member with N znodes',
    unit: 'CPU ms/s',
    warmsUp: true,
    round: (ensemble, ms) => idleMsPerSecond(pidsOf(ensemble), Math.max(ms, IDLE_MS_MIN)),
  },
  {
    name: 'memory of an idle member with N znodes',
    unit: 'MB',
    round: async (ensemble) => Math.max(...pidsOf(ensemble).map(residentBytesOf)) / 1e6,
  },
  {
    name: 'synchronizing an empty member with N znodes',
    unit: 'ms',
    round: async (ensemble) => {
      const leader = await ensemble.leader();
      const follower = ensemble.servers.find((one) => one !== leader) ?? leader;
      await follower.end('SIGKILL');
      rmSync(directoryOf(follower), { recursive: true });
      return 1000 * (await secondsToStart(follower));
    },
  },
];

async function measure(sweep: Sweep, serverCount: number, rows: readonly Row[]): Promise<void> {
  for (const size of rows.length > 0 ? sizesFrom(ZNODE_COUNT) : []) {
    await withEnsembles(serverCount, OPTIONS, async (ensembles) => {
      for (const ensemble of ensembles) {
        for (const server of ensemble.servers) writeSnapshot(server, size);
        await ensemble.start(START_MS);
      }
      const warming = rows.filter(({ warmsUp }) => warmsUp === true);
      for (const row of warming) {
        const ms = sweep.options.warmUpMs / warming.length;
        for (const ensemble of ensembles) await row.round(ensemble, ms);
      }
      for (const row of rows) {
        await sweep.compare({ ...row, size }, ensembles, (one) => {
          return row.round(one, sweep.options.roundMs);
        });
      }
    });
  }
}

export async function sweepLargeTrees(sweep: Sweep): Promise<void> {
  await measure(sweep, 1, sweep.select(STANDALONE));
  await measure(sweep, 3, sweep.select(MEMBERS));
}
