/**
 * Records the data directories of a release: a standalone server and a member of three, each killed
 * repeatedly under load, with a torn entry at the end of the log. The expected contents are what
 * that release reports after starting on a copy. It also records the release's backups.
 *
 * Usage: node test/dist/integration/releases/make-data.js zabra-0.3.0 [backups]
 */

import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { connect } from '@zabra/client';
import { freePorts } from '#server/host/free-ports.test-kit.js';
import { ChangingEnsemble, SUPER } from '../process/changing-ensemble.ts';
import { isRelease, RELEASES, type Release } from '../process/releases.ts';
import { ServerProcess } from '../process/server-process.ts';
import { CONTENTS, KeptHome, type KeptName, keepHome } from './kept-home.ts';
import { Load, SUPER_DIGEST } from './load.ts';
import { makeBackups } from './make-backups.ts';
import { tearLog } from './tear-log.ts';

const KILLS = 3;
const WRITES_BETWEEN = 250;
/** Produces many small files, and enables all kinds of znodes. */
const EXTRA = [
  'snapCount=300',
  'preAllocSize=64',
  'maxSessionTimeout=600000',
  'extendedTypesEnabled=true',
  'localSessionsEnabled=true',
  'localSessionsUpgradingEnabled=true',
];

async function makeAlone(release: Release): Promise<void> {
  const home = mkdtempSync(join(tmpdir(), 'zabra-make-'));
  const ports = await freePorts(2);
  const [clientPort, healthPort] = ports as [number, number];
  const configFile = join(home, 'zoo.cfg');
  const lines = [
    `dataDir=${home}/data`,
    `dataLogDir=${home}/log`,
    `clientPort=${clientPort}`,
    'clientPortAddress=127.0.0.1',
    `zabra.healthPort=${healthPort}`,
    `DigestAuthenticationProvider.superDigest=${SUPER_DIGEST}`,
    ...EXTRA,
  ];
  mkdirSync(join(home, 'data'));
  writeFileSync(configFile, `${lines.join('\n')}\n`);
  const server = new ServerProcess(release, configFile, `${home}.log`, clientPort);
  try {
    await killUnderLoad([server], `127.0.0.1:${clientPort}`);
    tearLog(join(home, 'log/version-2'));
    await keep(release, 'alone', home, ports);
  } finally {
    await server.end('SIGKILL');
    for (const path of [home, `${home}.log`]) rmSync(path, { recursive: true, force: true });
  }
}

/** Records the second member of an ensemble that grew to three, one server at a time. */
async function makeMember(release: Release): Promise<void> {
  const sids = [1, 2, 3];
  await ChangingEnsemble.run(
    sids.map(() => release),
    async (ensemble) => {
      const servers = sids.map((sid) => {
        const known = sids.filter((one) => one === 1 || one === sid);
        const health = `zabra.healthPort=${ensemble.port(sid, 'health')}`;
        const list = known.map((one) => ensemble.line(one));
        return ensemble.start(sid, list, [health, ...EXTRA]);
      });
      const first = ensemble.connectString(1);
      await Promise.all(servers.map((server) => server.waitUntilServing()));
      const client = await connect(first, { auth: [SUPER] });
      for (const sid of [2, 3]) await client.reconfig({ joining: ensemble.line(sid) });
      await client.close();
      await killUnderLoad(servers, ensemble.connectString(...sids));
      const home = join(ensemble.directory, 's2');
      tearLog(join(home, 'data/version-2'));
      const between = [2, 1, 3].flatMap((sid) => [
        ensemble.port(sid, 'quorum'),
        ensemble.port(sid, 'election'),
      ]);
      const others = [ensemble.port(1, 'client'), ensemble.port(3, 'client')];
      const own = [ensemble.port(2, 'client'), ensemble.port(2, 'health')];
      await keep(release, 'member', home, [...own, ...between, ...others]);
    },
  );
}

/** Repeatedly kills all servers at once under load, and leaves them stopped. */
async function killUnderLoad(servers: readonly ServerProcess[], at: string): Promise<void> {
  const start = async (): Promise<void> => {
    for (const server of servers) if (!server.running) server.start();
    await Promise.all(servers.map((server) => server.waitUntilServing()));
  };
  await start();
  const load = await Load.begin(at);
  for (let kill = 0; kill < KILLS; kill++) {
    if (kill > 0) await start();
    await load.progress(WRITES_BETWEEN);
    await Promise.all(servers.map((server) => server.end('SIGKILL')));
  }
  await load.end();
}

async function keep(
  release: Release,
  name: KeptName,
  directory: string,
  ports: readonly number[],
): Promise<void> {
  keepHome(release, name, directory, ports);
  const copy = await KeptHome.open(release, name);
  try {
    const { contents } = await copy.read(release);
    writeFileSync(join(directory, CONTENTS), contents);
    keepHome(release, name, directory, ports);
    console.log(`${name}: ${contents.split('\n').length - 2} znodes`);
  } finally {
    copy.close();
  }
}

const [, , asked = '', part] = process.argv;
if (!isRelease(asked))
  throw new Error(`Unknown release "${asked}": expected ${RELEASES.join(' or ')}`);
if (part !== 'backups') {
  await makeAlone(asked);
  await makeMember(asked);
}
await makeBackups(asked);
