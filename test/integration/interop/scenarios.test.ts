/**
 * Runs the scenarios of quorum-protocol.md 22 that can be triggered externally, in mixed ensembles.
 * Zabra servers must always have equal state. Servers of 3.8.0 are known to misbehave under load,
 * so with them the test checks only that the leader and the clients are unaffected.
 */

import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { connect } from '@zabra/client';
import { refusedBytes, sendAndForget } from '../process/bad-peer.ts';
import { askSrvr } from '../process/four-letter-word.ts';
import { portOf } from '../process/quorum-security.test-kit.ts';
import { runningMs } from '../process/running-clock.ts';
import type { ServerProcess } from '../process/server-process.ts';
import { waitFor } from '../process/wait-for.ts';
import { longestGapMs, Writer } from '../process/writer.ts';
import { MixedEnsemble } from './mixed-ensemble.ts';

const SESSION_TIMEOUT_MS = 20_000;
const WRITES_PER_SECOND = 200;
const MORE_THAN_THE_RING = 700;
const APACHE = 'apache-3.9.5';

/** Writes through one server while `use` runs, and checks that no acknowledged write is lost. */
async function underLoad(server: ServerProcess, use: () => Promise<void>): Promise<void> {
  await using zk = await connect(`127.0.0.1:${server.clientPort}`, {
    sessionTimeoutMs: SESSION_TIMEOUT_MS,
  });
  const root = `/load-${server.clientPort}-${Date.now()}`;
  await zk.create(root);
  const writer = new Writer(zk, root);
  writer.start(WRITES_PER_SECOND);
  await waitFor('the first writes', 10_000, () => writer.acknowledged.length > 20);
  await use();
  await writer.stop();
  const gapMs = longestGapMs(writer.acknowledgedMs, writer.startedMs);
  assert.ok(gapMs < 5000, `no write was acknowledged for ${gapMs} ms`);
  // Retry, because the ensemble may have no leader at this moment.
  const { children } = await waitFor('the list of writes', 10_000, () => zk.getChildren(root));
  const present = new Set(children);
  assert.deepEqual(
    writer.acknowledged.filter((n) => !present.has(`n-${n}`)),
    [],
  );
}

function reignsOf(server: ServerProcess): number {
  return [...server.log().matchAll(/Leaving LEADING/g)].length;
}

describe('scenarios with Apache, where the leader does not change', { concurrency: 1 }, () => {
  it('S6, S7, S15: a 3.8.0 server joins under load without a leader change', async () => {
    const kinds = ['apache-3.8.0', 'zabra', 'zabra'] as const;
    await MixedEnsemble.run({ kinds, leader: 3 }, async (ensemble) => {
      const [first, second, third] = [1, 2, 3].map((sid) => ensemble.server(sid));
      assert.ok(first !== undefined && second !== undefined && third !== undefined);
      const before = reignsOf(third);
      await underLoad(second, async () => {
        for (let round = 0; round < 3; round++) {
          await first.end('SIGTERM');
          first.start();
          await first.waitUntilServing(60_000);
        }
      });
      assert.equal(reignsOf(third), before);
      await ensemble.assertLeader(3);
    });
  });

  it('S5, S13, S15: a server of 3.9.5 joins under load, by DIFF and by SNAP', async () => {
    const kinds = [APACHE, 'zabra', 'zabra'] as const;
    await MixedEnsemble.run({ kinds, leader: 3 }, async (ensemble) => {
      const first = ensemble.server(1);
      await ensemble.writeThroughAll();
      await underLoad(ensemble.server(2), async () => {
        await first.end('SIGKILL');
        await ensemble.rejoin(first, 'DIFF');
        await first.end('SIGKILL');
        ensemble.wipe(first);
        await ensemble.rejoin(first, 'SNAP');
      });
      await ensemble.assertLeader(3);
      await ensemble.assertEqual();
    });
  });

  it('S19, S20: garbage on election ports and late joiners cause no leader change', async () => {
    const kinds = ['zabra', APACHE, 'zabra'] as const;
    await MixedEnsemble.run({ kinds, leader: 3 }, async (ensemble) => {
      const before = reignsOf(ensemble.server(3));
      await ensemble.writeThroughAll();
      await underLoad(ensemble.server(3), async () => {
        for (const [index, server] of ensemble.servers.entries()) {
          const port = portOf(server, index + 1, 'election');
          for (const bytes of refusedBytes()) await sendAndForget(port, bytes);
        }
        for (const sid of [1, 2]) {
          await ensemble.server(sid).end('SIGKILL');
          await ensemble.start(sid);
        }
      });
      assert.equal(reignsOf(ensemble.server(3)), before);
      await ensemble.assertLeader(3);
      await ensemble.assertEqual();
    });
  });
});

