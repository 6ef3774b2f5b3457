/**
 * A change with many watchers: notifications are spread over turns, yet each client gets its event
 * before any reply that shows the change (client-protocol.md 6, traps 45 and 46).
 */

import assert from 'node:assert/strict';
import { createHash } from 'node:crypto';
import { describe, it } from 'node:test';
import {
  JuteReader,
  type JuteWriter,
  OpCode,
  Perms,
  readWatcherEvent,
  writeAclVector,
} from '@zabra/protocol';
import { eventsOf, type FixtureClient } from '../fixture-client.test-kit.ts';
import { ServerFixture } from '../server-fixture.test-kit.ts';

const COUNT = 1000;
const DATA = new Uint8Array(3);
/** The digest identity for the credentials `u:p`. */
const U_P = `u:${createHash('sha1').update('u:p').digest('base64')}`;

interface Herd {
  readonly fixture: ServerFixture;
  readonly writer: FixtureClient;
  readonly herd: readonly FixtureClient[];
}

/** Many clients that watch the data of /a. */
function herdOf(count = COUNT): Herd {
  const fixture = new ServerFixture({ maxClientCnxns: 0, maxSessionTimeoutMs: 1_000_000 });
  const writer = fixture.client(1_000_000);
  writer.create(1, '/a');
  fixture.run();
  writer.replies();
  const herd = Array.from({ length: count }, () => fixture.connect());
  for (const client of herd) client.greet({ timeoutMs: 1_000_000 });
  fixture.run();
  for (const client of herd) {
    client.response();
    client.getData(1, '/a', true);
  }
  fixture.run();
  for (const client of herd) assert.deepEqual(client.xids(), [1]);
  return { fixture, writer, herd };
}

/** Applies the change and runs the first turn of notifications. */
function change({ fixture, writer }: Herd): void {
  writer.setData(2, '/a', DATA);
  for (let turn = 0; turn < 10; turn++) {
    fixture.turn();
    if (writer.xids().length > 0) return;
  }
  assert.fail('The change is not made');
}

/** Counts the clients that were sent more than the handshake and the reply to their read. */
function toldCount({ herd }: Herd): number {
  return herd.filter(({ connection }) => connection.packetsSent > 2).length;
}

/** What the client gets, in order: events as `type path`, replies as their xids. */
function heard(client: FixtureClient): string[] {
  return client.replies().map(({ xid, body }) => {
    if (xid !== -1) return String(xid);
    const { type, path } = readWatcherEvent(new JuteReader().reset(body, 0, body.length));
    return `${type} ${path}`;
  });
}

