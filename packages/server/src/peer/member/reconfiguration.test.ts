/**
 * Which configurations a member stores, when it acknowledges them, and which it uses for quorums
 * (quorum-protocol.md 15; I19, T25).
 */

import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { PacketType, utf8Encode } from '@zabra/protocol';
import type { PeerConfig } from '../api/peer-config.ts';
import {
  change,
  configOf,
  FOUR,
  followerOf,
  LINES,
  ON,
  ONE,
  reconfig,
  sidBytes,
  stored,
  THREE,
  TWO,
  textOf,
  z,
} from '../ensemble-change.test-kit.ts';
import { follow } from '../ensemble-script.test-kit.ts';
import { AGREE, MemberFixture } from '../member-fixture.test-kit.ts';

const { PROPOSAL, COMMIT, COMMITANDACTIVATE, DIFF, NEWLEADER, UPTODATE } = PacketType;

describe('a follower that receives a proposed configuration', () => {
  it('acknowledges it only once it is durable', () => {
    const [fixture, link] = followerOf();
    fixture.isConfigStuck = true;
    link.say(PROPOSAL, z(1, 1), reconfig(z(1, 1), ONE, TWO, THREE, FOUR));
    fixture.run();
    assert.deepEqual(stored(fixture), ['proposed 100000001']);
    assert.deepEqual(link.heard(), [], 'its log is on disk, what it must remember is not');
    assert.equal(fixture.peer.status().syncedZxid, z(1, 1));
    fixture.isConfigStuck = false;
    fixture.run();
    assert.deepEqual(link.heard(), ['ACK 100000001']);
    assert.equal(fixture.peer.status().configVersion, 0, 'it goes by the old one until the commit');
  });

  it('exits if it cannot be stored', () => {
    const [fixture, link] = followerOf();
    fixture.isConfigStuck = true;
    link.say(PROPOSAL, z(1, 1), reconfig(z(1, 1), ONE, TWO, THREE, FOUR));
    fixture.run();
    fixture.diskError = 'Cannot store it: no space';
    fixture.isConfigStuck = false;
    fixture.turn();
    assert.equal(fixture.exit?.reason, 'Cannot store it: no space');
    assert.deepEqual(link.heard(), []);
  });

  it('uses it from the commit on, and keeps following', () => {
    const [fixture, link] = followerOf();
    change(fixture, link, 2, ONE, TWO, THREE, FOUR);
    assert.deepEqual(stored(fixture), ['proposed 100000001', 'committed 100000001']);
    assert.equal(fixture.configs.at(-1)?.isSettled, true);
    const { role, configVersion, lastProcessedZxid } = fixture.peer.status();
    assert.deepEqual([role, configVersion, lastProcessedZxid], ['follower', z(1, 1), z(1, 1)]);
    assert.equal(link.closed, '');
  });

  it('keeps running if it cannot store the committed configuration, which others have', () => {
    const [fixture, link] = followerOf();
    link.say(PROPOSAL, z(1, 1), reconfig(z(1, 1), ONE, TWO, THREE, FOUR));
    fixture.run();
    fixture.isConfigStuck = true;
    link.say(COMMITANDACTIVATE, z(1, 1), sidBytes(2));
    fixture.run();
    fixture.isConfigStuck = false;
    fixture.diskError = 'Cannot store it: no space';
    fixture.turn();
    fixture.diskError = null;
    assert.equal(fixture.exit, null);
    assert.equal(fixture.peer.status().configVersion, z(1, 1));
    assert.ok(fixture.says().includes('Cannot store it: no space'));
  });

  it('ignores it if reconfigEnabled is false, and stays a follower', () => {
    const [fixture, link] = followerOf({ reconfigEnabled: false });
    change(fixture, link, 1, ONE, TWO);
    assert.deepEqual(stored(fixture), []);
    const { role, configVersion, lastProcessedZxid } = fixture.peer.status();
    assert.deepEqual([role, configVersion, lastProcessedZxid], ['follower', 0, z(1, 1)]);
    assert.match(fixture.says().join('\n'), /Configuration 0x100000001: not applied/);
  });
});

