/** Tests `zabra end-session` against running ensembles, also with Apache's servers among them. */

import assert from 'node:assert/strict';
import { it } from 'node:test';
import { connect, type ZooKeeperClient } from '@zabra/client';
import { PATIENT, SUPER_USER, TestEnsemble } from './ensemble.ts';
import { ProxyProcess } from './proxy-process.ts';
import { zabra } from './recover-command.ts';
import type { ServerProcess } from './server-process.ts';
import { waitFor } from './wait-for.ts';

const AS_SUPER = '--auth=digest:super:a long password';
const LOCAL = ['localSessionsEnabled=true', 'localSessionsUpgradingEnabled=true'];

const addressOf = ({ clientPort }: ServerProcess): string => `127.0.0.1:${clientPort}`;
const idOf = ({ sessionId }: ZooKeeperClient): string => `0x${sessionId.toString(16)}`;
const open = (servers: string) => connect(servers, { sessionTimeoutMs: 40_000, renew: false });

/** Ends a session that is connected to `home` by asking `asked`. */
async function checkEnd(home: string, asked: string, isOwner = true): Promise<string> {
  await using victim = await open(home);
  await using bystander = await open(asked);
  const id = idOf(victim);
  if (isOwner) await victim.create('/held', '', { ephemeral: true });
  const ended = await zabra('end-session', AS_SUPER, id, asked);
  assert.deepEqual(ended, { code: 0, text: `Ended session ${id}\n` });
  assert.equal(await bystander.exists('/held'), null);
  await waitFor('the expiry', 30_000, () => victim.state === 'EXPIRED');
  return id;
}

it('ends a session on any member, for a super user only, and audits it', async () => {
  const extra = [...PATIENT, ...LOCAL, SUPER_USER, 'audit.enable=true'];
  await TestEnsemble.run({ kinds: ['zabra', 'zabra', 'zabra'], extra }, async (ensemble) => {
    const [one, two, leader] = await ensemble.startLedByLast();
    await using proxy = await ProxyProcess.start(ensemble.connectString);
    for (const [home, asked] of [
      [one, two],
      [one, leader],
      [leader, one],
      [one, one],
    ] as const) {
      const id = await checkEnd(addressOf(home), addressOf(asked));
      const line = `user=.*super.*\toperation=endSession\ttarget=${id}\tresult=invoked`;
      await asked.waitForLog(new RegExp(line));
    }
    await checkEnd(proxy.connectString, proxy.connectString);
    await checkEnd(addressOf(one), addressOf(two), false);

    await using safe = await open(addressOf(one));
    await safe.create('/safe', '', { ephemeral: true });
    const refusal = await zabra('end-session', '--auth=digest:bob:pw', idOf(safe), addressOf(two));
    assert.match(refusal.text, /^Cannot end session 0x\w+: only a super user may do this/);
    assert.equal(refusal.code, 1);
    await two.waitForLog(/user=.*bob.*\toperation=endSession\t.*\tresult=failure/);
    await safe.setData('/safe', 'alive');
    assert.deepEqual(await zabra('end-session', AS_SUPER, '0x123', addressOf(one)), {
      code: 1,
      text: 'Cannot end session 0x123: it does not exist\n',
    });
  });
});

it("ends sessions under Apache's leader, and says that Apache lacks the command", async () => {
  const kinds = ['zabra', 'apache-3.9.5', 'apache-3.9.5'] as const;
  await TestEnsemble.run({ kinds, extra: [SUPER_USER] }, async (ensemble) => {
    const [ours, follower, leader] = await ensemble.startLedByLast();
    for (const home of [follower, leader]) await checkEnd(addressOf(home), addressOf(ours));
    const { code, text } = await zabra('end-session', AS_SUPER, '0x123', addressOf(leader));
    assert.match(text, /lacks this command: it is Apache ZooKeeper/);
    assert.equal(code, 1);
  });
});
