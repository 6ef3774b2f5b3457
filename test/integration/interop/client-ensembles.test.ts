/**
 * Tests our client against a changing Apache ensemble: incremental and non-incremental
 * reconfiguration, and a server that has lost its quorum and is in read-only mode.
 */

import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { isZooKeeperError, WatchStream, type ZooKeeperClient } from '@zabra/client';
import { ClientFixture, rejection, stateOf } from '../process/client-fixture.test-kit.ts';
import { askWord } from '../process/four-letter-word.ts';
import type { ServerProcess } from '../process/server-process.ts';
import { waitFor } from '../process/wait-for.ts';

async function withFixture(
  use: (fixture: ClientFixture) => Promise<void>,
  ...lines: readonly string[]
): Promise<void> {
  const fixture = await ClientFixture.start('apache-3.9.5', ...lines);
  let failed = true;
  try {
    await use(fixture);
    failed = false;
  } finally {
    await fixture.end(failed);
  }
}

/** The lines of the configuration that name members. */
function membersIn(data: Uint8Array | null): string[] {
  const lines = Buffer.from(data ?? [])
    .toString()
    .split('\n');
  return lines.filter((line) => line.startsWith('server.'));
}

async function codeOf(promise: Promise<unknown>): Promise<string> {
  const error = await rejection(promise);
  return isZooKeeperError(error) ? error.code : String(error);
}

describe("our client as Apache's ensemble changes", { concurrency: 1 }, () => {
  it('reconfig changes the members incrementally and non-incrementally', async () => {
    await withFixture(async (fixture) => {
      await using nobody = await fixture.connect();
      assert.equal(await codeOf(nobody.reconfig({ leaving: '3' })), 'NOAUTH');
      // A server that leaves the ensemble drops its clients, so ours is on the leader.
      const leader = await fixture.ensemble.leader();
      const tls = fixture.as('admin');
      await using admin = await fixture.connect({ tls }, '', `127.0.0.1:${leader.clientPort}`);
      await using changes = new WatchStream();
      const before = await admin.getConfig({ watch: changes });
      const members = membersIn(before.data);
      const gone = members.findIndex((line) => !line.endsWith(`:${leader.clientPort}`));
      const kept = members.toSpliced(gone, 1);
      const version = before.stat.mzxid;
      const left = await admin.reconfig({ leaving: [String(gone + 1)], version });
      assert.deepEqual(membersIn(left.data), kept);
      const { value } = await changes.next();
      assert.deepEqual([value?.type, value?.path], ['NodeDataChanged', '/zookeeper/config']);
      await admin.sync();
      assert.deepEqual(await admin.getConfig(), left);
      const error = await rejection(admin.reconfig({ joining: members[gone], version }));
      assert.ok(isZooKeeperError(error) && error.code === 'BADVERSION', String(error));
      const reason = `the version of the configuration is not ${version}`;
      assert.equal(error.message, `Cannot reconfigure: ${reason}`);
      assert.equal(await codeOf(admin.reconfig({ joining: 'nonsense' })), 'BADARGUMENTS');
      const back = await admin.reconfig({ joining: [String(members[gone])] });
      assert.deepEqual(membersIn(back.data).toSorted(), members);
      const observing = String(members[gone]).replace(':participant', ':observer');
      const whole = await admin.reconfig({ members: [...kept, observing] });
      assert.deepEqual(membersIn(whole.data).toSorted(), members.with(gone, observing));
    });
  });

  it('readOnly accepts a server without a quorum until the quorum returns', async () => {
    await withFixture(
      async (fixture) => {
        const [alone, ...others] = fixture.ensemble.servers as [ServerProcess, ...ServerProcess[]];
        // Write through the survivor, which might never receive a write that others acknowledged.
        await using writer = await fixture.connect({}, '', `127.0.0.1:${alone.clientPort}`);
        await writer.create('/kept', 'x');
        await writer.close();
        await Promise.all(others.map((server) => server.end('SIGKILL')));
        // Until the server notices the loss of quorum, it would treat us as a read-write client.
        await waitFor('read-only mode', 60_000, async () => {
          return (await askWord(alone.clientPort, 'isro')) === 'ro';
        });
        await using zk = await fixture.connect({ readOnly: true, connectTimeoutMs: 60_000 });
        await readOnlyWork(zk);
        assert.equal(fixture.serverOf(zk), alone);
        const writable = stateOf(zk, 'CONNECTED');
        for (const server of others) server.start();
        await writable;
        assert.equal((await zk.setData('/kept', 'z')).version, 1);
      },
      'localSessionsEnabled=true',
      'localSessionsUpgradingEnabled=true',
    );
  });
});

async function readOnlyWork(zk: ZooKeeperClient): Promise<void> {
  assert.equal(zk.state, 'CONNECTEDREADONLY');
  assert.equal(Buffer.from((await zk.getData('/kept')).data ?? []).toString(), 'x');
  const [found] = await zk.multiRead([{ op: 'getData', path: '/kept' }]);
  assert.equal(found.op, 'getData');
  const error = await rejection(zk.setData('/kept', 'y'));
  assert.ok(isZooKeeperError(error), String(error));
  assert.deepEqual([error.code, error.outcome], ['NOTREADONLY', 'not-applied']);
  assert.equal(error.message, 'Cannot write "/kept": the server is in read-only mode');
}
