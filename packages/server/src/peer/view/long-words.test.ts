/**
 * The four-letter words with a line per connection, session or watch. They are compared with the
 * output of real servers (test/golden/operations/4lw), then tested for their counts, and for not
 * blocking the server or buffering long responses.
 */

import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { AddWatchMode, OPEN_ACL_UNSAFE, OpCode } from '@zabra/protocol';
import { setAclBody } from '../../ops/state-fixture.test-kit.ts';
import { DataTree } from '../../tree/data-tree.ts';
import { SessionTable } from '../../tree/session-table.ts';
import { WatchMode } from '../../tree/watch-mode.ts';
import { WatchTable } from '../../tree/watch-table.ts';
import { AnswerStats } from '../clients/answer-stats.ts';
import { SessionTracker } from '../clients/session-tracker.ts';
import { ServerFixture } from '../server-fixture.test-kit.ts';
import type { LongWordView } from './long-words.ts';
import { answerOf, connectionOf, golden, listsOf, viewOf } from './word-view.test-kit.ts';

const SESSION = 0x01000019;
const NO_DATA = new Uint8Array(0);

/** The time origin of the golden responses. Session and connection expiry sets align with it. */
const BOOT_MS = Date.UTC(2026, 10, 23, 19, 47, 55);

function utc(wallMs: number): string {
  const [, day, date, month, year, time] =
    /^(\w+), (\d+) (\w+) (\d+) (\S+) GMT$/.exec(new Date(wallMs).toUTCString()) ?? [];
  return `${day} ${month} ${date} ${time} UTC ${year}`;
}

/** ZooKeeper keeps listing an empty set until its expiry time. */
function withoutEmptySets(text: string): string {
  const filled = text.replace(/^0 expire at .*\n/gm, '');
  return filled.replace(
    /Sets \(\d+\)\/\((\d+)\):\n((?:\d+ expire.*\n(?:\t.*\n)+)*)/g,
    (...found) => {
      const [, count, sets = ''] = found;
      return `Sets (${sets.match(/ expire at /g)?.length ?? 0})/(${count}):\n${sets}`;
    },
  );
}

function statsOf(cxid: number, zxid: number, lastMs: number, elapsed: readonly number[]) {
  const answers = new AnswerStats();
  for (const ms of elapsed) answers.onAnswered(OpCode.create, cxid, zxid, lastMs, ms);
  answers.onAnswered(OpCode.ping, -2, zxid, lastMs, elapsed.at(-1) ?? 0);
  return answers;
}

function treeOf(owners: readonly [path: string, hi: number, lo: number][]): DataTree {
  const tree = new DataTree({ digestEnabled: false });
  const add = (path: string, hi: number, lo: number) => {
    return tree.createNode(path, NO_DATA, 0, 0, OPEN_ACL_UNSAFE, hi, lo, -1, 1, 1);
  };
  add('/svc', 0, 0);
  for (const [path, hi, lo] of owners) assert.equal(add(path, hi, lo), 0);
  return tree;
}

const OWNERS: readonly [path: string, hi: number, lo: number][] = [
  ['/svc/eph-sesse', 0x04000019, 0x21b90002],
  ['/svc/eph-sessc', 0x03000019, 0x21bd0002],
  ['/svc/eph-sessb', 0x01000019, 0x250f000d],
];

function dumpView(changes: Partial<LongWordView>, port: number, own: number, session: string) {
  const connections = [
    connectionOf(port, null, 1, 0, { openedMs: own - 10_000 }),
    connectionOf(port, session, 1, 0, { heardMs: 25_000 }),
  ];
  return listsOf({
    nowMs: 25_500,
    wallMs: BOOT_MS + 25_500,
    dateText: utc,
    connections: () => connections.values(),
    connectionCount: 2,
    tree: treeOf(OWNERS),
    ...changes,
  });
}

/** Replaces the connections' ports in `text` with `ports`, in order. */
function portsAs(ports: readonly number[], text: string): string {
  let at = 0;
  return text.replace(/127\.0\.0\.1:\d+/g, () => `127.0.0.1:${ports[at++]}`);
}

function listed(word: string, lists: LongWordView): string | null {
  return answerOf(word, viewOf({ lists }));
}

