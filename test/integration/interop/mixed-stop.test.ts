/**
 * Tests the graceful stop of a Zabra leader with Apache followers, which do not support leadership
 * transfer. The leader stops accepting requests, commits its proposals, and closes the links after
 * the last COMMIT; then the others elect a leader. So its log has no entry that the others lack.
 */

import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { connect, type ZooKeeperClient } from '@zabra/client';
import type { EnsembleOptions } from '../process/ensemble.ts';
import { askWord } from '../process/four-letter-word.ts';
import { runningMs } from '../process/running-clock.ts';
import { waitFor } from '../process/wait-for.ts';
import { MixedEnsemble } from './mixed-ensemble.ts';

const DEADLINE_MS = 60_000;
/** 128 plus the signal number. */
const SIGTERM_EXIT = 143;
/** The timeouts of the shutdown steps total 3.5 s. The rest allows for a busy machine. */
const END_MS_MAX = 8000;
/** Writes in flight per client; few enough for a slow disk to log while the leader drains. */
const WRITES_UNDER_WAY = 50;

const PAIRINGS: readonly (EnsembleOptions & { name: string; leader: number })[] = [
  {
    name: 'whom two servers of 3.9.5 follow',
    kinds: ['apache-3.9.5', 'apache-3.9.5', 'zabra'],
    leader: 3,
  },
  {
    name: 'whom Zabra and 3.10.0 follow',
    kinds: ['apache-3.10.0', 'zabra', 'zabra'],
    leader: 3,
  },
];

describe('SIGTERM to a Zabra leader', { concurrency: 1 }, () => {
  for (const { name, ...options } of PAIRINGS) {
    it(`${name}, under writes, leaves no entry that the others lack`, async () => {
      const extra = ['4lw.commands.whitelist=*, ydld'];
      await MixedEnsemble.run({ ...options, extra }, async (ensemble) => {
        const leader = await ensemble.leader();
        const answer = await waitFor('an answer to ydld', DEADLINE_MS, () =>
          askWord(leader.clientPort, 'ydld'),
        );
        assert.equal(answer, 'Failed to send yield leadership request to leader.');
        const survivors = ensemble.servers.filter((server) => server !== leader);
        const writers = await Promise.all(
          ensemble.servers.map(({ clientPort }) => Burst.begin(clientPort)),
        );
        await Promise.all(writers.map((writer) => writer.progress()));
        const sinceMs = runningMs();
        assert.equal(await leader.end('SIGTERM'), SIGTERM_EXIT);
        const tookMs = runningMs() - sinceMs;
        const acknowledged = (await Promise.all(writers.map((writer) => writer.end()))).flat();
        assert.ok(tookMs <= END_MS_MAX, `its end took ${tookMs} ms`);
        await leader.waitForLog(/Leaving LEADING: all proposals are committed/);
        await ensemble.leader();
        for (const server of survivors) await ensemble.writeThrough(server);
        await ensemble.rejoin(leader, 'DIFF');
        await assertPresent(leader.clientPort, acknowledged);
        await ensemble.assertEqual();
      });
    });
  }
});

/** Sends concurrent writes through one server until the connection is lost. */
class Burst {
  readonly #zk: ZooKeeperClient;
  readonly #root: string;
  readonly #acknowledged: string[] = [];
  #lanes: Promise<void>[] = [];
  #isOver = false;

  private constructor(zk: ZooKeeperClient, root: string) {
    this.#zk = zk;
    this.#root = root;
  }

  static async begin(port: number): Promise<Burst> {
    const zk = await connect(`127.0.0.1:${port}`, { sessionTimeoutMs: 20_000 });
    const root = `/burst-${port}`;
    await zk.create(root);
    const burst = new Burst(zk, root);
    burst.#lanes = Array.from({ length: WRITES_UNDER_WAY }, (_, lane) => burst.#write(lane));
    return burst;
  }

  /** Waits until some writes are acknowledged, while others are still in flight. */
  async progress(): Promise<void> {
    await waitFor('writes', DEADLINE_MS, () => this.#acknowledged.length >= 5, 1);
  }

  /** Stops writing, and returns the acknowledged paths. */
  async end(): Promise<readonly string[]> {
    this.#isOver = true;
    await Promise.all(this.#lanes);
    this.#zk.abandon();
    return this.#acknowledged;
  }

  /** Writes sequentially until a write fails. */
  async #write(lane: number): Promise<void> {
    for (let n = 0; !this.#isOver; n++) {
      const path = `${this.#root}/n-${lane}-${n}`;
      const isThere = await this.#zk.create(path).then(
        () => true,
        () => false,
      );
      if (!isThere) return;
      this.#acknowledged.push(path);
    }
  }
}

async function assertPresent(port: number, paths: readonly string[]): Promise<void> {
  const zk = await connect(`127.0.0.1:${port}`);
  await zk.sync('/');
  const missing = await Promise.all(
    paths.map(async (path) => ((await zk.exists(path)) === null ? path : null)),
  );
  await zk.close();
  assert.deepEqual(
    missing.filter((path) => path !== null),
    [],
  );
}
