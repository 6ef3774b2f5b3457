/**
 * `zabra status` and the console name each injected cause and its member, and nothing on a healthy
 * ensemble. ZABRA_REPETITIONS and ZABRA_HEALTHY_SECONDS make the tests longer. Needs root.
 */

import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { availableParallelism } from 'node:os';
import { it } from 'node:test';
import { setTimeout as pause } from 'node:timers/promises';
import { connect, type ZooKeeperClient } from '@zabra/client';
import { runZabra } from '#server/host/program.test-kit.js';
import type { Finding } from '#server/remote/findings.js';
import { ProxiedEnsemble } from '../../integration/chaos/proxied-ensemble.ts';
import { ConsoleProcess, type Visitor } from '../../integration/console/console-process.ts';
import { PATIENT, TestEnsemble } from '../../integration/process/ensemble.ts';
import { oneIn } from '../../integration/process/sampled.ts';
import { waitFor } from '../../integration/process/wait-for.ts';
import { INJECTIONS, type Injection, type Scene } from './injections.ts';

const REPETITIONS = Number(process.env['ZABRA_REPETITIONS'] ?? 1);
const HEALTHY_MS = 1000 * Number(process.env['ZABRA_HEALTHY_SECONDS'] ?? 16);
const NAMED_MS_MAX = 30_000;
const POLL_MS = 500;

interface Watched extends Omit<Scene, 'victim' | 'sid'> {
  readonly ensemble: TestEnsemble;
  readonly visitor: Visitor;
}

const namesOf = (findings: readonly Finding[]): string[] =>
  findings.map(({ cause, sid }) => `${cause} ${sid}`);

async function statusOf({ connectString }: TestEnsemble) {
  const program = runZabra('status', '--json', connectString);
  const { code } = await program.ended;
  return { code, findings: JSON.parse(program.out).findings as Finding[] };
}

/** About 50 writes of 1 KiB and 50 reads a second. */
async function work(client: ZooKeeperClient, path: string, signal: AbortSignal): Promise<void> {
  const data = new Uint8Array(1024);
  await client.create(path, data);
  while (!signal.aborted) {
    // A fault may disconnect the client, or make the servers refuse the write.
    await Promise.allSettled([client.setData(path, data), client.getData(path), pause(20)]);
  }
}

/** Runs `use` on three members behind proxies, with a console and a working client for each. */
async function watched(prepare: Injection['prepare'], use: (parts: Watched) => Promise<void>) {
  await TestEnsemble.run(
    { kinds: ['zabra', 'zabra', 'zabra'], extra: PATIENT },
    async (ensemble) => {
      const [network, over] = [new ProxiedEnsemble(), new AbortController()];
      const { signal } = over;
      const clients: ZooKeeperClient[] = [];
      let running: ConsoleProcess | undefined;
      try {
        await network.interpose(ensemble);
        for (const server of ensemble.servers) prepare?.(server);
        await ensemble.start();
        for (const { clientPort } of ensemble.servers) {
          const client = await connect(`127.0.0.1:${clientPort}`);
          clients.push(client);
          work(client, `/${clientPort}`, signal).catch(() => {});
        }
        const client = await connect(ensemble.connectString);
        clients.push(client);
        running = await ConsoleProcess.start([ensemble.connectString]);
        await use({ ensemble, network, client, signal, visitor: await running.visitor() });
      } finally {
        over.abort();
        for (const client of clients) client.abandon();
        await running?.stop();
        network.close();
      }
    },
  );
}

function testInjection(injection: Injection, repetition: number): void {
  const onLeader = injection.sparesLeader !== true && repetition % 2 === 0;
  const where = onLeader ? 'the leader' : 'a follower';
  it(`names ${injection.name}, on ${where} (${repetition})`, (test) =>
    watched(injection.prepare, async ({ ensemble, visitor, ...scene }) => {
      assert.deepEqual((await visitor.call('ensemble', {})).findings, []);
      const leader = await ensemble.leader();
      const victim = ensemble.servers.find((one) => (one === leader) === onLeader) ?? leader;
      const sid = ensemble.servers.indexOf(victim) + 1;
      await injection.inject({ ...scene, victim, sid });
      const startMs = performance.now();
      const firstShown = async () => {
        const { findings } = await visitor.call('ensemble', {});
        return findings.length > 0 ? findings : null;
      };
      const shown = await waitFor('a finding', NAMED_MS_MAX, firstShown, POLL_MS);
      const status = await statusOf(ensemble);
      assert.equal(status.code, Number(status.findings.some(({ isFault }) => isFault)));
      const findings = [...shown, ...status.findings];
      const elapsedMs = Math.round(performance.now() - startMs);
      test.diagnostic(`${elapsedMs} ms: ${findings.map(({ evidence }) => evidence).join('; ')}`);
      assert.deepEqual(namesOf(findings), Array(2).fill(`${injection.cause} ${sid}`));
      assert.ok(elapsedMs <= NAMED_MS_MAX);
    }));
}

function testHealth(): void {
  it('names nothing under a healthy load, of which the second half is on a busy machine', () =>
    watched(undefined, async ({ ensemble, visitor, signal }) => {
      const watch = async (): Promise<void> => {
        const endMs = performance.now() + HEALTHY_MS / 2;
        do {
          await pause(2000);
          assert.deepEqual((await visitor.call('ensemble', {})).findings, []);
          assert.deepEqual(await statusOf(ensemble), { code: 0, findings: [] });
        } while (performance.now() < endMs);
      };
      await watch();
      // Each exits when its standard input closes, even if this process is killed.
      const spin =
        'process.stdin.on("end", process.exit).resume(); (function f() { setImmediate(f) })()';
      for (let count = 0; count < 2 * availableParallelism(); count++) {
        spawn(process.execPath, ['-e', spin], { signal }).on('error', () => {});
      }
      await watch();
      // The silence must not come from a lack of measurements.
      const { members } = await visitor.call('ensemble', {});
      assert.ok(members.every(({ latency, syncMs }) => latency !== null && syncMs !== null));
    }));
}

for (const row of oneIn(INJECTIONS.length + 1, [...INJECTIONS, null])) {
  if (row === null) testHealth();
  else
    for (let repetition = 1; repetition <= REPETITIONS; repetition++)
      testInjection(row, repetition);
}