describe('long four-letter words, compared with real servers', () => {
  it('cons', () => {
    const rows = [
      connectionOf(34_758, null, 1, 0),
      connectionOf(41_622, '0x10000190a200087', 20, 20, {
        answers: statsOf(0xb, 0x159, 2_596_785, [6, 0, 0, 1]),
        openedMs: 1_795_463_192_050,
      }),
    ];
    const view = listsOf({ connections: () => rows.values() });
    assert.equal(listed('cons', view), golden('cons-standalone.txt'));
  });

  it('dump of a leader', () => {
    const tracker = new SessionTracker(2000, { lostMs: 0 }, 0);
    tracker.track(0x04000019, 0x21b90002, 30_000, 15_000);
    tracker.track(0x01000019, 0x250f000d, 30_000, 19_000);
    tracker.track(0x03000019, 0x21bd0002, 30_000, 19_000);
    const session = '0x300001921bd0002';
    const text = listed('dump', dumpView({ sessionTracker: tracker }, 1, 35_000, session));
    const wanted = withoutEmptySets(golden('dump-leader.txt'));
    assert.equal(portsAs([40_926, 55_774], text ?? ''), wanted);
  });

  it('dump of a follower', () => {
    const sessions = new SessionTable();
    for (const [, hi, lo] of OWNERS) sessions.put(hi, lo, 30_000);
    const view = dumpView({ sessions }, 1, 25_000, '0x1000019250f000d');
    const [, second] = [...view.connections()];
    if (second !== undefined) second.heardMs = 5000;
    const wanted = withoutEmptySets(golden('dump-follower.txt'));
    assert.equal(portsAs([57_606, 43_258], listed('dump', view) ?? ''), wanted);
  });

  it('wchs, wchc, wchp', () => {
    const watches = new WatchTable();
    for (const path of ['/svc', '/future', '/svc/eph-sessc']) watches.add(path, 7, WatchMode.DATA);
    watches.add('/svc', 7, WatchMode.CHILD);
    watches.add('/svc', 8, WatchMode.CHILD);
    watches.add('/child', 8, WatchMode.CHILD);
    const view = listsOf({
      connection: () => connectionOf(1, '0x300001921bd0002', 0, 0),
      dataWatchCount: watches.dataWatchCount,
      watchReport: () => watches.report(),
    });
    for (const word of ['wchs', 'wchc', 'wchp']) {
      const text = listed(word, view) ?? '';
      // The order of paths is unspecified.
      const parts = (whole: string) =>
        whole
          .trimEnd()
          .split(/\n(?=\t?\/)/)
          .toSorted();
      const wanted = golden(`${word}-leader.txt`);
      if (word === 'wchs') assert.equal(text, wanted);
      else assert.deepEqual(parts(text), parts(wanted), word);
      assert.equal(text.endsWith('\n\n'), word !== 'wchs');
    }
  });

  it('wchs, wchc, wchp of a server without watches', () => {
    const view = listsOf({});
    assert.equal(listed('wchs', view), '0 connections watching 0 paths\nTotal watches:0\n');
    assert.equal(listed('wchc', view), '\n');
    assert.equal(listed('wchp', view), '\n');
  });

  it('dump with local sessions, of a leader and of others', () => {
    const local = new SessionTracker(2000, { lostMs: 0 }, 0);
    const of = (tracker: SessionTracker | null) =>
      listed('dump', listsOf({ localTracker: local, sessionTracker: tracker })) ?? '';
    assert.match(of(local), /^.*\nLocal Session Sets \(0\)\/\(0\):\nGlobal Session Sets \(0\)/);
    assert.match(of(null), /^.*\nLocal Session Sets \(0\)\/\(0\):\nGlobal Sessions\(0\):\n/);
  });
});

/** Sends a four-letter word and returns the whole response. */
function ask(fixture: ServerFixture, word: string): string {
  const asker = fixture.connect();
  asker.sendRaw(Buffer.from(word));
  fixture.run();
  assert.equal(asker.closed, 'gently');
  return Buffer.from(asker.raw()).toString();
}