describe('a member that joins while a configuration is pending', () => {
  it('acknowledges NEWLEADER only once the configuration in it is durable', () => {
    const fixture = new MemberFixture(ON);
    const link = follow(fixture, 1);
    link.heard();
    fixture.isConfigStuck = true;
    link.say(DIFF, 0);
    link.say(NEWLEADER, z(1, 0), utf8Encode(textOf(z(1, 0), ...LINES)));
    fixture.run();
    assert.deepEqual(stored(fixture), ['proposed 100000000']);
    assert.deepEqual(link.heard(), []);
    fixture.isConfigStuck = false;
    fixture.run();
    assert.deepEqual(link.heard(), ['ACK 100000000']);
    assert.equal(fixture.peer.status().configVersion, 0);
    link.say(UPTODATE, -1);
    fixture.run();
    assert.equal(fixture.peer.status().configVersion, z(1, 0));
    assert.deepEqual(stored(fixture), ['proposed 100000000', 'committed 100000000']);
  });

  it('does not use a configuration that an Apache leader has only proposed', () => {
    const fixture = new MemberFixture(ON);
    const link = follow(fixture, 1);
    const lines = [ONE, TWO, THREE, FOUR];
    link.say(DIFF, 0);
    link.say(PROPOSAL, z(1, 1), reconfig(z(1, 1), ...lines));
    link.say(NEWLEADER, z(1, 0), utf8Encode(textOf(z(1, 1), ...lines)));
    fixture.run();
    link.say(UPTODATE, -1);
    fixture.run();
    assert.equal(fixture.peer.status().serving, true);
    assert.equal(fixture.peer.status().configVersion, 0);
    link.say(COMMITANDACTIVATE, z(1, 1), sidBytes(2));
    fixture.run();
    assert.equal(fixture.peer.status().configVersion, z(1, 1));
  });

  it('drops an uncommitted configuration that the leader does not know', () => {
    const fixture = new MemberFixture({ ...ON, proposedEnsemble: configOf(z(1, 3), ONE, THREE) });
    const link = follow(fixture, 2);
    link.say(DIFF, 0);
    link.say(NEWLEADER, z(2, 0), utf8Encode(textOf(z(2, 0), ...LINES)));
    fixture.run();
    link.say(UPTODATE, -1);
    fixture.run();
    assert.equal(fixture.peer.status().configVersion, z(2, 0));
    assert.equal(fixture.configs.at(-1)?.isSettled, true);
  });

  it('G5: keeps a proposal of an earlier epoch that it acknowledged without a transaction', () => {
    const ensemble = configOf(z(1, 0), ...LINES);
    const fixture = new MemberFixture({ ...ON, ensemble });
    const link = follow(fixture, 2);
    link.say(DIFF, 0);
    link.say(NEWLEADER, z(2, 0), utf8Encode(textOf(z(1, 3), THREE, FOUR)));
    fixture.run();
    assert.equal(link.heard().at(-1), 'ACK 200000000');
    fixture.voter = AGREE;
    fixture.hangUp(link);
    fixture.pass(3000);
    assert.equal(fixture.peer.status().role, 'looking', 'server 4 has not spoken');
    const { kind, config } = fixture.configs.at(-1) ?? assert.fail();
    assert.deepEqual([kind, config.isBinding], ['proposed', true]);
  });

  it('removes a stored proposal that was already committed when the process exited', () => {
    const config = configOf(z(1, 3), ...LINES);
    const fixture = new MemberFixture({ ...ON, ensemble: config, proposedEnsemble: config });
    fixture.run();
    assert.deepEqual(stored(fixture), ['withdrawn 100000003']);
    assert.equal(fixture.configs[0]?.isSettled, true);
  });

  it('leaves at UPTODATE if the new configuration changes its role', () => {
    const fixture = new MemberFixture(ON);
    const link = follow(fixture, 1);
    const observer = THREE.replace('participant', 'observer');
    link.say(DIFF, 0);
    link.say(NEWLEADER, z(1, 0), utf8Encode(textOf(z(1, 0), ONE, TWO, observer)));
    fixture.run();
    link.say(UPTODATE, -1);
    fixture.until(() => fixture.quorum.length > 1 && fixture.link.closed === '');
    fixture.run();
    assert.deepEqual(fixture.link.heard(), ['OBSERVERINFO 100000000']);
  });
});

