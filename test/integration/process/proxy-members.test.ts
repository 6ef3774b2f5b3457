/** Tests what `zabra proxy` knows about its members, and what they and `status` know of it. */

import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { describe, it } from 'node:test';
import { promisify } from 'node:util';
import { connect } from '@zabra/client';
import { JuteWriter, OpCode, Xid } from '@zabra/protocol';
import { ChangingEnsemble, SUPER } from './changing-ensemble.ts';
import { PATIENT, TestEnsemble } from './ensemble.ts';
import { askWord } from './four-letter-word.ts';
import { MemberChanges } from './member-changes.ts';
import { ProxyProcess } from './proxy-process.ts';
import { RawClient } from './raw-client.ts';
import { programIn } from './releases.ts';
import { ROOT } from './server-process.ts';
import { waitFor } from './wait-for.ts';

const THREE = { kinds: ['zabra', 'zabra', 'zabra'], extra: PATIENT } as const;
const DEADLINE_MS = 90_000;

function zabra(...args: string[]): Promise<{ stdout: string; stderr: string }> {
  return promisify(execFile)(process.execPath, [programIn(ROOT), ...args]);
}

describe('zabra proxy and its members', { concurrency: 1 }, () => {
  it('keeps a client connected while its only seed and the leader are replaced', async () => {
    await ChangingEnsemble.run(Array(5).fill('zabra'), async (ensemble) => {
      const members = await MemberChanges.start(ensemble);
      await using proxy = await ProxyProcess.start(ensemble.connectString(1));
      await proxy.waitForMembers(3);
      const clients = await Promise.all([1, 2, 3].map(() => connect(proxy.connectString)));
      const states: string[] = [];
      for (const zk of clients) zk.onState((state) => states.push(state));
      await members.replace(1, 4, proxy.connectString);
      await members.replace(await ensemble.leader(2, 3, 4), 5, proxy.connectString);
      await Promise.all(clients.map((zk) => zk.sync('/')));
      assert.deepEqual(states, []);
      await proxy.waitForMembers(3);
      await Promise.all(clients.map((zk) => zk.close()));
    });
  });

  it('follows the members to new client ports', async () => {
    await ChangingEnsemble.run(Array(3).fill('zabra'), async (ensemble) => {
      await MemberChanges.start(ensemble);
      await using proxy = await ProxyProcess.start(ensemble.connectString(1));
      await proxy.waitForMembers(3);
      const open = () => connect(proxy.connectString, { auth: [SUPER] });
      await using one = await open();
      await using two = await open();
      await using three = await open();
      const states: string[] = [];
      for (const zk of [one, two, three]) zk.onState((state) => states.push(state));
      await one.reconfig({
        joining: [2, 3].map((sid) => ensemble.line(sid, { movesClients: true })),
      });
      await waitFor('the new ports', DEADLINE_MS, () => {
        return [2, 3].every((sid) => proxy.log.includes(`:${ensemble.port(sid, 'otherClient')}`));
      });
      await ensemble.server(1).end('SIGTERM');
      await Promise.all([one, two, three].map((zk) => zk.sync('/')));
      assert.deepEqual(states, []);
    });
  });

  it('follows one reconfiguration that changes all client ports', async () => {
    await ChangingEnsemble.run(Array(3).fill('zabra'), async (ensemble) => {
      await MemberChanges.start(ensemble);
      await using proxy = await ProxyProcess.start(ensemble.connectString(1, 2, 3));
      await proxy.waitForMembers(3);
      await using zk = await connect(proxy.connectString, { auth: [SUPER] });
      const sids = [1, 2, 3];
      await zk.reconfig({ joining: sids.map((sid) => ensemble.line(sid, { movesClients: true })) });
      await waitFor('the new ports', DEADLINE_MS, () => {
        return sids.every((sid) => proxy.log.includes(`:${ensemble.port(sid, 'otherClient')}`));
      });
      await using late = await connect(proxy.connectString);
      await Promise.all([zk, late].map((one) => one.sync('/')));
    });
  });

  it('is named by status, and hides the member list only from clients that follow it', async () => {
    await TestEnsemble.run(THREE, async (ensemble) => {
      await ensemble.start();
      await using proxy = await ProxyProcess.start(ensemble.connectString);
      await proxy.waitForMembers(3);
      const { stdout, stderr } = await zabra('status', proxy.connectString);
      assert.match(stderr, new RegExp(`^${proxy.connectString} is a Zabra proxy`));
      assert.deepEqual(stdout.match(/leader|follower/g)?.sort(), [
        'follower',
        'follower',
        'leader',
      ]);
      await assert.rejects(zabra('hand-over', proxy.connectString), /is a Zabra proxy/);
      await using zk = await connect(proxy.connectString);
      await using direct = await connect(ensemble.connectString);
      assert.deepEqual((await zk.getConfig()).data, (await direct.getConfig()).data);
      const { data, stat } = await zk.getConfig({ watch: () => undefined });
      assert.deepEqual([data?.length, stat.dataLength], [0, 0]);
    });
  });

  it('learns the members only after a required login, and says where that leaves it', async () => {
    const extra = [...PATIENT, 'enforce.auth.enabled=true', 'enforce.auth.schemes=digest'];
    await TestEnsemble.run({ ...THREE, extra }, async (ensemble) => {
      await ensemble.start();
      const port = ensemble.servers[0]?.clientPort ?? 0;
      await using proxy = await ProxyProcess.start(`127.0.0.1:${port}`);
      const waitForMovable = (count: number) =>
        waitFor(`${count} movable connections`, DEADLINE_MS, async () => {
          return (await askWord(port, 'mntr')).includes(`zabra_movable_connections\t${count}\n`);
        });
      // It sends no ping, for which the member would close it.
      const client = await RawClient.withSession(proxy.port, 40_000);
      await waitForMovable(0);
      assert.doesNotMatch(proxy.log, /Found server/);
      const w = new JuteWriter();
      w.int(0);
      for (const text of ['digest', 'bob:secret']) w.string(text);
      client.request(Xid.AUTH, OpCode.auth, w.toBytes());
      await proxy.waitForMembers(3);
      await waitForMovable(1);
      client.close();
    });
  });
});
