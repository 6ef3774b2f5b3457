/**
 * Connects non-members and impostors to a healthy ensemble of real servers. Each must be refused
 * and named in the log, the leader must not change, and a client that writes continuously must be
 * unaffected (quorum-protocol.md 25).
 */

import assert from 'node:assert/strict';
import { cpSync, rmSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { after, before, describe, it } from 'node:test';
import { connect } from '@zabra/client';
import { ackEpoch, converse, followerInfo, initOf, refusedBytes } from './bad-peer.ts';
import { PATIENT, TestEnsemble } from './ensemble.ts';
import { askWord } from './four-letter-word.ts';
import { foreignData, lineOf, withImpostor } from './impostor.ts';
import { portOf } from './quorum-security.test-kit.ts';
import type { ServerProcess } from './server-process.ts';
import { waitFor } from './wait-for.ts';
import { longestGapMs, Writer } from './writer.ts';

const WRITES_PER_SECOND = 100;
/** Far below what an election or a lost connection takes. */
const GAP_MS_MAX = 2000;
const TICK_TIME_MS = 500;
/** In ticks: 10 s. */
const SYNC_LIMIT = 20;
const LEADER = 3;

let ensemble: TestEnsemble;
let failed = true;

function server(sid: number): ServerProcess {
  return ensemble.servers[sid - 1] ?? assert.fail(`There is no server ${sid}`);
}

function port(sid: number, which: 'quorum' | 'election'): number {
  return portOf(server(sid), sid, which);
}

function dataOf({ configFile }: ServerProcess): string {
  return join(dirname(configFile), 'data');
}

function leaderships(): number {
  return [
    ...server(LEADER)
      .log()
      .matchAll(/Leading epoch/g),
  ].length;
}

/** Runs `use` while a client writes, and asserts that the client and the leader are unaffected. */
async function undisturbed(use: () => Promise<void>): Promise<void> {
  const zk = await connect(`127.0.0.1:${server(2).clientPort}`, { sessionTimeoutMs: 10_000 });
  const states: string[] = [];
  zk.onState((state) => states.push(state));
  const root = await zk.create('/load-', '', { sequential: true });
  const writer = new Writer(zk, root);
  writer.start(WRITES_PER_SECOND);
  const leadershipCount = leaderships();
  const progress = async (): Promise<void> => {
    const wanted = writer.acknowledged.length + 20;
    await waitFor('writes', 10_000, () => writer.acknowledged.length >= wanted);
  };
  await progress();
  await use();
  await progress();
  await writer.stop();
  const gapMs = longestGapMs(writer.acknowledgedMs, writer.startedMs);
  assert.ok(gapMs < GAP_MS_MAX, `no write was acknowledged for ${gapMs} ms`);
  assert.deepEqual(states, []);
  const present = new Set((await zk.getChildren(root)).children);
  assert.equal(present.size, writer.acknowledged.length);
  await zk.close();
  assert.equal(leaderships(), leadershipCount);
  assert.equal(await server(LEADER).mode(), 'leader');
}

before(async () => {
  const kinds = ['zabra', 'zabra', 'zabra'] as const;
  ensemble = await TestEnsemble.create({
    kinds,
    tickTimeMs: TICK_TIME_MS,
    syncLimit: SYNC_LIMIT,
    extra: [...PATIENT, '4lw.commands.whitelist=*,rqld'],
  });
  await ensemble.start();
  await waitFor('the expected leader', 30_000, async () => {
    if ((await ensemble.leader()) === server(LEADER)) return true;
    await askWord(server(LEADER).clientPort, 'rqld');
    return false;
  });
});
after(async () => await ensemble.end(failed));

describe('a server that is not a member', { concurrency: 1 }, () => {
  it('with a wrong ID exits before it contacts any server', async () => {
    await undisturbed(async () => {
      await withImpostor(
        ensemble,
        9,
        () => [],
        async (impostor) => {
          assert.equal(await impostor.waitForExit(), 1);
          assert.match(impostor.log(), /My id 9 is not in the server list/);
        },
      );
    });
  });

  it('that claims the ID of the receiver, or of no member, is refused', async () => {
    await undisturbed(async () => {
      for (const sid of [1, 2, LEADER]) {
        await converse(port(sid, 'election'), [initOf(sid)]);
        await server(sid).waitForLog(new RegExp(`127\\.0\\.0\\.1:\\d+ claims to be server ${sid}`));
      }
      await converse(port(LEADER, 'quorum'), [followerInfo(LEADER, 1)]);
      await server(LEADER).waitForLog(/Closing learner 3 .*: it has the same sid as this server/);
    });
  });

  it('with a duplicate ID is logged, and the real member keeps its clients', async () => {
    const zk = await connect(`127.0.0.1:${server(1).clientPort}`);
    const states: string[] = [];
    zk.onState((state) => states.push(state));
    await undisturbed(async () => {
      await withImpostor(
        ensemble,
        1,
        (own) => [lineOf(1, own)],
        async () => {
          const says = /Closing learner 1 .*: \S+:\d+ also has the id 1 and is in sync/g;
          const count = () => [...server(LEADER).log().matchAll(says)].length;
          await waitFor('it to come back', 30_000, () => count() >= 3);
        },
      );
    });
    assert.deepEqual(states, []);
    await zk.close();
  });

  it('that sends garbage to either port is disconnected and logged', async () => {
    await undisturbed(async () => {
      for (const sid of [1, 2, LEADER]) {
        for (const bytes of refusedBytes()) await converse(port(sid, 'election'), [bytes]);
        await server(sid).waitForLog(
          /Closing the election connection to server 99: it sent a frame of 2147483647/,
        );
      }
      for (const bytes of refusedBytes()) await converse(port(LEADER, 'quorum'), [bytes]);
      await server(LEADER).waitForLog(/A quorum packet from 127/);
    });
  });
});

describe('a member that claims to be ahead', { concurrency: 1 }, () => {
  it('but belongs to another ensemble is refused, and so is its history', async () => {
    await foreignData(5, async (data) => {
      await undisturbed(async () => {
        await server(1).end('SIGTERM');
        rmSync(join(dataOf(server(1)), 'version-2'), { recursive: true });
        cpSync(data, join(dataOf(server(1)), 'version-2'), { recursive: true });
        server(1).start();
        await server(LEADER).waitForLog(
          /Closing learner 1 .*: its history of epoch 5 is from another ensemble/,
        );
        // Outlast the leader's grace period for a member that has merely accepted a later epoch.
        await waitFor('initLimit to pass', 20_000, () => {
          const times = [
            ...server(LEADER)
              .log()
              .matchAll(/its history of epoch 5/g),
          ].length;
          return times >= 8;
        });
        assert.equal(await server(1).mode(), null);
      });
    });
    await server(1).end('SIGTERM');
    rmSync(join(dataOf(server(1)), 'version-2'), { recursive: true });
    server(1).start();
    await server(1).waitUntilServing();
    const zk = await connect(`127.0.0.1:${server(1).clientPort}`);
    assert.equal(await zk.exists('/of-another-ensemble'), null);
    await zk.close();
  });

  it('but is empty is refused whatever epoch it claims', async () => {
    await undisturbed(async () => {
      const quorum = port(LEADER, 'quorum');
      await converse(quorum, [followerInfo(1, 0x7f_ffff)]);
      await server(LEADER).waitForLog(/A quorum packet from .* has the impossible epoch 8388607/);
      await converse(quorum, [followerInfo(1, 0x10_0000)]);
      await server(LEADER).waitForLog(/Closing learner 1 .*its accepted epoch 1048576 is far/);
      // Stop the real server 1: while it is in sync, an impostor with its id is rejected earlier.
      await server(1).end('SIGTERM');
      await converse(quorum, [followerInfo(1, 1), ackEpoch(0x1000, 7)]);
      await server(LEADER).waitForLog(/Closing learner 1 .*its history of epoch 4096 is from/);
      server(1).start();
      await server(1).waitUntilServing();
    });
    failed = false;
  });
});