describe('a member that looks for a leader', () => {
  it('counts votes under a committed configuration once it learns of it from others', () => {
    const fixture = new MemberFixture(ON);
    const text = textOf(z(1, 4), ONE, TWO, THREE.replace('participant', 'observer'));
    fixture.voter = (sid, heard) => (sid === 1 ? { ...heard, leader: 1, config: text } : null);
    fixture.until(() => fixture.peer.status().configVersion === z(1, 4));
    assert.deepEqual(stored(fixture), ['committed 100000004']);
    const states: number[] = [];
    fixture.voter = (_sid, heard) => {
      states.push(heard.leader);
      assert.equal(heard.config, text);
      return null;
    };
    fixture.pass(3000);
    assert.ok(states.length > 0);
    assert.ok(
      states.every((leader) => leader !== 3),
      'an observer stands for nothing',
    );
  });

  it('ignores old, invalid and unrelated configurations', () => {
    const newer = textOf(z(1, 4), ONE, TWO, THREE);
    const rows: readonly (readonly [Partial<PeerConfig>, string])[] = [
      [{ ...ON, ensemble: configOf(z(1, 5), ...LINES) }, newer],
      [ON, `${newer}\nfoo=1`],
      [{ reconfigEnabled: false }, newer],
    ];
    for (const [changes, text] of rows) {
      const fixture = new MemberFixture(changes);
      const before = fixture.peer.status().configVersion;
      fixture.voter = (_sid, heard) => ({ ...heard, config: text });
      fixture.pass(1000);
      assert.equal(fixture.peer.status().configVersion, before);
      assert.deepEqual(
        stored(fixture).filter((line) => line.startsWith('committed 100000004')),
        [],
      );
    }
  });

  it('needs both quorums only if it may have acknowledged the proposed configuration', () => {
    const [fixture, link] = followerOf();
    link.say(PROPOSAL, z(1, 1), reconfig(z(1, 1), THREE, FOUR));
    fixture.run();
    fixture.voter = AGREE;
    fixture.hangUp(link);
    fixture.pass(3000);
    assert.equal(fixture.peer.status().role, 'looking', 'server 4 has not spoken');
    const asked = fixture.configs.length;
    assert.deepEqual(stored(fixture).slice(asked - 1), ['proposed 100000001']);
    const copy = new MemberFixture({ ...ON, proposedEnsemble: configOf(z(1, 7), THREE, FOUR) });
    copy.voter = AGREE;
    copy.until(() => copy.peer.status().role === 'leader');
    assert.equal(stored(copy)[0], 'withdrawn 100000007', 'its log does not have that one');
  });

  it('contacts members at their old and new addresses while it knows both', () => {
    const [fixture, link] = followerOf();
    const moved = LINES.map((line) => line.replace(':3888', ':3889'));
    link.say(PROPOSAL, z(1, 1), reconfig(z(1, 1), ...moved));
    fixture.run();
    const ensemble = configOf(z(1, 0), ...LINES);
    const restarted = new MemberFixture({ ...ON, ensemble }, fixture.disk.copy());
    for (const host of ['h1', 'h2']) restarted.deserted.add(`${host}:3888`);
    restarted.voter = AGREE;
    restarted.until(() => restarted.peer.status().role === 'leader');
  });

  it('recovers from its log a configuration that was removed from its files', () => {
    const [fixture, link] = followerOf();
    link.say(PROPOSAL, z(1, 1), reconfig(z(1, 1), THREE, FOUR));
    link.say(COMMIT, z(1, 1));
    fixture.run();
    const stale = configOf(z(1, 0), ...LINES);
    const restarted = new MemberFixture({ ...ON, ensemble: stale }, fixture.disk.copy());
    restarted.voter = AGREE;
    restarted.pass(3000);
    assert.equal(restarted.peer.status().role, 'looking');
    assert.deepEqual(stored(restarted), ['proposed 100000001']);
    const moved = new MemberFixture(
      { ...ON, ensemble: configOf(0, ...LINES) },
      fixture.disk.copy(),
    );
    moved.voter = AGREE;
    moved.until(() => moved.peer.status().role === 'leader');
  });
});