describe('a herd of watchers', () => {
  it('is notified over several turns, each watcher once, without delaying the writer', () => {
    const scene = herdOf();
    change(scene);
    const first = toldCount(scene);
    assert.ok(first > 0 && first < COUNT / 2, `${first} are told in the turn of the change`);
    let last = first;
    let turns = 0;
    while (last < COUNT && turns++ < 50) {
      scene.fixture.turn();
      const told = toldCount(scene);
      assert.ok(told - last <= first + 1, `${told - last} in one turn`);
      last = told;
    }
    scene.fixture.run();
    for (const client of scene.herd) assert.deepEqual(eventsOf(client.replies()), ['3 /a']);
    assert.equal(scene.fixture.server.state.database.watches.pathCount, 0);
  });

  it('is notified of the change before the reply to any request', () => {
    const scene = herdOf();
    const [reader, pinger, creator, rearmer] = scene.herd.slice(-4) as [
      FixtureClient,
      FixtureClient,
      FixtureClient,
      FixtureClient,
    ];
    change(scene);
    reader.getData(7, '/a');
    pinger.request(-2, OpCode.ping);
    creator.create(8, '/b');
    rearmer.getData(9, '/a', true);
    scene.fixture.run();
    assert.deepEqual(heard(reader), ['3 /a', '7']);
    assert.deepEqual(heard(pinger), ['3 /a', '-2']);
    assert.deepEqual(heard(creator), ['3 /a', '8']);
    assert.deepEqual(heard(rearmer), ['3 /a', '9']);
    scene.writer.setData(3, '/a', DATA);
    scene.fixture.run();
    assert.deepEqual(heard(rearmer), ['3 /a'], 'the new watch fires for the next change');
    assert.deepEqual(heard(reader), []);
  });

  it('is still notified over several turns if all watchers send requests at once', () => {
    const scene = herdOf();
    change(scene);
    for (const client of scene.herd) client.request(-2, OpCode.ping);
    let last = toldCount(scene);
    let turns = 0;
    for (; last < COUNT; turns++) {
      assert.ok(turns < COUNT, 'each turn tells somebody');
      scene.fixture.turn();
      const told = toldCount(scene);
      assert.ok(told - last < COUNT / 10, `${told - last} in one turn`);
      last = told;
    }
    scene.fixture.run();
    for (const client of scene.herd) assert.deepEqual(heard(client), ['3 /a', '-2']);
  });

  it('has its requests processed if it disconnects with events still pending', () => {
    const scene = herdOf();
    change(scene);
    for (const client of scene.herd) client.request(2, OpCode.closeSession);
    scene.fixture.turn();
    for (const client of scene.herd) client.hangUp();
    scene.fixture.run();
    const { sessions } = scene.fixture.server.state.database;
    assert.equal(sessions.size, 1, 'only that of the writer is left');
  });

  it('is notified of the change before deferred replies', () => {
    const scene = herdOf();
    const { fixture } = scene;
    const waiting = scene.herd.at(-1) as FixtureClient;
    scene.writer.setData(2, '/a', DATA);
    fixture.turn();
    // A read and a setWatches are queued after the client's own write.
    waiting.create(5, '/w');
    fixture.turn();
    waiting.getData(6, '/a');
    waiting.request(7, OpCode.setWatches, (w) => {
      w.zxid(0);
      w.int(1);
      w.string('/a');
      w.int(0);
      w.int(0);
    });
    fixture.run();
    assert.deepEqual(heard(waiting), ['3 /a', '5', '6', '3 /a', '7']);
  });

  it('is authorized with the identities that it had at the time of the change', () => {
    const scene = herdOf();
    const { fixture, writer } = scene;
    writer.request(3, OpCode.setACL, (w) => {
      w.string('/a');
      writeAclVector(w, [{ perms: Perms.ALL, scheme: 'digest', id: U_P }]);
      w.int(-1);
    });
    authenticate(writer, 4);
    fixture.run();
    writer.replies();
    const [early, late] = scene.herd.slice(-2) as [FixtureClient, FixtureClient];
    authenticate(early, 5);
    fixture.run();
    early.replies();
    change(scene);
    authenticate(late, 6);
    fixture.run();
    assert.deepEqual(heard(early), ['3 /a']);
    assert.deepEqual(heard(late), ['6'], 'it was nobody then, and its watch is used up');
    writer.setData(9, '/a', DATA);
    fixture.run();
    assert.deepEqual(heard(late), []);
  });

  it('gets the events of one transaction, and of the next, in order and together', () => {
    const scene = herdOf();
    const { fixture, writer } = scene;
    for (const client of scene.herd) {
      client.request(2, OpCode.addWatch, (w) => {
        w.string('/');
        w.int(1);
      });
    }
    fixture.run();
    for (const client of scene.herd) client.replies();
    for (let xid = 10; xid < 15; xid++) writer.create(xid, `/n${xid}`);
    writer.setData(15, '/a', DATA);
    fixture.run();
    const wanted = [...[10, 11, 12, 13, 14].map((xid) => `1 /n${xid}`), '3 /a'];
    for (const client of scene.herd) assert.deepEqual(heard(client), wanted);
  });

  it('may lose watchers while it is being notified', () => {
    const scene = herdOf();
    change(scene);
    for (const client of scene.herd.slice(100, 300)) client.hangUp();
    scene.fixture.run();
    for (const client of [...scene.herd.slice(0, 100), ...scene.herd.slice(300)]) {
      assert.deepEqual(heard(client), ['3 /a']);
    }
    const late = scene.fixture.client();
    late.getData(1, '/a', true);
    scene.fixture.run();
    assert.deepEqual(heard(late), ['1']);
  });
});

function authenticate(client: FixtureClient, xid: number): void {
  client.request(xid, OpCode.auth, (w: JuteWriter) => {
    w.int(0);
    w.string('digest');
    w.bytes(new TextEncoder().encode('u:p'));
  });
}
