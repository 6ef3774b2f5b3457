/**
 * Checks that docs/reference/metrics.md lists exactly the `zabra_` metrics that running processes
 * export: a leader, a follower and an observer with TLS and I/O threads, a proxy and a backup.
 */

import assert from 'node:assert/strict';
import { appendFileSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { it } from 'node:test';
import { connect } from '@zabra/client';
import { freePort } from '#server/host/free-ports.test-kit.js';
import { Authority, CN, writePem } from '#server/io/tls/certificates.test-kit.js';
import { DEADLINE_MS, SESSION, schedule, stop } from './backup-fixture.ts';
import { PATIENT, TestEnsemble } from './ensemble.ts';
import { askWord } from './four-letter-word.ts';
import { ProxyProcess } from './proxy-process.ts';
import { ROOT } from './server-process.ts';
import { waitFor } from './wait-for.ts';

const PAGE = readFileSync(join(ROOT, 'docs/reference/metrics.md'), 'utf8');
const DOCUMENTED = new Set(PAGE.match(/(?<=^\| `)zabra_\w+(?=` \| (?:gauge|counter|summary) )/gm));

async function scrape(port: number): Promise<string[]> {
  const text = await (await fetch(`http://127.0.0.1:${port}/metrics`)).text();
  return text.match(/(?<=^# TYPE )zabra_\w+/gm) ?? [];
}

/** `mntr` puts keys and the parts of a summary, such as `avg_`, before the metric's name. */
async function askMntr(port: number): Promise<string[]> {
  return (await askWord(port, 'mntr')).match(/(?<=^zk_\S*)zabra_\w+(?=\t)/gm) ?? [];
}

function enableTls({ directory, servers }: TestEnsemble): void {
  const authority = new Authority();
  const holder = authority.issue({ subject: [[CN, 'member']], ips: ['127.0.0.1'] });
  const lines = [
    'client.portUnification=true',
    `ssl.keyStore.location=${writePem(directory, 'member.pem', holder)}`,
    `ssl.trustStore.location=${writePem(directory, 'ca.pem', authority.pem)}`,
  ];
  for (const { configFile } of servers) appendFileSync(configFile, `${lines.join('\n')}\n`);
}

it('the metrics page lists exactly the zabra_ metrics of running processes', async (t) => {
  const kinds = ['zabra', 'zabra', 'zabra'] as const;
  const extra = [...PATIENT, 'zabra.ioThreads=1'];
  await TestEnsemble.run({ kinds, observers: [3], extra }, async (ensemble) => {
    const { servers, healthPorts, connectString, directory } = ensemble;
    enableTls(ensemble);
    await ensemble.start();
    const modes = await Promise.all(servers.map((server) => server.mode()));
    assert.deepEqual(modes.toSorted(), ['follower', 'leader', 'observer']);
    const backupPort = await freePort();
    const flags = ['--metrics', `127.0.0.1:${backupPort}`];
    const backup = await schedule(connectString, join(directory, 'backup'), ...flags);
    t.after(() => backup.process.kill('SIGKILL'));
    await backup.until(/Serving \/metrics/, DEADLINE_MS);
    await using proxy = await ProxyProcess.start(connectString);
    await using client = await connect(proxy.connectString, SESSION);
    // Only a quota that is almost used has a metric with its path.
    for (const path of ['/team', '/zookeeper/quota/team']) await client.create(path);
    await client.create('/zookeeper/quota/team/zookeeper_limits', 'count=1,bytes=-1');
    await client.create('/zookeeper/quota/team/zookeeper_stats', 'count=0,bytes=0');

    const exported = new Set<string>();
    const unseen = () => [...DOCUMENTED].filter((name) => !exported.has(name));
    // The timing metrics appear only after some seconds of writes.
    const collect = async (): Promise<boolean> => {
      await Promise.all(Array.from({ length: 20 }, () => client.setData('/', 'x')));
      const lists = await Promise.all([
        ...[...healthPorts, proxy.healthPort, backupPort].map(scrape),
        ...servers.map(({ clientPort }) => askMntr(clientPort)),
      ]);
      for (const names of lists) assert.notEqual(names.length, 0);
      for (const name of lists.flat()) exported.add(name);
      return unseen().length === 0;
    };
    await waitFor('every documented metric', DEADLINE_MS, collect, 200).catch((cause: unknown) => {
      throw new Error(`No process exports ${unseen().join(', ')}`, { cause });
    });
    assert.deepEqual([...exported].toSorted(), [...DOCUMENTED].toSorted());
    await stop(backup);
  });
});
