/**
 * A follower rejoins after missing more transactions than the leader keeps in memory. The leader
 * must send them from its log files while clients keep writing, and all members must converge.
 */

import assert from 'node:assert/strict';
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { describe, it } from 'node:test';
import { connect, type ZooKeeperClient } from '@zabra/client';
import { TestEnsemble } from './ensemble.ts';
import { readQuorum } from './health.ts';
import type { ServerProcess } from './server-process.ts';
import { waitFor } from './wait-for.ts';
import { Writer } from './writer.ts';

const DEADLINE_MS = 60_000;
const SESSION_TIMEOUT_MS = 10_000;
/** The minimum `commitLogCount` is 500. */
const MORE_THAN_MEMORY_HOLDS = 4000;
const DATA = 'x'.repeat(500);
/** Sync from log files of any size, and roll them every 512 KiB so that several are read. */
const LOG_FILES = ['snapshotSizeFactor=0', 'txnLogSizeLimitInKb=512', 'preAllocSize=64'];

async function metric(port: number, name: string): Promise<number> {
  const text = await (await fetch(`http://127.0.0.1:${port}/metrics`)).text();
  return Number(new RegExp(`^${name} ([\\d.]+)$`, 'm').exec(text)?.[1]);
}

interface Stage {
  readonly ensemble: TestEnsemble;
  readonly leader: ServerProcess;
  readonly leaderPort: number;
  readonly away: ServerProcess;
  readonly zk: ZooKeeperClient;
}

/** Three members, one of which is down while the others write more than memory holds. */
async function withOneBehind(
  extra: readonly string[],
  use: (stage: Stage) => Promise<void>,
): Promise<void> {
  const kinds = ['zabra', 'zabra', 'zabra'] as const;
  await TestEnsemble.run({ kinds, extra }, async (ensemble) => {
    await ensemble.start();
    const leader = await ensemble.leader();
    const away = ensemble.servers.find((server) => server !== leader);
    assert.ok(away !== undefined);
    const others = ensemble.servers.filter((server) => server !== away);
    const where = others.map(({ clientPort }) => `127.0.0.1:${clientPort}`).join(',');
    const zk = await connect(where, { sessionTimeoutMs: SESSION_TIMEOUT_MS });
    try {
      await zk.create('/n', null);
      await away.end('SIGKILL');
      await writeMany(zk);
      const leaderPort = ensemble.healthPorts[ensemble.servers.indexOf(leader)] as number;
      await use({ ensemble, leader, leaderPort, away, zk });
    } finally {
      await zk.close();
    }
  });
}

async function writeMany(zk: ZooKeeperClient): Promise<void> {
  for (let from = 0; from < MORE_THAN_MEMORY_HOLDS; from += 200) {
    const writes = Array.from({ length: 200 }, (_, index) => zk.create(`/n/${from + index}`, DATA));
    await Promise.all(writes);
  }
}

/** The sync mode that the member reports in its server log after offset `from`. */
async function howItCame(server: ServerProcess, from: number): Promise<string> {
  return await waitFor('the member to be up to date', DEADLINE_MS, () => {
    return /Up to date in epoch \d+ by (\w+)/.exec(server.log().slice(from))?.[1] ?? null;
  });
}

async function assertSame(ensemble: TestEnsemble): Promise<void> {
  await waitFor('one state', DEADLINE_MS, async () => {
    const views = await Promise.all(ensemble.healthPorts.map(readQuorum));
    const [first] = views;
    return views.every(({ zxid, digest }) => zxid === first?.zxid && digest === first?.digest);
  });
}

describe('a follower that is behind the in-memory history', { concurrency: 1 }, () => {
  it('catches up by DIFF from the log files, while clients write', async () => {
    await withOneBehind(LOG_FILES, async ({ ensemble, leader, leaderPort, away, zk }) => {
      const writer = new Writer(zk, '/n');
      writer.start(200);
      const from = away.log().length;
      away.start();
      assert.equal(await howItCame(away, from), 'DIFF');
      await away.waitUntilServing(DEADLINE_MS);
      await writer.stop();
      await leader.waitForLog(/Synchronising \d at 0x\w+: DIFF from the log files/);
      assert.equal(await metric(leaderPort, 'zabra_log_diffs'), 1);
      await assertSame(ensemble);
      const behind = await connect(`127.0.0.1:${away.clientPort}`, {
        sessionTimeoutMs: SESSION_TIMEOUT_MS,
      });
      await behind.sync('/');
      const { children } = await behind.getChildren('/n');
      assert.equal(children.length, MORE_THAN_MEMORY_HOLDS + writer.acknowledged.length);
      await behind.close();
    });
  });

  it('gets a snapshot if the log files exceed the limit, as they do by default', async () => {
    await withOneBehind(LOG_FILES.slice(1), async ({ ensemble, leaderPort, away }) => {
      const from = away.log().length;
      away.start();
      assert.equal(await howItCame(away, from), 'SNAP');
      assert.equal(await metric(leaderPort, 'zabra_log_diffs'), 0);
      await assertSame(ensemble);
    });
  });

  it('falls back to a snapshot if a log file is corrupt', async () => {
    await withOneBehind(LOG_FILES, async ({ ensemble, leader, away }) => {
      rot(leader, '/n/1500');
      const from = away.log().length;
      away.start();
      assert.equal(await howItCame(away, from), 'SNAP');
      assert.match(
        leader.log(),
        /Closing learner \d .*Cannot continue reading "log\.\w+": the checksum/,
      );
      await assertSame(ensemble);
    });
  });
});

/** Flips a bit of the znode's path in the transaction log of a running server. */
function rot({ configFile }: ServerProcess, znode: string): void {
  const directory = join(dirname(configFile), 'data', 'version-2');
  const names = readdirSync(directory).filter((name) => name.startsWith('log.'));
  for (const name of names) {
    const bytes = readFileSync(join(directory, name));
    const at = bytes.indexOf(znode);
    if (at < 0) continue;
    bytes[at + 1] = (bytes[at + 1] as number) ^ 1;
    writeFileSync(join(directory, name), bytes, { flag: 'r+' });
    return;
  }
  assert.fail(`no log has "${znode}"`);
}
