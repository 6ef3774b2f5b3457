/**
 * Tests the Kubernetes probes over real connections. Liveness depends on neither the quorum nor the
 * disk, readiness means that clients are served, and probes are not logged.
 */

import assert from 'node:assert/strict';
import { rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, it } from 'node:test';
import { connect } from '@zabra/client';
import { TestEnsemble } from './ensemble.ts';
import { runningMs } from './running-clock.ts';
import { stoppedBy } from './test-disk.ts';
import { namedBy, writeNames } from './test-names.ts';
import { waitFor } from './wait-for.ts';

const PROBES = ['/live', '/started', '/ready', '/quorum', '/metrics'];
/** The time limit for a probe; Kubernetes' default is one second. */
const PROBE_MS_MAX = 1000;
/** A probe that waited for a quorum or for the disk would never be answered. */
const DEADLINE_MS = 20_000;

async function probe(port: number, path: string): Promise<Response> {
  const sinceMs = runningMs();
  const signal = AbortSignal.timeout(DEADLINE_MS);
  const answer = await fetch(`http://127.0.0.1:${port}${path}`, { signal });
  const tookMs = runningMs() - sinceMs;
  assert.ok(tookMs <= PROBE_MS_MAX, `${path} took ${tookMs} ms`);
  return answer;
}

async function codes(port: number): Promise<number[]> {
  const answers = await Promise.all(PROBES.map((path) => probe(port, path)));
  await Promise.all(answers.map((answer) => answer.arrayBuffer()));
  return answers.map(({ status }) => status);
}

interface View {
  readonly code: number;
  readonly reason: string;
  readonly unreachable: readonly string[];
}

async function readView(port: number): Promise<View> {
  const answer = await probe(port, '/quorum');
  return { ...((await answer.json()) as Omit<View, 'code'>), code: answer.status };
}

describe('the health port of a server', { concurrency: 1 }, () => {
  it('reports live but not ready without a quorum, and lists unreachable members', async () => {
    const hostsOf = (sid: number) => [`member-${sid}.test`];
    await TestEnsemble.run({ kinds: ['zabra', 'zabra', 'zabra'], hostsOf }, async (ensemble) => {
      const names = join(ensemble.directory, 'names');
      writeNames(names, { 'member-1.test': '127.0.0.1', 'member-2.test': '127.0.0.1' });
      for (const server of ensemble.servers) Object.assign(server.environment, namedBy(names));
      const [first] = ensemble.servers;
      const [port] = ensemble.healthPorts;
      assert.ok(first !== undefined && port !== undefined);
      first.start();
      const view = await waitFor('both others to be named', 20_000, async () => {
        const found = await readView(port);
        return found.unreachable.length === 2 ? found : null;
      });
      assert.equal(view.code, 503);
      assert.match(view.reason, /No leader is known.*server 2 at member-2\.test:\d+: .*REFUSED/);
      assert.match(view.reason, /server 3 at member-3\.test:\d+: .*resolve "member-3\.test"/);
      assert.deepEqual(await codes(port), [200, 200, 503, 503, 200]);
      ensemble.servers[1]?.start();
      await first.waitUntilServing();
      assert.deepEqual(await codes(port), [200, 200, 200, 200, 200]);
      // The log is written by another thread, and is complete only once the server has exited.
      await first.end('SIGTERM');
      const told = first.log().match(/Cannot reach server 3/g);
      assert.equal(told?.length, 1, 'once, not at each attempt');
    });
  });

  it('logs nothing', async () => {
    await TestEnsemble.run({ kinds: ['zabra'] }, async (ensemble) => {
      await ensemble.start();
      const [port] = ensemble.healthPorts;
      const [server] = ensemble.servers;
      assert.ok(server !== undefined && port !== undefined);
      await codes(port);
      await waitFor('the start to be over', 10_000, () =>
        server.log().includes('Wrote a snapshot'),
      );
      const before = server.log();
      for (let count = 0; count < 100; count++) await codes(port);
      assert.equal((await probe(port, '/nothing')).status, 404);
      assert.equal(server.log(), before);
    });
  });

  it('reports live and answers immediately while the disk is stalled', async () => {
    await TestEnsemble.run({ kinds: ['zabra'] }, async (ensemble) => {
      const file = join(ensemble.directory, 'disk-stopped');
      const [server] = ensemble.servers;
      const [port] = ensemble.healthPorts;
      assert.ok(server !== undefined && port !== undefined);
      Object.assign(server.environment, stoppedBy(file));
      await ensemble.start();
      const zk = await connect(ensemble.connectString, { sessionTimeoutMs: 30_000 });
      writeFileSync(file, '');
      let isDone = false;
      const write = zk.create('/late').then(() => {
        isDone = true;
        return true;
      });
      for (let count = 0; count < 20; count++) {
        assert.deepEqual(await codes(port), [200, 200, 200, 200, 200]);
      }
      assert.equal(isDone, false, 'the disk does not stand still');
      rmSync(file);
      assert.ok(await write);
      await zk.close();
    });
  });
});