describe('scenarios with Apache, where the leader changes', { concurrency: 1 }, () => {
  it('S8: all members converge after the leader is killed under load', async () => {
    const kinds = ['zabra', 'zabra', APACHE] as const;
    await MixedEnsemble.run({ kinds, leader: 3 }, async (ensemble) => {
      await ensemble.writeThroughAll();
      for (const sid of [3, 2]) {
        await underLoad(
          ensemble.server(1),
          async () =>
            await ensemble
              .server(sid)
              .end('SIGKILL')
              .then(() => undefined),
        );
        await ensemble.start(sid);
      }
      await Promise.all(ensemble.servers.map((server) => server.end('SIGKILL')));
      await ensemble.start(1, 2, 3);
      await ensemble.assertEqual();
    });
  });

  it('S9: a 3.9.5 server that becomes leader does not spread its discarded history', async () => {
    const kinds = ['zabra', 'zabra', APACHE] as const;
    await MixedEnsemble.run({ kinds, leader: 3 }, async (ensemble) => {
      await ensemble.writeThroughAll();
      const third = await ensemble.leaveTailAtLeader();
      await ensemble.start(1, 2);
      await ensemble.server(1).end('SIGKILL');
      await ensemble.rejoin(third, 'SNAP');
      await ensemble.writeOften(third, MORE_THAN_THE_RING);
      await ensemble.server(2).end('SIGKILL');
      await ensemble.start(1);
      await ensemble.start(2);
      await ensemble.assertNoTail();
      await ensemble.writeThroughAll();
      await ensemble.assertEqual();
    });
  });

  it('S14: transactions from a 3.9.5 leader are passed on to another 3.9.5 server', async () => {
    const kinds = [APACHE, 'zabra', APACHE] as const;
    await MixedEnsemble.run({ kinds, leader: 3 }, async (ensemble) => {
      const [first, second] = [ensemble.server(1), ensemble.server(2)];
      await ensemble.writeThroughAll();
      await second.end('SIGKILL');
      await ensemble.writeThrough(first);
      await ensemble.rejoin(second, 'DIFF');
      await first.end('SIGKILL');
      await ensemble.writeThrough(second);
      await ensemble.server(3).end('SIGKILL');
      await ensemble.rejoin(first, 'DIFF');
      await ensemble.assertLeader(2);
      await ensemble.start(3);
      await ensemble.assertEqual();
    });
  });

  it('S16: a 3.9.5 server rejoins from read-only mode without diverging', async () => {
    const environment = { JDK_JAVA_OPTIONS: '-Dreadonlymode.enabled=true' };
    const kinds = [APACHE, 'zabra', 'zabra'] as const;
    const extra = ['localSessionsEnabled=true', 'localSessionsUpgradingEnabled=true'];
    await MixedEnsemble.run({ kinds, leader: 3, environment, extra }, async (ensemble) => {
      await ensemble.writeThroughAll();
      const first = ensemble.server(1);
      for (const sid of [2, 3]) await ensemble.server(sid).end('SIGKILL');
      await waitFor('read-only mode', 60_000, async () => (await first.mode()) === 'read-only');
      const reader = await connect(`127.0.0.1:${first.clientPort}`, {
        readOnly: true,
        sessionTimeoutMs: SESSION_TIMEOUT_MS,
      });
      assert.ok((await reader.getChildren('/')).children.length > 1);
      await ensemble.start(2, 3);
      // The server stays read-only until it has found the other members.
      await waitFor('a follower', 60_000, async () => (await first.mode()) === 'follower');
      await reader.close();
      await ensemble.writeThroughAll();
      await ensemble.assertEqual();
    });
  });

  it('S18: an unresponsive 3.9.5 server does not delay an election', async () => {
    const kinds = [APACHE, 'zabra', 'zabra'] as const;
    await MixedEnsemble.run({ kinds, leader: 3 }, async (ensemble) => {
      await ensemble.writeThroughAll();
      ensemble.server(1).freeze(true);
      await ensemble.server(3).end('SIGKILL');
      const startMs = runningMs();
      await ensemble.start(3);
      const tookMs = runningMs() - startMs;
      assert.ok(tookMs < 15_000, `${tookMs} ms`);
      ensemble.server(1).freeze(false);
      // At first, server 1 still reports that it is a follower, but of the dead leader. Only a
      // write through the new leader shows that it has rejoined.
      await ensemble.writeThrough(ensemble.server(2));
      const leader = await ensemble.leader();
      await waitFor('the frozen server to have caught up', 60_000, async () => {
        const [found, wanted] = await Promise.all(
          [ensemble.server(1), leader].map(({ clientPort }) => askSrvr(clientPort, 'Zxid')),
        );
        return found !== null && found === wanted;
      });
      await ensemble.writeThroughAll();
      await ensemble.assertEqual();
    });
  });
});
