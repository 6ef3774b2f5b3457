/**
 * Apache ZooKeeper's security advisories about permissions and quotas (SECURITY.md): each test
 * shows that the replicated state has neither the fault nor its variants.
 */

import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  AddWatchMode,
  DigestResponse,
  type JuteWriter,
  OpCode,
  Perms,
  readAclVector,
  utf8Encode,
  writeStringVector,
} from '@zabra/protocol';
import { DigestMd5 } from './identity/digest-md5.ts';
import { keeperFixture, listBody, removeBody } from './keeper-fixture.test-kit.ts';
import { parseQuota } from './quota/quota-text.ts';
import { SaslUsers } from './identity/sasl-users.ts';
import {
  ALICE,
  BOB,
  createBody,
  HASHES,
  multiBody,
  NO_BODY,
  pathBody,
  pathVersionBody,
  reader,
  StateFixture,
  setDataBody,
  TestWatcher,
  type Who,
  worldAcl,
} from './state-fixture.test-kit.ts';

const OWNER_ID = { scheme: 'digest', id: 'owner:hash' };
const OWNER: Who = { ...BOB, identities: [OWNER_ID] };
const PRIVATE = { acl: [{ perms: Perms.ALL, ...OWNER_ID }] };

/** Returns two watchers: the owner, and a stranger with no permission on the owner's znodes. */
function watchersOf(fixture: StateFixture) {
  const [owner, stranger] = [new TestWatcher(1, OWNER.identities), new TestWatcher(2)];
  for (const watcher of [owner, stranger]) fixture.state.addWatcher(watcher);
  return { owner, stranger };
}

/** Lists in the order of the request: data, exist, child, persistent, recursive. */
function setWatchesBody(...lists: readonly string[][]) {
  return (w: JuteWriter): void => {
    w.long(0, 0);
    for (const list of lists) writeStringVector(w, list);
  };
}

const PERSISTENT_WATCHES = [
  [OpCode.addWatch, pathVersionBody('/', AddWatchMode.PERSISTENT_RECURSIVE)],
  [OpCode.addWatch, pathVersionBody('/private', AddWatchMode.PERSISTENT)],
  [OpCode.setWatches2, setWatchesBody([], [], [], ['/private'], ['/'])],
] as const;

test('CVE-2024-23944: a persistent watch reports nothing about a znode without READ', () => {
  // With 0 every event is delivered later, from the backlog.
  for (const eventsAtOnceMax of [256, 0]) {
    for (const [opcode, body] of PERSISTENT_WATCHES) {
      const fixture = keeperFixture({ eventsAtOnceMax });
      const { owner, stranger } = watchersOf(fixture);
      for (const watcher of [owner, stranger]) fixture.read(opcode, body, ALICE, watcher);
      fixture.write(OpCode.createSession, (w) => w.int(10_000), OWNER);
      fixture.create('/private', PRIVATE, OWNER);
      fixture.create('/private/ephemeral', { ...PRIVATE, flags: 1 }, OWNER);
      fixture.create('/private/a', { ...PRIVATE, opcode: OpCode.createIfNotExists }, OWNER);
      fixture.setData('/private/a', 'x', -1, OWNER);
      const request = { path: '/private/b', data: null, flags: 0, ...PRIVATE };
      fixture.write(OpCode.multi, multiBody([{ type: OpCode.create, request }]), OWNER);
      fixture.delete('/private/b', OWNER);
      fixture.write(OpCode.closeSession, NO_BODY, OWNER);
      fixture.write(OpCode.removeRecursive, removeBody('/private'), OWNER);
      for (const watcher of [owner, stranger]) fixture.state.catchUp(watcher);
      assert.ok(owner.events.length >= 8);
      assert.deepEqual(stranger.events, []);
    }
  }
});

test('CVE-2026-59739: setWatches replays no event about a znode without READ', () => {
  const paths = ['/private'];
  for (const opcode of [OpCode.setWatches, OpCode.setWatches2]) {
    const fixture = new StateFixture();
    const { owner, stranger } = watchersOf(fixture);
    fixture.create('/private', PRIVATE, OWNER);
    const body = setWatchesBody(paths, paths, paths, [], []);
    for (const watcher of [owner, stranger]) fixture.read(opcode, body, ALICE, watcher);
    assert.equal(owner.events.length, 3);
    assert.deepEqual(stranger.events, []);
  }
});

test('CVE-2019-0201: getACL requires READ or ADMIN, and shows hashes only with ADMIN', () => {
  const fixture = new StateFixture();
  const rows = [
    [Perms.WRITE | Perms.CREATE | Perms.DELETE, 'NOAUTH'],
    [Perms.ALL & ~Perms.ADMIN, 'owner:x'],
    [Perms.ADMIN, 'owner:hash'],
  ] as const;
  for (const [perms, expected] of rows) {
    const path = fixture.create(`/${perms}`, { acl: [...PRIVATE.acl, ...worldAcl(perms)] });
    const reply = fixture.read(OpCode.getACL, pathBody(path));
    assert.equal(reply.err === 'OK' ? readAclVector(reader(reply))?.[0]?.id : reply.err, expected);
  }
});

