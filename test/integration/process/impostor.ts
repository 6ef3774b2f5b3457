/**
 * Servers that must not be admitted: one that adds its own ID and line to an ensemble's member
 * list, and a member that starts from the files of another ensemble.
 */

import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { connect } from '@zabra/client';
import { freePorts } from '#server/host/free-ports.test-kit.js';
import { ChangingEnsemble } from './changing-ensemble.ts';
import type { TestEnsemble } from './ensemble.ts';
import { ServerProcess } from './server-process.ts';

/** Runs `use` with an extra server, configured by `myid` and `lines`, then stops that server. */
export async function withImpostor(
  ensemble: TestEnsemble,
  myid: number,
  lines: (own: readonly [client: number, quorum: number, election: number]) => string[],
  use: (impostor: ServerProcess) => Promise<void>,
): Promise<void> {
  const [client = 0, quorum = 0, election = 0, health = 0] = await freePorts(4);
  const home = join(ensemble.directory, `impostor-${myid}-${client}`);
  mkdirSync(join(home, 'data'), { recursive: true });
  writeFileSync(join(home, 'data', 'myid'), `${myid}\n`);
  const configFile = join(home, 'zoo.cfg');
  const anyConfig = ensemble.servers[0]?.configFile ?? '';
  const members = readFileSync(anyConfig, 'utf8')
    .split('\n')
    .filter((line) => line.startsWith('server.'));
  const text = [
    `dataDir=${join(home, 'data')}`,
    `tickTime=500`,
    'initLimit=10',
    'syncLimit=5',
    '4lw.commands.whitelist=*',
    'admin.enableServer=false',
    `zabra.healthPort=${health}`,
    ...members.filter((line) => !line.startsWith(`server.${myid}=`)),
    ...lines([client, quorum, election]),
  ];
  writeFileSync(configFile, `${text.join('\n')}\n`);
  const impostor = new ServerProcess('zabra', configFile, join(home, 'log'), client);
  impostor.start();
  try {
    await use(impostor);
  } finally {
    await impostor.end('SIGKILL');
  }
}

export function lineOf(sid: number, [client, quorum, election]: readonly number[]): string {
  return `server.${sid}=127.0.0.1:${quorum}:${election}:participant;127.0.0.1:${client}`;
}

/** Runs `use` with the data of another ensemble that has been through `epochs` epochs. */
export async function foreignData(
  epochs: number,
  use: (data: string) => Promise<void>,
): Promise<void> {
  await ChangingEnsemble.run(['zabra'], async (other) => {
    await other.startFirst();
    const zk = await connect(other.connectString(1));
    await zk.create('/of-another-ensemble', 'x');
    await zk.close();
    for (let epoch = 1; epoch < epochs; epoch++) {
      await other.server(1).end('SIGTERM');
      other.server(1).start();
      await other.server(1).waitUntilServing();
    }
    await other.server(1).end('SIGTERM');
    await use(join(dirname(other.server(1).configFile), 'data', 'version-2'));
  });
}
