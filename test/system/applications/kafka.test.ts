/** Two Kafka brokers that log in with SASL and protect their znodes, while members restart. */

import assert from 'node:assert/strict';
import { execFileSync, spawn } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { test } from 'node:test';
import { connect, type ZooKeeperClient } from '@zabra/client';
import { freePorts } from '#server/host/free-ports.test-kit.js';
import { TestEnsemble } from '../../integration/process/ensemble.ts';
import { CACHE, ROOT, SHORT_LIVED_JVM } from '../../integration/process/server-process.ts';
import { waitFor } from '../../integration/process/wait-for.ts';
import { ManualPage } from '../manual/manual-page.ts';
import { ApplicationProcess, withProcesses } from './application-process.ts';
import { DEADLINE_MS, restartMembers, threeMembers } from './member-faults.ts';

const JARS = join(CACHE, 'kafka/lib/*');
const JAVA = ['java', ...SHORT_LIVED_JVM, '-Xmx400m'];
const GUIDE = new ManualPage('docs/guides/applications.md');
const JAAS = GUIDE.block('user_kafka');
const SASL = GUIDE.block('authProvider.1');
const BROKER_IDS = [1, 2];
const MESSAGES_PER_TOPIC = 10;

test('Kafka keeps its controller and every acknowledged message', async (t) => {
  await TestEnsemble.run(threeMembers([SASL]), async (ensemble) => {
    const login = `-Djava.security.auth.login.config=${join(ensemble.directory, 'jaas.conf')}`;
    writeFileSync(join(ensemble.directory, 'jaas.conf'), JAAS);
    for (const { environment } of ensemble.servers) {
      Object.assign(environment, { SERVER_JVMFLAGS: login, JAVA_TOOL_OPTIONS: login });
    }
    await ensemble.start();
    await withProcesses('SIGKILL', async (processes) => {
      const ports = await freePorts(BROKER_IDS.length);
      for (const [index, id] of BROKER_IDS.entries()) {
        processes.push(startBroker(ensemble, login, id, ports[index] as number));
      }
      const before = await waitFor(
        'two brokers',
        DEADLINE_MS,
        () => asStranger(ensemble, roles),
        500,
      );
      using load = startLoad(ensemble.directory, ports);
      const acknowledged: string[] = [];
      const work = async () => {
        const topic = `topic-${acknowledged.length}`;
        const values = Array.from({ length: MESSAGES_PER_TOPIC }, (_, n) => `${topic}/${n}`);
        assert.equal(await load.ask(`write ${topic} ${values.join(' ')}`), 'ok');
        acknowledged.push(...values);
      };
      t.diagnostic(await restartMembers(ensemble, { sessionCount: BROKER_IDS.length, work }));
      assert.deepEqual((await load.ask('read'))?.split(' '), acknowledged.toSorted());
      assert.deepEqual(await asStranger(ensemble, roles), before);
      await asStranger(ensemble, assertProtected);
    });
  });
});

function startBroker(ensemble: TestEnsemble, login: string, id: number, port: number) {
  const { directory, connectString } = ensemble;
  const settings = [
    `broker.id=${id}`,
    `listeners=PLAINTEXT://127.0.0.1:${port}`,
    `log.dirs=${join(directory, `broker-${id}`)}`,
    'log.cleaner.enable=false',
    'min.insync.replicas=2',
    'auto.create.topics.enable=false',
    GUIDE.block('zookeeper.connect', { 'zk1:2181,zk2:2181,zk3:2181': connectString }),
  ];
  const file = join(directory, `broker-${id}.properties`);
  writeFileSync(file, settings.join('\n'));
  const command = [...JAVA, login, '-cp', JARS, 'kafka.Kafka', file];
  return new ApplicationProcess(directory, `broker-${id}`, command);
}

function startLoad(directory: string, ports: readonly number[]) {
  const source = join(ROOT, 'test/system/applications/KafkaLoad.java');
  execFileSync('javac', ['-proc:none', '-d', directory, '-cp', JARS, source]);
  const brokers = ports.map((port) => `127.0.0.1:${port}`).join();
  const quiet = '-Dorg.slf4j.simpleLogger.defaultLogLevel=error';
  const args = [...JAVA.slice(1), quiet, '-cp', `${directory}:${JARS}`, 'KafkaLoad', brokers];
  const child = spawn('java', args, { stdio: ['pipe', 'pipe', 'inherit'] });
  const lines = createInterface(child.stdout)[Symbol.asyncIterator]();
  return {
    /** Resolves to undefined if the program has failed. */
    async ask(line: string): Promise<string | undefined> {
      child.stdin.write(`${line}\n`);
      return (await lines.next()).value;
    },
    [Symbol.dispose]: () => void child.kill('SIGKILL'),
  };
}

async function asStranger<T>(ensemble: TestEnsemble, use: (zk: ZooKeeperClient) => Promise<T>) {
  await using zk = await connect(ensemble.connectString);
  return await use(zk);
}

/** The last change of each of these znodes. A new controller or a broker's new session moves it. */
async function roles(zk: ZooKeeperClient): Promise<bigint[]> {
  const paths = ['controller', 'controller_epoch', ...BROKER_IDS.map((id) => `brokers/ids/${id}`)];
  const znodes = await Promise.all(paths.map((path) => zk.getData(`/kafka/${path}`)));
  return znodes.map(({ stat }) => stat.mzxid);
}

async function assertProtected(zk: ZooKeeperClient): Promise<void> {
  const topic = '/kafka/brokers/topics/topic-0';
  const { acl } = await zk.getACL(topic);
  assert.deepEqual(acl.map(({ scheme, id }) => `${scheme}:${id}`).toSorted(), [
    'sasl:kafka',
    'world:anyone',
  ]);
  await assert.rejects(zk.setData(topic, 'overwritten'), { code: 'NOAUTH' });
  await assert.rejects(zk.delete('/kafka/controller'), { code: 'NOAUTH' });
}