describe('long four-letter words on a running server', () => {
  it('cons shows reply statistics, and crst resets them', () => {
    const fixture = new ServerFixture();
    const client = fixture.client(20_000);
    client.create(1, '/a');
    fixture.run();
    client.getData(2, '/a');
    fixture.run();
    const line = new RegExp(
      '^ /10\\.0\\.0\\.1:\\d+\\[1\\]\\(queued=0,recved=3,sent=3,sid=0x1[0-9a-f]+,lop=GETD,' +
        'est=\\d{13},to=20000,lcxid=0x2,lzxid=0x2,lresp=\\d+,llat=\\d+,minlat=0,avglat=\\d+,' +
        'maxlat=\\d+\\)\\n /10\\.0\\.0\\.1:\\d+\\[0\\]\\(queued=0,recved=1,sent=0\\)\\n\\n$',
    );
    assert.match(ask(fixture, 'cons'), line);
    assert.equal(ask(fixture, 'crst'), 'Connection stats reset.\n');
    const after = /recved=0,sent=0,sid=0x\w+,lop=NA,est=\d+,to=20000,lzxid=0xf{16},lresp=0,/;
    assert.match(ask(fixture, 'cons'), after);
    client.request(-2, OpCode.ping);
    fixture.run();
    assert.match(
      ask(fixture, 'cons'),
      /lop=PING,est=\d+,to=20000,lzxid=0x2,lresp=\d+,llat=0,minlat=0/,
    );
  });

  it('cons of a new session and of a resumed one', () => {
    const fixture = new ServerFixture();
    const client = fixture.connect();
    const session = client.handshake({ timeoutMs: 10_000 });
    assert.match(ask(fixture, 'cons'), /lop=SESS,est=\d+,to=10000,lcxid=0x0,lzxid=0x1,/);
    const again = fixture.connect();
    again.handshake({ session, password: session?.password ?? null });
    assert.match(ask(fixture, 'cons'), /lop=null,est=\d+,to=10000,lcxid=0x0,lzxid=0x0,lresp=0,/);
  });

  it('dump lists sessions, ephemerals and connections', () => {
    const fixture = new ServerFixture();
    const client = fixture.client();
    client.create(1, '/e', null, 1);
    fixture.run();
    const name = client.connection.session?.name;
    const text = ask(fixture, 'dump');
    assert.match(text, new RegExp(`^1 expire at at \\d+:\\n\\t${name}\\n`, 'm'));
    assert.match(text, new RegExp(`Sessions with Ephemerals \\(1\\):\\n${name}:\\n\\t/e\\n`));
    assert.match(text, new RegExp(`\\tip: /10\\.0\\.0\\.1:\\d+ sessionId: ${name}\\n`));
  });

  it('dump omits a connection that got its final reply but is still open', () => {
    const fixture = new ServerFixture();
    fixture.connect().connection.closeAfterFlush = true;
    assert.equal(fixture.clients.connectionCount, 1);
    assert.match(ask(fixture, 'dump'), /Connections Sets \(1\)\/\(1\):\n1 expire at /);
  });

  it('wchs counts only data watches', () => {
    const fixture = new ServerFixture();
    const client = fixture.client();
    client.getData(1, '/', true);
    client.request(2, OpCode.getChildren, (w) => {
      w.string('/zookeeper');
      w.bool(true);
    });
    client.request(3, OpCode.addWatch, (w) => {
      w.string('/later');
      w.int(AddWatchMode.PERSISTENT_RECURSIVE);
    });
    fixture.run();
    assert.equal(ask(fixture, 'wchs'), '1 connections watching 2 paths\nTotal watches:2\n');
    client.hangUp();
    assert.equal(ask(fixture, 'wchs'), '0 connections watching 0 paths\nTotal watches:0\n');
  });
});

