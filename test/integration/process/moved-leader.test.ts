/**
 * Moves the leadership of real servers without a failure: by a reconfiguration, and by a transfer
 * in a quiet ensemble. The clients of the remaining members must notice nothing.
 */

import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { connect } from '@zabra/client';
import { ChangingEnsemble, SUPER } from './changing-ensemble.ts';
import { PATIENT, TestEnsemble } from './ensemble.ts';
import { askWord } from './four-letter-word.ts';
import { stepsOf, withMembers } from './member-fixture.ts';
import { UnbrokenWriter } from './unbroken-writer.ts';
import { waitFor } from './wait-for.ts';

const SIDS = [1, 2, 3];

const CHANGES: Readonly<Record<string, (ensemble: ChangingEnsemble, sid: number) => string>> = {
  ports: (ensemble, sid) => ensemble.line(sid, { movesQuorum: true }),
  'host name': (ensemble, sid) => ensemble.line(sid).replace('=127.0.0.1:', '=localhost:'),
};

describe("a reconfiguration of the leader's", () => {
  for (const [name, lineOf] of Object.entries(CHANGES)) {
    it(`${name} returns once there is a leader again, and disconnects nobody`, async (t) => {
      await ChangingEnsemble.run(['zabra', 'zabra', 'zabra'], async (ensemble) => {
        const lines = SIDS.map((sid) => ensemble.line(sid));
        await Promise.all(
          SIDS.map((sid) => ensemble.start(sid, lines, PATIENT).waitUntilServing()),
        );
        const writers = await Promise.all(
          SIDS.map((sid) => UnbrokenWriter.begin(ensemble.port(sid, 'client'), `/${sid}`)),
        );
        for (const { zk } of writers) t.after(() => zk.abandon());
        const current = [...lines];
        for (const via of [...SIDS, ...SIDS]) {
          const at = (await ensemble.leader(...SIDS)) - 1;
          const line = current[at] === lines[at] ? lineOf(ensemble, at + 1) : `${lines[at]}`;
          current[at] = line;
          await using operator = await connect(ensemble.connectString(via), { auth: [SUPER] });
          await operator.reconfig({ joining: [line] });
          const modes = await Promise.all(SIDS.map((sid) => ensemble.server(sid).mode()));
          assert.equal(modes.filter((mode) => mode === 'leader').length, 1, `${modes}`);
          await Promise.all(writers.map((writer) => writer.progress(10)));
        }
        await Promise.all(writers.map((writer) => writer.end()));
        // The election works at the new addresses.
        const leader = await ensemble.leader(...SIDS);
        await ensemble.server(leader).end('SIGKILL');
        await ensemble.leader(...SIDS.filter((sid) => sid !== leader));
      });
    });
  }
});

it('the removal of the leader disconnects no client of another member', async (t) => {
  await withMembers('zabra', async (fixture) => {
    const sids = [1, 2, 3, 4];
    await fixture.startVoters(sids);
    const modes = await Promise.all(sids.map((sid) => fixture.server(sid).mode()));
    const leader = modes.indexOf('leader') + 1;
    const others = sids.filter((sid) => sid !== leader);
    const writers = await Promise.all(
      others.map((sid) => UnbrokenWriter.begin(fixture.portsOf(sid)[0], `/${sid}`)),
    );
    for (const { zk } of writers) t.after(() => zk.abandon());
    const result = await fixture.run('remove', others[0] as number, String(leader));
    assert.deepEqual(stepsOf(result), [`remove ${leader}`]);
    await Promise.all(writers.map((writer) => writer.progress(10)));
    await Promise.all(writers.map((writer) => writer.end()));
  });
});

it('a follower that missed the last write takes over a quiet ensemble', async () => {
  const extra = ['4lw.commands.whitelist=*, rqld', ...PATIENT];
  await TestEnsemble.run({ kinds: ['zabra', 'zabra', 'zabra'], extra }, async (ensemble) => {
    const [follower, , leader] = await ensemble.startLedByLast();
    await follower.end('SIGKILL');
    const zk = await connect(`127.0.0.1:${leader.clientPort}`);
    await zk.create('/missed');
    await zk.close();
    follower.start();
    await follower.waitUntilServing();
    assert.equal(await askWord(follower.clientPort, 'rqld'), 'Sent leadership request to leader.');
    await waitFor('the transfer', 10_000, async () => (await follower.mode()) === 'leader');
    assert.doesNotMatch(leader.log(), /timed out/);
  });
});
