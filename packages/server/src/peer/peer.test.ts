/**
 * The life cycle of a server: ports, the first history, graceful shutdown and fatal errors
 * (operations.md 7).
 */

import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { makeZxid, PacketType } from '@zabra/protocol';
import { follow, forwardCreate, History, lead } from './ensemble-script.test-kit.ts';
import { AGREE, MemberFixture } from './member-fixture.test-kit.ts';

const ALONE = { sid: 1, ensemble: null } as const;

function existsNode(bed: MemberFixture, path: string): string | undefined {
  const client = bed.connect();
  assert.equal(client.handshake()?.timeoutMs, 10_000);
  client.getData(1, path);
  bed.run();
  return client.replies()[0]?.err;
}

describe('a standalone server', () => {
  it('opens its port immediately, serves after loading, and keeps acknowledged writes', () => {
    const bed = new MemberFixture(ALONE);
    const early = bed.connect();
    bed.turn();
    assert.deepEqual([...bed.ports], ['client:2181']);
    bed.run();
    early.hangUp();
    const client = bed.connect();
    client.handshake();
    client.create(1, '/a');
    bed.run();
    assert.deepEqual(client.xids(), [1]);
    const killed = new MemberFixture(ALONE, bed.disk.copy());
    killed.run();
    assert.equal(existsNode(killed, '/a'), 'OK');
    assert.equal(existsNode(killed, '/b'), 'NONODE');
  });

  it('creates a history even if ensemble members may not', () => {
    const bed = new MemberFixture({ ...ALONE, dbAutocreate: false });
    bed.run();
    assert.equal(existsNode(bed, '/'), 'OK');
  });
});

describe('stop', () => {
  it('stops reading, answers pending requests, and exits when the log is on disk', () => {
    const bed = new MemberFixture(ALONE);
    bed.run();
    const client = bed.connect();
    client.handshake();
    bed.disk.isLogStuck = true;
    client.create(1, '/a');
    bed.run();
    bed.peer.stop();
    client.create(2, '/b');
    bed.run();
    assert.deepEqual([client.closed, bed.connect().handshake(), bed.exit], ['', null, null]);
    bed.disk.isLogStuck = false;
    bed.run();
    assert.deepEqual([client.xids(), client.closed], [[1], 'gently']);
    assert.deepEqual(bed.exit, { code: 0, reason: 'stopped' });
    const other = new MemberFixture(ALONE, bed.disk.copy());
    other.run();
    assert.deepEqual([existsNode(other, '/a'), existsNode(other, '/b')], ['OK', 'NONODE']);
  });

  it('waits one second for replies, and indefinitely for the disk', () => {
    const bed = new MemberFixture(ALONE);
    bed.run();
    const client = bed.connect();
    client.handshake();
    bed.disk.isLogStuck = true;
    client.create(1, '/a');
    bed.run();
    bed.peer.stop();
    bed.pass(980);
    assert.equal(client.closed, '');
    bed.pass(40);
    assert.deepEqual([client.xids(), client.closed, bed.exit], [[], 'gently', null]);
    bed.disk.isLogStuck = false;
    bed.run();
    assert.deepEqual(bed.exit, { code: 0, reason: 'stopped' });
    const next = new MemberFixture(ALONE, bed.disk.copy());
    next.run();
    assert.equal(existsNode(next, '/a'), 'OK');
  });

  it('stops a server that is loading, electing, leading or following', () => {
    const prepare: readonly ((bed: MemberFixture) => void)[] = [
      () => undefined,
      (bed) => bed.pass(500),
      (bed) => void lead(bed, 0, 0),
      (bed) => void follow(bed, 1),
    ];
    for (const toRole of prepare) {
      const bed = new MemberFixture();
      toRole(bed);
      bed.peer.stop();
      bed.pass(200);
      assert.equal(bed.exit?.code, 0);
      assert.ok(!bed.ports.has('quorum:2888'));
      assert.ok(bed.quorum.every(({ closed }) => closed !== ''));
    }
  });

  it('does not start a role that was won in the same turn', () => {
    const bed = new MemberFixture();
    bed.run();
    let isStopped = false;
    bed.voter = (sid, heard) => {
      if (!isStopped) bed.peer.stop();
      isStopped = true;
      return AGREE(sid, heard);
    };
    bed.pass(1000);
    assert.equal(bed.exit?.code, 0);
    assert.ok(!bed.ports.has('quorum:2888'));
  });
});

describe('a port that cannot be opened', () => {
  it('stops the server if it is the client port', () => {
    const bed = new MemberFixture(ALONE);
    bed.peer.onListenFailed('client', '', 2181, 'EADDRINUSE');
    bed.run();
    assert.equal(bed.exit?.code, 1);
  });

  it('is retried three times if it is the election port, and then stops the server', () => {
    const bed = new MemberFixture();
    bed.taken.add('election:3888');
    bed.run();
    const failures = (): number => bed.says().filter((line) => /EADDRINUSE/.test(line)).length;
    bed.pass(500);
    for (let count = 1; count <= 3; count++) {
      assert.equal(failures(), count);
      assert.equal(bed.exit, null);
      bed.pass(1000);
    }
    assert.equal(bed.exit?.code, 14);
  });

  it('makes a leader step down if no learner can connect (S17)', () => {
    const bed = new MemberFixture();
    const link = lead(bed, 0, 0);
    bed.voter = () => null;
    bed.peer.onListenFailed('quorum', 'h3', 2888, 'EADDRINUSE');
    bed.run();
    assert.equal(bed.peer.status().role, 'looking');
    assert.equal(link.closed, 'by us');
  });
});

describe('a disk that fails', () => {
  it('stops the server, which acknowledges nothing that it could not write', () => {
    const bed = new MemberFixture();
    const link = follow(bed, 1);
    const history = new History(1);
    link.say(PacketType.DIFF, 0);
    link.say(PacketType.NEWLEADER, makeZxid(1, 0), new Uint8Array(0));
    link.say(PacketType.UPTODATE, -1);
    bed.run();
    link.heard();
    bed.diskError = 'EIO';
    link.say(PacketType.PROPOSAL, makeZxid(1, 1), history.create('/a'));
    bed.run();
    assert.equal(bed.exit?.code, 10);
    assert.deepEqual(link.heard(), []);
  });

  it('does not count toward the quorum of a leader', () => {
    const bed = new MemberFixture();
    const link = lead(bed, 0, 0);
    link.heard();
    bed.diskError = 'EIO';
    forwardCreate(link, '/a');
    bed.run();
    assert.equal(bed.exit?.code, 10);
    assert.deepEqual(link.heard(), ['PROPOSAL 100000001']);
  });
});