test("multi and Keeper's operations reveal neither version nor data of a private znode", () => {
  const fixture = keeperFixture();
  fixture.create('/parent');
  const path = fixture.create('/parent/private', { ...PRIVATE, data: 'secret' }, OWNER);
  for (const type of [OpCode.check, OpCode.checkNotExists] as const) {
    const [right, wrong] = [0, 7].map((version) =>
      fixture.write(OpCode.multi, multiBody([{ type, request: { path, version } }])),
    );
    assert.deepEqual(right, wrong);
  }
  assert.equal(fixture.read(OpCode.checkNotExists, pathVersionBody(path, 0)).err, 'NOAUTH');
  for (const request of [{ withData: true }, { withStat: true }, { listType: 1 }]) {
    const body = listBody('/parent', request);
    assert.equal(fixture.read(OpCode.filteredListWithStatsAndData, body).err, 'NOAUTH');
  }
  const read = multiBody([{ type: OpCode.getData, request: { path, watch: false } }]);
  assert.ok(Buffer.from(fixture.read(OpCode.multiRead, read, OWNER).body).includes('secret'));
  assert.ok(!Buffer.from(fixture.read(OpCode.multiRead, read).body).includes('secret'));
});

test('CVE-2026-100252: a DIGEST-MD5 client never becomes the authorization id it asks for', () => {
  const [realm, digestUri] = ['zk-sasl-md5', 'zookeeper/zk-sasl-md5'];
  const users = new SaslUsers(new Map(Object.entries({ bob: 'secret', alice: 'other' })));
  const [own, ...foreign] = ['bob', 'alice', 'super'].map((authzid) => {
    const exchange = new DigestMd5(users, HASHES);
    const challenge = Buffer.from(exchange.answer(new Uint8Array(0)) ?? []).toString();
    const nonce = /nonce="([^"]*)"/.exec(challenge)?.[1] ?? '';
    const fixed = { userName: 'bob', cnonce: 'c', nonceCount: '00000001', qop: 'auth' };
    const values = { ...fixed, realm, nonce, digestUri, authzid, isUtf8: true };
    const { ofClient } = new DigestResponse(values, 'secret', HASHES.md5);
    const token =
      `charset=utf-8,username="bob",realm="${realm}",nonce="${nonce}",nc=00000001,cnonce="c",` +
      `digest-uri="${digestUri}",response=${ofClient},qop=auth,authzid="${authzid}"`;
    exchange.answer(utf8Encode(token));
    return exchange.isDone ? exchange.userName : 'refused';
  });
  assert.equal(own, 'bob');
  for (const user of foreign) assert.match(user, /^(?:bob|refused)$/);
});

test('CVE-2026-100300: malformed quota data and paths are refused, and the log replays', () => {
  const fixture = new StateFixture({ enforceQuota: true });
  for (const path of ['/q', '/zookeeper/quota/q']) fixture.create(path);
  const manyKeys = Array.from({ length: 100 }, (_, index) => `k${index}=1`).join(';');
  const data = 'count=1,bytes=0';
  for (const name of ['zookeeper_limits', 'zookeeper_stats']) {
    const path = `/zookeeper/quota/q/${name}`;
    const texts = [null, 'count', 'count=many', '=1', `count=${'9'.repeat(30)}`, manyKeys];
    for (const text of texts) {
      assert.equal(
        fixture.write(OpCode.create, createBody(path, { data: text })).err,
        'BADARGUMENTS',
      );
    }
    fixture.create(path, { data });
    for (const text of texts) {
      assert.equal(fixture.write(OpCode.setData, setDataBody(path, text)).err, 'BADARGUMENTS');
    }
    const ofNoPath = createBody(`/zookeeper/quota/${name}`, { data });
    assert.equal(fixture.write(OpCode.create, ofNoPath).err, 'BADARGUMENTS');
  }
  fixture.create('/q/a');
  const restarted = new StateFixture({ enforceQuota: true });
  for (const entry of fixture.entries) restarted.apply({ entry });
  assert.deepEqual(restarted.dump(), fixture.dump());
});

// In quadratic time this takes half an hour for each text, so the test would never finish.
test('a stored quota of a megabyte of separators is parsed in linear time', () => {
  for (const separator of ',;=') {
    const bytes = utf8Encode(`count=5,${separator.repeat(1_000_000)}x`);
    assert.equal(parseQuota(bytes, 0, bytes.length).count, 5);
  }
});
