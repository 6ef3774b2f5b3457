/** Tests the reads and the small operations (client-protocol.md 7.2, 9, 10; traps 18 and 53). */

import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  bytesToHex,
  type ErrorName,
  type Id,
  type JuteReader,
  type MultiOp,
  OpCode,
  opName,
  readAclVector,
  readMultiResponse,
  readStat,
  readStringVector,
  readWhoAmIResponse,
  WatcherType,
  writeMultiEnd,
  writeMultiHeader,
} from '@zabra/protocol';
import {
  ALICE,
  BOB,
  type Body,
  createBody,
  multiBody,
  NO_BODY,
  pathBody,
  pathVersionBody,
  pathWatchBody,
  reader,
  StateFixture,
  TestWatcher,
  worldAcl,
} from './state-fixture.test-kit.ts';

const PATH_WATCH_READS = [
  OpCode.exists,
  OpCode.getData,
  OpCode.getChildren,
  OpCode.getChildren2,
] as const;
const PATH_READS = [OpCode.getACL, OpCode.getAllChildrenNumber] as const;

function bodyFor(opcode: number, path: string | null): Body {
  const watches = (PATH_WATCH_READS as readonly number[]).includes(opcode);
  return watches ? pathWatchBody(path, true) : pathBody(path);
}

test('a read returns the error code of the first failed check', () => {
  const fixture = new StateFixture();
  fixture.create('/locked', { acl: worldAcl(2 | 4 | 8) });
  fixture.create('/open');
  const rows: readonly [string | null, ErrorName, ErrorName][] = [
    // Columns: path, expected code, expected code for exists.
    [null, 'MARSHALLINGERROR', 'MARSHALLINGERROR'],
    ['/missing', 'NONODE', 'NONODE'],
    ['/open/', 'NONODE', 'NONODE'],
    ['open', 'NONODE', 'NONODE'],
    ['//', 'NONODE', 'NONODE'],
    ['/a\0', 'NONODE', 'BADARGUMENTS'],
    ['/\ufffd', 'NONODE', 'NONODE'],
    ['/locked', 'NOAUTH', 'NOAUTH'],
    ['/open', 'OK', 'OK'],
    ['', 'OK', 'OK'],
    ['/', 'OK', 'OK'],
  ];
  for (const opcode of [...PATH_WATCH_READS, ...PATH_READS]) {
    for (const [path, code, codeOfExists] of rows) {
      const expected = opcode === OpCode.exists ? codeOfExists : code;
      const reply = fixture.read(opcode, bodyFor(opcode, path));
      assert.equal(reply.err, expected, `${opcode} of ${JSON.stringify(path)}`);
    }
  }
});

test('trap 18: a read with trailing bytes succeeds, and a truncated one is undecodable', () => {
  const fixture = new StateFixture();
  const watcher = new TestWatcher(1);
  fixture.state.addWatcher(watcher);
  fixture.create('/n');
  const bodies: readonly [number, Body][] = [
    ...PATH_WATCH_READS.map((opcode): [number, Body] => [opcode, pathWatchBody('/n', true)]),
    ...PATH_READS.map((opcode): [number, Body] => [opcode, pathBody('/n')]),
    [OpCode.getEphemerals, pathBody('/n')],
    [OpCode.multiRead, multiBody([readOp(OpCode.getData, '/n'), readOp(OpCode.getChildren, '/n')])],
    [OpCode.addWatch, pathVersionBody('/n', 0)],
    [OpCode.checkWatches, pathVersionBody('/n', WatcherType.ANY)],
    [OpCode.removeWatches, pathVersionBody('/n', WatcherType.ANY)],
  ];
  for (const [opcode, body] of bodies) {
    const name = opName(opcode);
    const request = fixture.request(opcode, body);
    for (let end = request.start; end < request.end; end++) {
      const cut: Body = (w) => w.raw(request.buffer, request.start, end);
      const reply = fixture.read(opcode, cut, ALICE, watcher);
      assert.equal(reply.err, 'MARSHALLINGERROR', `${name} cut at ${end}`);
    }
    const longer: Body = (w) => {
      body(w);
      w.int(0);
    };
    // checkWatches and removeWatches find the watch that addWatch has set.
    const left = opcode === OpCode.checkWatches || opcode === OpCode.removeWatches ? 1 : 0;
    assert.equal(fixture.state.database.watches.pathCount, left);
    const who = opcode === OpCode.addWatch || left === 1 ? watcher : null;
    assert.equal(fixture.read(opcode, longer, ALICE, who).err, 'OK', `longer: ${name}`);
  }
});

