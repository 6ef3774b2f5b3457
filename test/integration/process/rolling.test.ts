/**
 * Reproduces what Kubernetes does to a set of three: pods start before their names resolve, and a
 * rolling update replaces them from the highest ordinal to the lowest.
 */

import assert from 'node:assert/strict';
import { join } from 'node:path';
import { describe, it } from 'node:test';
import { connect } from '@zabra/client';
import { type EnsembleOptions, PATIENT, TestEnsemble } from './ensemble.ts';
import { askWord } from './four-letter-word.ts';
import { readQuorum } from './health.ts';
import { runningMs } from './running-clock.ts';
import { oneIn } from './sampled.ts';
import { namedBy, writeNames } from './test-names.ts';
import { waitFor } from './wait-for.ts';
import { longestGapMs, Writer } from './writer.ts';

const THREE = ['zabra', 'zabra', 'zabra'] as const;
const SESSION_TIMEOUT_MS = 10_000;
const DEADLINE_MS = 30_000;
/** The time limit from when the names resolve until there is a leader. */
const START_MS_MAX = 3000;
/** The time limit for a shutdown, well within a pod's grace period of 30 s. */
const END_MS_MAX = 5000;
const CHANGES_MAX = 2;

async function withServers(
  options: Partial<EnsembleOptions>,
  use: (ensemble: TestEnsemble) => Promise<void>,
): Promise<void> {
  await TestEnsemble.run({ kinds: THREE, ...options }, use);
}

async function isReady(port: number): Promise<boolean> {
  return (await fetch(`http://127.0.0.1:${port}/ready`)).status === 200;
}

describe('three pods that start', { concurrency: 1 }, () => {
  it('answer ruok without a quorum, and all become ready after an empty start', async () => {
    await withServers({}, async (ensemble) => {
      const [first, ...others] = ensemble.servers;
      assert.ok(first !== undefined);
      first.start();
      await waitFor('imok', DEADLINE_MS, async () => {
        return (await askWord(first.clientPort, 'ruok')) === 'imok';
      });
      for (const server of others) server.start();
      for (const port of ensemble.healthPorts) {
        await waitFor('a server that is ready', DEADLINE_MS, () => isReady(port));
      }
    });
  });

  it('have a leader within 3 s of the moment that a majority resolves', async () => {
    const hostsOf = (sid: number): readonly string[] => [`zk-${sid - 1}.test`];
    await withServers({ hostsOf }, async (ensemble) => {
      const [first, second] = ensemble.servers;
      assert.ok(first !== undefined && second !== undefined);
      const files = ensemble.servers.map((server, index) => {
        const file = join(ensemble.directory, `names-${index}`);
        writeNames(file, { [`zk-${index}.test`]: '127.0.0.1' });
        Object.assign(server.environment, namedBy(file));
        server.start();
        return file;
      });
      // Wait until every server's retry backoff has reached its maximum.
      const sinceMs = runningMs();
      await waitFor('pauses that have grown', DEADLINE_MS, () => runningMs() - sinceMs > 8000);
      const majority = { 'zk-0.test': '127.0.0.1', 'zk-1.test': '127.0.0.1' };
      for (const file of files.slice(0, 2)) writeNames(file, majority);
      const resolvedMs = runningMs();
      await Promise.all([first, second].map((server) => server.waitUntilServing(DEADLINE_MS)));
      const tookMs = runningMs() - resolvedMs;
      assert.ok(tookMs < START_MS_MAX, `it took ${tookMs} ms`);
    });
  });
});

describe('a rolling update of three pods', { concurrency: 1 }, () => {
  for (const ordinal of oneIn(3, [0, 1, 2])) {
    it(`changes the leader twice at most and keeps a session, zk-${ordinal} leading`, async () => {
      const extra = ['4lw.commands.whitelist=*,rqld', ...PATIENT];
      await withServers({ extra }, async (ensemble) => {
        await ensemble.start();
        await makeLeader(ensemble, ordinal);
        const client = await connect(ensemble.connectString, {
          sessionTimeoutMs: SESSION_TIMEOUT_MS,
        });
        const session = client.sessionId;
        await client.create('/roll');
        const writer = new Writer(client, '/roll');
        writer.start(20);
        const changes = await roll(ensemble, (count) => {
          return waitFor(`${count} more writes`, DEADLINE_MS, () => {
            return writer.acknowledged.length > count;
          });
        });
        await writer.stop();
        assert.equal(client.sessionId, session);
        const { children } = await client.getChildren('/roll');
        const found = new Set(children);
        for (const number of writer.acknowledged) assert.ok(found.has(`n-${number}`));
        assert.ok(changes <= CHANGES_MAX, `the leader changed ${changes} times`);
        assert.ok(longestGapMs(writer.acknowledgedMs, writer.startedMs) < SESSION_TIMEOUT_MS);
        await client.close();
      });
    });
  }
});

async function makeLeader(ensemble: TestEnsemble, ordinal: number): Promise<void> {
  const server = ensemble.servers[ordinal];
  assert.ok(server !== undefined);
  for (const port of ensemble.healthPorts) {
    await waitFor('a server that is ready', DEADLINE_MS, () => isReady(port));
  }
  await waitFor('the leader that was asked for', DEADLINE_MS, async () => {
    if ((await server.mode()) === 'leader') return true;
    await askWord(server.clientPort, 'rqld');
    return false;
  });
}

/**
 * Restarts the servers in StatefulSet order and returns the number of leader changes. Stopping the
 * leader must cause exactly one change, and nothing else may cause any.
 */
async function roll(
  ensemble: TestEnsemble,
  progress: (count: number) => Promise<unknown>,
): Promise<number> {
  const before = await epochOf(ensemble);
  let epoch = before;
  let count = 0;
  for (const ordinal of [2, 1, 0]) {
    const server = ensemble.servers[ordinal];
    const port = ensemble.healthPorts[ordinal];
    assert.ok(server !== undefined && port !== undefined);
    if ((await ensemble.leader()) === server) epoch++;
    const sinceMs = runningMs();
    assert.equal(await server.end('SIGTERM'), 143);
    assert.ok(runningMs() - sinceMs < END_MS_MAX, 'a pod that ends');
    server.start();
    await waitFor('the pod to be ready again', DEADLINE_MS, () => isReady(port));
    count += 10;
    await progress(count);
    assert.equal(await epochOf(ensemble), epoch, `the epoch after the end of zk-${ordinal}`);
  }
  return epoch - before;
}

/** The epoch that all members agree on; each new leader starts a new one. */
async function epochOf(ensemble: TestEnsemble): Promise<number> {
  return await waitFor('one epoch', DEADLINE_MS, async () => {
    const views = await Promise.all(ensemble.healthPorts.map(readQuorum));
    const [first] = views;
    const isOne = views.every((view) => view.serving && view.currentEpoch === first?.currentEpoch);
    return isOne ? first?.currentEpoch : null;
  });
}
