/** Records a backup of every kind that a release can write; `make-data` calls it. */

import { mkdirSync, readdirSync, statSync, truncateSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { connect, type ZooKeeperClient } from '@zabra/client';
import { freePorts } from '#server/host/free-ports.test-kit.js';
import { ChangingEnsemble } from '../process/changing-ensemble.ts';
import type { Release } from '../process/releases.ts';
import { waitFor } from '../process/wait-for.ts';
import { DEADLINE_MS, run, runDuring } from './command.ts';
import { contentsAt } from './contents.ts';
import { type KeptBackup, keepBackups, SUBTREE } from './kept-backups.ts';

type Point = Pick<KeptBackup, 'at' | 'contents'>;

/** Far more than the transactions take. */
const LOG_BYTES_MAX = 64 << 10;
const READ_AND_ADMIN = 17;
/** The first name is of a backup with one snapshot and a log, the second of one with several. */
const SCHEDULES = { continuous: '1h', scheduled: '2s' };

export async function makeBackups(release: Release): Promise<void> {
  await ChangingEnsemble.run([release], async (ensemble) => {
    await ensemble.start(1, [ensemble.line(1)], ['preAllocSize=64']).waitUntilServing();
    const server = ensemble.connectString(1);
    const home = join(ensemble.directory, 'backups');
    mkdirSync(home);
    await using zk = await connect(server);
    await zk.create(SUBTREE, 'root');
    const index: KeptBackup[] = [];
    // Release 0.1.0 has only `zabra k8s backup`.
    const hasSnapshots = release !== 'zabra-0.1.0';
    const points = hasSnapshots ? await record(release, zk, server, home) : [];
    if (!hasSnapshots) await write(zk, server, 'only');
    const latest = { at: null, contents: await contentsAt(server + SUBTREE) };
    const [quorum, election] = await freePorts(2);
    const ports = [`--quorum-port=${quorum}`, `--election-port=${election}`];
    await run(release, 'k8s', 'backup', `--server=${server}`, `--to=${home}/k8s`, ...ports);
    const made = readdirSync(`${home}/k8s`).find((name) => name.startsWith('zookeeper-'));
    index.push({ kind: 'k8s backup', path: `k8s/${made}`, ...latest });
    if (hasSnapshots) {
      for (const path of ['one.snapshot', 'one.snapshot.gz', 'saves/']) {
        await run(release, 'snapshot', 'save', server, join(home, path));
        index.push({ kind: `snapshot save to ${path}`, path, ...latest });
      }
      mkdirSync(`${home}/restored`);
      writeFileSync(`${home}/restored/myid`, '1\n');
      await run(release, 'snapshot', 'restore', `${home}/one.snapshot`, `${home}/restored`);
      index.push({ kind: 'restored directory', path: 'restored', ...latest });
      for (const path of Object.keys(SCHEDULES)) {
        index.push({ kind: `${path} backup`, path, ...latest });
      }
      index.push({ kind: 'point in time', path: 'continuous', ...(points[0] as Point) });
    }
    shortenPadding(home);
    keepBackups(release, home, index);
    console.log(`backups: ${index.length}`);
  });
}

/** Writes znodes while both schedules run, and returns the state after each round. */
async function record(release: Release, zk: ZooKeeperClient, server: string, home: string) {
  const points: Point[] = [];
  const names = Object.keys(SCHEDULES) as (keyof typeof SCHEDULES)[];
  const caughtUp = (znode: string) =>
    waitFor(`"${znode}" in the backups`, DEADLINE_MS, () =>
      Promise.all(names.map((name) => run(release, 'tree', 'ls', `${home}/${name}:${znode}`))),
    );
  const snapshotCount = (): number =>
    readdirSync(`${home}/scheduled`, { recursive: true, encoding: 'utf8' }).filter((name) =>
      /snapshot\.[0-9a-f]+(?:\.gz)?$/.test(name),
    ).length;
  const save = (name: keyof typeof SCHEDULES) => {
    return ['snapshot', 'save', server, join(home, name), '--schedule', SCHEDULES[name]];
  };
  await runDuring(release, save('continuous'), () =>
    runDuring(release, save('scheduled'), async () => {
      await caughtUp(SUBTREE);
      for (const round of ['first', 'second']) {
        const before = snapshotCount();
        points.push(await write(zk, server, round));
        await caughtUp(`${SUBTREE}/${round}/last`);
        await waitFor('a scheduled snapshot', DEADLINE_MS, () => snapshotCount() > before);
      }
    }),
  );
  return points;
}

/** The backup observer pads its log with 64 MiB of zeros, which are not worth recording. */
function shortenPadding(home: string): void {
  for (const name of readdirSync(home, { recursive: true, encoding: 'utf8' })) {
    const file = join(home, name);
    const isPadded = /version-2\/log\./.test(name) && statSync(file).size > LOG_BYTES_MAX;
    if (isPadded) truncateSync(file, LOG_BYTES_MAX);
  }
}

async function write(zk: ZooKeeperClient, server: string, name: string): Promise<Point> {
  const path = `${SUBTREE}/${name}`;
  await zk.create(path, 'pässword');
  await zk.create(`${path}/bytes`, Uint8Array.of(0, 255, 10));
  await zk.create(`${path}/item-`, null, { sequential: true });
  await zk.create(`${path}/read-only`, '', {
    acl: [{ scheme: 'world', id: 'anyone', perms: READ_AND_ADMIN }],
  });
  await zk.multi([
    { op: 'setData', path: SUBTREE, data: name },
    { op: 'delete', path: `${path}/item-0000000001` },
  ]);
  const { stat } = await zk.create2(`${path}/last`);
  return { at: `0x${stat.czxid.toString(16)}`, contents: await contentsAt(server + SUBTREE) };
}