test('exists and getData return the Stat, and getData also returns the data unchanged', () => {
  const fixture = new StateFixture();
  fixture.create('/n', { data: 'abc' });
  fixture.create('/null', { data: null });
  const stat = fixture.mustStat('/n');
  assert.deepEqual(readStat(reader(fixture.read(OpCode.exists, pathWatchBody('/n')))), stat);
  const r = reader(fixture.read(OpCode.getData, pathWatchBody('/n')));
  assert.deepEqual([r.string(), readStat(r)], ['abc', stat]);
  const nothing = reader(fixture.read(OpCode.getData, pathWatchBody('/null')));
  assert.equal(nothing.bytes(), null);
});

test('getChildren returns names and never a null vector, and getChildren2 adds the Stat', () => {
  const fixture = new StateFixture();
  fixture.create('/p');
  const empty = fixture.read(OpCode.getChildren, pathWatchBody('/p'));
  assert.equal(bytesToHex(empty.body), '00000000');
  for (const name of ['a', 'b', 'c']) fixture.create(`/p/${name}`);
  fixture.create('/p/a/deeper');
  const names = readStringVector(reader(fixture.read(OpCode.getChildren, pathWatchBody('/p'))));
  assert.deepEqual(names?.sort(), ['a', 'b', 'c']);
  const r = reader(fixture.read(OpCode.getChildren2, pathWatchBody('/p')));
  assert.deepEqual(readStringVector(r)?.sort(), ['a', 'b', 'c']);
  assert.deepEqual(readStat(r), fixture.mustStat('/p'));
  assert.equal(r.remaining(), 0);
});

const DIGEST_ACL = [
  { perms: 31, scheme: 'digest', id: 'bob:X1SKGw3XQQSIPMZRf5lW7e07VPY=' },
  { perms: 1, scheme: 'world', id: 'anyone' },
  { perms: 1, scheme: 'ip', id: '10.0.0.1/8' },
];

function aclIds(r: JuteReader): (string | null)[] {
  return (readAclVector(r) ?? []).map(({ id }) => id);
}

test('getACL masks digest ids for clients without ADMIN', () => {
  const fixture = new StateFixture();
  fixture.create('/n', { acl: DIGEST_ACL });
  const stranger = reader(fixture.read(OpCode.getACL, pathBody('/n')));
  assert.deepEqual(aclIds(stranger), ['bob:x', 'anyone', '10.0.0.1/8']);
  assert.deepEqual(readStat(stranger), fixture.mustStat('/n'));
  const identities = [{ scheme: 'digest', id: 'bob:X1SKGw3XQQSIPMZRf5lW7e07VPY=' }];
  const bob = reader(fixture.read(OpCode.getACL, pathBody('/n'), { ...BOB, identities }));
  assert.deepEqual(aclIds(bob), ['bob:X1SKGw3XQQSIPMZRf5lW7e07VPY=', 'anyone', '10.0.0.1/8']);
});

test('getACL writes any character of an id as UTF-8', () => {
  const fixture = new StateFixture();
  const id = 'bob\u{1f600}:\u00e4';
  fixture.create('/n', { acl: [{ perms: 31, scheme: 'digest', id }, ...worldAcl(31)] });
  const { body } = fixture.read(OpCode.getACL, pathBody('/n'));
  const bytes = '0000000a 626f62 f09f9880 3a c3a4'.replaceAll(' ', '');
  assert.ok(bytesToHex(body).includes(bytes), bytesToHex(body));
});

test('getACL needs READ or ADMIN', () => {
  const fixture = new StateFixture();
  for (let perms = 0; perms <= 31; perms++) {
    fixture.create(`/n${perms}`, { acl: worldAcl(perms) });
    const expected = (perms & 17) === 0 ? 'NOAUTH' : 'OK';
    assert.equal(fixture.read(OpCode.getACL, pathBody(`/n${perms}`)).err, expected, String(perms));
  }
});

test('the ACLs of the built-in znodes', () => {
  const fixture = new StateFixture();
  const perms = (path: string): number[] => {
    const r = reader(fixture.read(OpCode.getACL, pathBody(path)));
    return (readAclVector(r) ?? []).map((entry) => entry.perms);
  };
  for (const path of ['/', '/zookeeper', '/zookeeper/quota']) assert.deepEqual(perms(path), [31]);
  assert.deepEqual(perms('/zookeeper/config'), [1]);
});

test('getAllChildrenNumber counts all descendants, and requires READ only on the top znode', () => {
  const fixture = new StateFixture();
  const count = (path: string): number =>
    reader(fixture.read(OpCode.getAllChildrenNumber, pathBody(path))).int();
  assert.deepEqual([count('/'), count(''), count('/zookeeper')], [3, 4, 2]);
  fixture.create('/a');
  fixture.create('/a/b', { acl: worldAcl(4) });
  fixture.create('/a/b/c');
  fixture.create('/ab');
  assert.deepEqual([count('/'), count('/a'), count('/ab')], [7, 2, 0]);
});

