/** Tests the table of metrics: names, types, and which roles report each one (operations.md 3). */

import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { makeZxid, OpCode, PacketType } from '@zabra/protocol';
import { forward, forwardCreate, joinLate, lead, memberWith } from '../ensemble-script.test-kit.ts';
import { MemberFixture } from '../member-fixture.test-kit.ts';
import { ServerFixture } from '../server-fixture.test-kit.ts';

/** Valid Prometheus metric names. The `zk_` prefix of `mntr` is not part of a name. */
const NAME = /^[a-z][a-z0-9_]*$/;

function mntr(fixture: ServerFixture): string[][] {
  const client = fixture.connect();
  client.sendRaw(Buffer.from('mntr'));
  fixture.run();
  const text = Buffer.from(client.raw()).toString();
  assert.ok(text.endsWith('\n'));
  return text
    .slice(0, -1)
    .split('\n')
    .map((line) => line.split('\t'));
}

describe('the table of metrics', () => {
  it('has each name once, with a help text and a value', () => {
    const fixture = new MemberFixture();
    lead(fixture, 0, 0);
    const rows = fixture.peer.metrics();
    assert.ok(rows.length > 40, `only ${rows.length} metrics`);
    assert.equal(new Set(rows.map(({ name, key }) => `${name} ${key}`)).size, rows.length);
    for (const { name, help, kind, value, summary } of rows) {
      assert.match(name, NAME);
      assert.ok(!name.startsWith('zk_'), name);
      assert.notEqual(help, '');
      assert.ok(Number.isFinite(value), name);
      assert.equal(summary !== null, kind === 'summary', name);
    }
  });

  it('reports the same size of paths and data as Apache for a new tree', () => {
    const rows = new ServerFixture().view.metrics();
    const paths = '/ /zookeeper /zookeeper/quota /zookeeper/config'.replaceAll(' ', '');
    assert.equal(rows.find(({ name }) => name === 'approximate_data_size')?.value, paths.length);
  });

  it('shows leader and member metrics only on leaders and members', () => {
    const names = (rows: readonly { readonly name: string }[]): Set<string> =>
      new Set(rows.map(({ name }) => name));
    const alone = names(new ServerFixture().view.metrics());
    const member = new MemberFixture();
    member.run();
    const looking = names(member.peer.metrics());
    lead(member, 0, 0);
    const leading = names(member.peer.metrics());
    assert.ok(!alone.has('quorum_size') && looking.has('quorum_size'));
    for (const name of ['learners', 'synced_followers', 'pending_syncs', 'last_proposal_size']) {
      assert.ok(!alone.has(name) && !looking.has(name) && leading.has(name), name);
    }
    const synced = member.peer.metrics().find(({ name }) => name === 'synced_followers');
    assert.equal(synced?.value, 1);
  });

  it('counts how learners are synchronized, and what a learner receives', () => {
    const value = (fixture: MemberFixture, name: string): number | undefined =>
      fixture.peer.metrics().find((row) => row.name === name)?.value;
    const leader = new MemberFixture();
    lead(leader, 0, 0);
    joinLate(leader, 2);
    assert.equal(value(leader, 'diff_count'), 1);
    assert.equal(value(leader, 'snap_count'), 1);
    assert.equal(value(leader, 'snapshottime'), 1, 'the first snapshot, of nothing');
    const learner = new MemberFixture();
    memberWith(5, learner);
    assert.equal(value(learner, 'learner_proposal_received_count'), 5);
    assert.equal(value(learner, 'learner_commit_received_count'), 5);
  });

  it('distinguishes voters, observers and non-members, and counts pending syncs', () => {
    const fixture = new MemberFixture();
    const link = lead(fixture, 0, 0);
    joinLate(fixture, 2);
    joinLate(fixture, 77);
    const value = (name: string): number | undefined =>
      fixture.peer.metrics().find((row) => row.name === name)?.value;
    assert.equal(value('learners'), 3);
    assert.equal(value('synced_followers'), 2);
    assert.equal(value('synced_non_voting_followers'), 1);
    assert.equal(value('zabra_unjoined_followers'), 1);
    forwardCreate(link, '/a');
    forward(link, 0, 0, OpCode.sync, new Uint8Array(4));
    fixture.disk.isLogStuck = true;
    fixture.run();
    assert.equal(value('pending_syncs'), 1);
    fixture.disk.isLogStuck = false;
    link.say(PacketType.ACK, makeZxid(1, 1));
    fixture.run();
    assert.equal(value('pending_syncs'), 0);
  });

  it('is what mntr prints, each key once', () => {
    const fixture = new ServerFixture();
    fixture.client().create(1, '/a');
    fixture.run();
    const lines = mntr(fixture);
    assert.deepEqual(lines.slice(0, 2), [
      ['zk_version', '3.9.5-zabra.test'],
      ['zk_server_state', 'standalone'],
    ]);
    const keys = lines.map(([key]) => key);
    assert.equal(new Set(keys).size, keys.length);
    for (const [key, value] of lines.slice(2)) {
      assert.match(key ?? '', /^zk_[a-z0-9_]+$/);
      assert.match(value ?? '', /^-?\d+(?:\.\d+)?$/, key);
    }
    const value = (key: string): string | undefined => lines.find(([found]) => found === key)?.[1];
    assert.equal(value('zk_znode_count'), '6');
    assert.equal(value('zk_num_alive_connections'), '2');
    assert.equal(value('zk_global_sessions'), '1');
    assert.match(value('zk_avg_latency') ?? '', /\./);
  });
});