describe('a long answer', () => {
  const COUNT = 50_000;
  const pathOf = (index: number) => `/watched/${String(index).padStart(30, '0')}`;

  it('is generated turn by turn at the speed of the network, while others are served', () => {
    const fixture = new ServerFixture();
    const client = fixture.client(1_000_000);
    const { watches } = fixture.server.state.database;
    const { id } = client.connection;
    for (let index = 0; index < COUNT; index++) watches.add(pathOf(index), id, WatchMode.DATA);
    const asker = fixture.connect();
    asker.stopReading();
    asker.sendRaw(Buffer.from('wchc'));
    // Longer than a connection may be without a session.
    fixture.pass(15_000);
    const held = asker.connection.unsentBytes;
    assert.ok(held > 100_000 && held < 400_000, `${held} bytes wait`);
    client.create(1, '/a');
    fixture.run();
    assert.deepEqual(client.xids(), [1], 'others are served');
    // Remove half of the watches and add others while the response is in progress.
    for (let index = 0; index < COUNT; index += 2) watches.remove(pathOf(index), id, 2);
    for (let index = 0; index < COUNT; index++) {
      watches.add(`/other/${index}`, id, WatchMode.CHILD);
    }
    asker.startReading();
    fixture.run();
    assert.equal(asker.closed, 'gently');
    const told = Buffer.from(asker.raw()).toString();
    const lines = told.split('\n');
    assert.equal(lines[0], client.connection.session?.name);
    const paths = new Set(lines.slice(1, -2));
    assert.equal(paths.size, lines.length - 3, 'no path twice');
    for (let index = 1; index < COUNT; index += 2) {
      if (!paths.has(`\t${pathOf(index)}`)) assert.fail(`${pathOf(index)} is missing`);
    }
    assert.ok(!told.includes('/other/'));
  });

  it('takes at most a few thousand steps per turn', () => {
    const fixture = new ServerFixture();
    const { watches } = fixture.server.state.database;
    for (let index = 0; index < COUNT; index++) watches.add(pathOf(index), 1, WatchMode.DATA);
    const asker = fixture.connect();
    asker.sendRaw(Buffer.from('wchc'));
    let turns = 0;
    while (fixture.turn()) turns++;
    assert.ok(turns > 20 && turns < 200, `${turns} turns`);
  });

  it('starts with small steps, and takes full ones after a long turn', () => {
    const fixture = new ServerFixture();
    const { watches } = fixture.server.state.database;
    const { id } = fixture.client().connection;
    for (let index = 0; index < COUNT; index++) watches.add(pathOf(index), id, WatchMode.DATA);
    const asker = fixture.connect();
    const lineCount = () => Buffer.from(asker.raw()).toString().split('\n').length;
    asker.sendRaw(Buffer.from('wchc'));
    for (let count = 0; count < 3; count++) fixture.turn();
    assert.ok(lineCount() > 10 && lineCount() < 100, `${lineCount()} lines`);
    fixture.nowMs += 200;
    fixture.turn();
    assert.ok(lineCount() > 1000, `${lineCount()} lines`);
  });

  it('hides the remaining names when an ACL closes their parent meanwhile', () => {
    const fixture = new ServerFixture();
    const { watches } = fixture.server.state.database;
    const client = fixture.client();
    const { id } = client.connection;
    for (let index = 0; index < COUNT; index++) watches.add(pathOf(index), id, WatchMode.DATA);
    const asker = fixture.connect();
    asker.sendRaw(Buffer.from('wchc'));
    for (let count = 0; count < 3; count++) fixture.turn();
    client.request(
      1,
      OpCode.setACL,
      setAclBody('/', [{ perms: 31, scheme: 'ip', id: '10.0.0.1' }]),
    );
    fixture.run();
    const { length } = Buffer.from(asker.raw()).toString().split('\n');
    assert.ok(length > 10 && length < COUNT / 10, `${length} lines`);
  });

  it('stops when its client disconnects', () => {
    const fixture = new ServerFixture();
    const { watches } = fixture.server.state.database;
    for (let index = 0; index < COUNT; index++) watches.add(pathOf(index), 1, WatchMode.DATA);
    const asker = fixture.connect();
    asker.sendRaw(Buffer.from('wchp'));
    for (let count = 0; count < 3; count++) fixture.turn();
    asker.hangUp();
    fixture.run();
    assert.equal(fixture.view.connectionCount, 0);
  });
});

it('a session id with the sign bit is listed first, as Java sorts it', () => {
  const sessions = new SessionTable();
  sessions.put(SESSION, 1, 4000);
  sessions.put(SESSION, -1, 4000);
  sessions.put(-2, 5, 6000);
  const text = listed('dump', listsOf({ sessions })) ?? '';
  const wanted =
    'Global Sessions(3):\n0xfffffffe00000005\t6000ms\n0x100001900000001\t4000ms\n' +
    '0x1000019ffffffff\t4000ms\n';
  assert.ok(text.includes(wanted), text);
});