test('getEphemerals lists the ephemerals of the session that match a string prefix', () => {
  const fixture = new StateFixture();
  fixture.create('/m');
  for (const name of ['eph', 'e', 'x']) fixture.create(`/m/${name}`, { flags: 1 });
  fixture.create('/m/eve', { flags: 1 }, BOB);
  fixture.create('/m/everlasting');
  const list = (prefix: string | null): string[] => {
    const reply = fixture.read(OpCode.getEphemerals, pathBody(prefix));
    return (readStringVector(reader(reply)) ?? []).sort();
  };
  const all = ['/m/e', '/m/eph', '/m/x'];
  assert.deepEqual(list('/m/e'), ['/m/e', '/m/eph']);
  for (const prefix of [null, '', '  ', '/', ' / ', '\u0001', '\u001f/\0']) {
    assert.deepEqual(list(prefix), all);
  }
  // Whitespace is defined by Java's `trim`, not by Unicode.
  for (const prefix of ['/n', '\u00a0', '\ufeff/', '/\u2003']) assert.deepEqual(list(prefix), []);
});

test('whoAmI formats each identity according to its scheme', () => {
  const fixture = new StateFixture();
  const identities: Id[] = [
    { scheme: 'ip', id: '10.0.0.1' },
    { scheme: 'digest', id: 'bob:hash' },
    { scheme: 'super', id: '' },
    { scheme: 'odd', id: 'what' },
  ];
  const reply = fixture.read(OpCode.whoAmI, NO_BODY, { ...ALICE, identities });
  assert.deepEqual(readWhoAmIResponse(reader(reply)).clientInfo, [
    { authScheme: 'ip', user: '10.0.0.1' },
    { authScheme: 'digest', user: 'bob' },
    { authScheme: 'super', user: '' },
    { authScheme: 'odd', user: '' },
  ]);
});

function readOp(type: typeof OpCode.getData | typeof OpCode.getChildren, path: string): MultiOp {
  return { type, request: { path, watch: true } };
}

test('trap 53: multiRead returns a separate result for each read, and sets no watch', () => {
  const fixture = new StateFixture();
  const watcher = new TestWatcher(1);
  fixture.state.addWatcher(watcher);
  fixture.create('/p', { data: 'text' });
  fixture.create('/p/c', { acl: worldAcl(0) });
  const ops = [
    readOp(OpCode.getData, '/p'),
    readOp(OpCode.getChildren, '/p'),
    readOp(OpCode.getData, '/missing'),
    readOp(OpCode.getChildren, '/p/c'),
  ];
  const reply = fixture.read(OpCode.multiRead, multiBody(ops), ALICE, watcher);
  assert.equal(reply.err, 'OK');
  assert.deepEqual(readMultiResponse(reader(reply)), [
    { type: OpCode.getData, data: new TextEncoder().encode('text'), stat: fixture.mustStat('/p') },
    { type: OpCode.getChildren, children: ['c'] },
    { type: OpCode.error, err: -101 },
    { type: OpCode.error, err: -102 },
  ]);
  assert.equal(fixture.state.database.watches.pathCount, 0);
  const empty = fixture.read(OpCode.multiRead, multiBody([]));
  assert.deepEqual(readMultiResponse(reader(empty)), []);
});

test('multiRead with a null path is refused as a whole', () => {
  const fixture = new StateFixture();
  const body: Body = (w) => {
    writeMultiHeader(w, { type: OpCode.getChildren, done: false, err: -1 });
    pathWatchBody('/', false)(w);
    writeMultiHeader(w, { type: OpCode.getData, done: false, err: -1 });
    pathWatchBody(null, false)(w);
    writeMultiEnd(w);
  };
  const reply = fixture.read(OpCode.multiRead, body);
  assert.deepEqual([reply.err, reply.body.length], ['MARSHALLINGERROR', 0]);
});

test('multiRead with a write, an unsupported read or no terminator is undecodable', () => {
  const fixture = new StateFixture();
  const rows: readonly [number, Body, boolean][] = [
    [OpCode.create, createBody('/a'), true],
    [OpCode.delete, pathVersionBody('/a', 0), true],
    [OpCode.exists, pathWatchBody('/'), true],
    [OpCode.getData, pathWatchBody('/'), false],
    [OpCode.getData, pathBody('/'), false],
  ];
  for (const [type, body, ends] of rows) {
    const whole: Body = (w) => {
      writeMultiHeader(w, { type: OpCode.getData, done: false, err: -1 });
      pathWatchBody('/')(w);
      writeMultiHeader(w, { type, done: false, err: -1 });
      body(w);
      if (ends) writeMultiEnd(w);
    };
    assert.equal(fixture.read(OpCode.multiRead, whole).err, 'MARSHALLINGERROR', String(type));
  }
  const mixed = multiBody([readOp(OpCode.getData, '/')]);
  assert.equal(fixture.write(OpCode.multi, mixed).err, 'MARSHALLINGERROR');
});
