/** Tests ClickHouse Keeper's reads, its multiRead, and the virtual znodes below /keeper. */

import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  bytesToHex,
  decodeKeeperFeatures,
  type ErrorName,
  ListType,
  type MultiOp,
  OpCode,
  Perms,
  readAclVector,
  readListWithDataResponse,
  readMultiResponse,
  readStat,
  readStringVector,
  utf8Decode,
  writeStringVector,
} from '@zabra/protocol';
import {
  filteredBody,
  keeperFixture,
  listBody,
  removeBody,
  ZONE,
} from './keeper-fixture.test-kit.ts';
import {
  ALICE,
  type Body,
  multiBody,
  NO_BODY,
  pathBody,
  pathVersionBody,
  pathWatchBody,
  type Reply,
  reader,
  StateFixture,
  TestWatcher,
  worldAcl,
} from './state-fixture.test-kit.ts';

const FILTERED = OpCode.filteredList;
const WITH_DATA = OpCode.filteredListWithStatsAndData;

function plantChildren(fixture: StateFixture): void {
  fixture.create('/p');
  fixture.create('/p/plain', { data: 'one' });
  fixture.create('/p/e', { flags: 1, data: 'two' });
  fixture.create('/p/box', { opcode: OpCode.createContainer, flags: 4, data: null });
  fixture.create('/p/ttl', { opcode: OpCode.createTTL, flags: 5, ttlMs: 9, data: '' });
}

const NAMES: readonly [ListType, string[]][] = [
  [ListType.ALL, ['plain', 'e', 'box', 'ttl']],
  [ListType.PERSISTENT_ONLY, ['plain', 'box', 'ttl']],
  [ListType.EPHEMERAL_ONLY, ['e']],
];

test('a filtered list names the children of one kind, with the Stat of the parent', () => {
  const fixture = keeperFixture({ extendedTypes: true });
  plantChildren(fixture);
  for (const [listType, names] of NAMES) {
    const reply = fixture.read(FILTERED, filteredBody('/p', { listType }));
    const r = reader(reply);
    assert.deepEqual(readStringVector(r), names);
    assert.deepEqual(readStat(r), fixture.mustStat('/p'));
    assert.equal(r.remaining(), 0);
  }
  const empty = fixture.read(FILTERED, filteredBody('/p/plain', { listType: 2 }));
  assert.deepEqual(readStringVector(reader(empty)), []);
});

test('a list returns Stats, data, both or neither, in the order of the names', () => {
  const fixture = keeperFixture({ extendedTypes: true });
  plantChildren(fixture);
  for (const [listType, names] of NAMES) {
    for (const [withStat, withData] of [
      [false, false],
      [true, false],
      [false, true],
      [true, true],
    ] as const) {
      const body = listBody('/p', { listType, withStat, withData });
      const r = reader(fixture.read(WITH_DATA, body));
      const { children, stat, stats, data } = readListWithDataResponse(r);
      assert.equal(r.remaining(), 0);
      assert.deepEqual(children, names);
      assert.deepEqual(stat, fixture.mustStat('/p'));
      const paths = names.map((name) => `/p/${name}`);
      assert.deepEqual(stats, withStat ? paths.map((path) => fixture.mustStat(path)) : []);
      const texts = data.map((bytes) => bytes && utf8Decode(bytes, 0, bytes.length));
      assert.deepEqual(texts, withData ? paths.map((path) => fixture.data(path)) : []);
    }
  }
});

test('the names of children of the root are not truncated', () => {
  const fixture = keeperFixture();
  fixture.create('/a');
  fixture.create('/e', { flags: 1 });
  const reply = fixture.read(FILTERED, filteredBody('/', { listType: 1 }));
  assert.deepEqual(readStringVector(reader(reply)), ['zookeeper', 'a']);
});

test('listing the type, Stat or data of a child requires READ on that child', () => {
  const fixture = keeperFixture();
  fixture.create('/p');
  fixture.create('/p/open');
  fixture.create('/p/locked', { acl: worldAcl(Perms.WRITE) });
  fixture.create('/q', { acl: worldAcl(Perms.CREATE) });
  const rows: readonly [number, Body, ErrorName][] = [
    [FILTERED, filteredBody('/p'), 'OK'],
    [FILTERED, filteredBody('/p', { listType: 1 }), 'NOAUTH'],
    // Without READ on the children, a client must not learn which of them are ephemeral either.
    [FILTERED, filteredBody('/p', { listType: 2 }), 'NOAUTH'],
    [WITH_DATA, listBody('/p'), 'OK'],
    [WITH_DATA, listBody('/p', { withStat: true }), 'NOAUTH'],
    [WITH_DATA, listBody('/p', { withData: true }), 'NOAUTH'],
    [WITH_DATA, listBody('/p', { listType: 2 }), 'NOAUTH'],
    [FILTERED, filteredBody('/q'), 'NOAUTH'],
    [WITH_DATA, listBody('/q'), 'NOAUTH'],
    [FILTERED, filteredBody('/missing'), 'NONODE'],
    [WITH_DATA, listBody('/missing'), 'NONODE'],
    [FILTERED, filteredBody('/p', { listType: 3 }), 'MARSHALLINGERROR'],
    [WITH_DATA, listBody('/p', { listType: 255 }), 'MARSHALLINGERROR'],
    [FILTERED, pathWatchBody('/p'), 'MARSHALLINGERROR'],
    [WITH_DATA, filteredBody('/p'), 'MARSHALLINGERROR'],
    [FILTERED, NO_BODY, 'MARSHALLINGERROR'],
  ];
  for (const [opcode, body, code] of rows) assert.equal(fixture.read(opcode, body).err, code);
});

test('the watch of a list fires for every child, and is not set if the list fails', () => {
  const fixture = keeperFixture();
  plantWatched(fixture);
  const watcher = new TestWatcher(1);
  fixture.state.addWatcher(watcher);
  const request = { watch: true, listType: ListType.EPHEMERAL_ONLY };
  assert.equal(fixture.read(FILTERED, filteredBody('/p', request), ALICE, watcher).err, 'OK');
  assert.equal(fixture.read(WITH_DATA, listBody('/q', request), ALICE, watcher).err, 'OK');
  assert.equal(
    fixture.read(FILTERED, filteredBody('/locked', request), ALICE, watcher).err,
    'NOAUTH',
  );
  for (const path of ['/p', '/q', '/locked']) fixture.create(`${path}/persistent`);
  assert.deepEqual(watcher.take(), ['children /p 5', 'children /q 6']);
  fixture.create('/p/more');
  assert.deepEqual(watcher.take(), []);
});

function plantWatched(fixture: StateFixture): void {
  for (const path of ['/p', '/q', '/locked']) fixture.create(path);
  fixture.create('/locked/secret', { acl: worldAcl(Perms.WRITE) });
}

test('checkNotExists on its own is a read', () => {
  const fixture = keeperFixture();
  fixture.create('/n');
  fixture.create('/locked', { acl: worldAcl(Perms.WRITE) });
  const rows: readonly [string | null, number, ErrorName][] = [
    ['/missing', -1, 'OK'],
    ['/missing', 0, 'OK'],
    ['/n', -1, 'NODEEXISTS'],
    ['/n', 0, 'NODEEXISTS'],
    ['/n', 1, 'OK'],
    ['/locked', -1, 'NOAUTH'],
    ['/locked', 1, 'NOAUTH'],
    ['/keeper', -1, 'NODEEXISTS'],
    ['/keeper/api_version', 0, 'NODEEXISTS'],
    ['/keeper/api_version', 1, 'OK'],
    [null, -1, 'MARSHALLINGERROR'],
  ];
  for (const [path, version, code] of rows) {
    const { err, body } = fixture.read(OpCode.checkNotExists, pathVersionBody(path, version));
    assert.deepEqual([err, body.length], [code, 0], `${path} ${version}`);
  }
  assert.equal(fixture.state.operations.isWrite(OpCode.checkNotExists), false);
});

const WATCHED: readonly MultiOp[] = [
  { type: OpCode.getData, request: { path: '/p', watch: true } },
  { type: OpCode.exists, request: { path: '/missing', watch: true } },
  { type: OpCode.exists, request: { path: '/p', watch: false } },
  { type: OpCode.getChildren, request: { path: '/p', watch: false } },
  { type: OpCode.getChildren2, request: { path: '/p', watch: false } },
  { type: OpCode.filteredList, request: { path: '/p', watch: true, listType: 2 } },
  { type: WITH_DATA, request: readList('/p') },
  { type: OpCode.getData, request: { path: '/keeper/api_version', watch: false } },
];

function readList(path: string) {
  return { path, watch: false, listType: 0, withStat: true, withData: true };
}

test('multiRead accepts every read of a znode, and sets watches for a Keeper client', () => {
  const fixture = keeperFixture();
  fixture.create('/p');
  fixture.create('/p/c', { data: 'x' });
  const watcher = new TestWatcher(1);
  fixture.state.addWatcher(watcher);
  fixture.read(OpCode.getData, pathWatchBody('/keeper/feature_flags'), ALICE, watcher);
  const reply = fixture.read(OpCode.multiRead, multiBody(WATCHED), ALICE, watcher);
  const results = readMultiResponse(reader(reply)) ?? assert.fail('it cannot be decoded');
  assert.deepEqual(
    results.map(({ type }) => type),
    // A filteredList result is labeled getChildren2 (12), which has the same reply format.
    [4, -1, 3, 8, 12, 12, 506, 4],
  );
  assert.deepEqual(results[1], { type: -1, err: -101 });
  assert.deepEqual(results[5], {
    type: OpCode.getChildren2,
    children: [],
    stat: fixture.mustStat('/p'),
  });
  fixture.setData('/p', 'y');
  fixture.create('/missing');
  fixture.create('/p/d');
  assert.deepEqual(watcher.take(), ['changed /p 3', 'created /missing 4', 'children /p 5']);
});

test('a failed read in a multiRead is encoded in a form that its client can decode', () => {
  const fixture = keeperFixture();
  const end = 'ffffffff 01 ffffffff';
  const apache = `ffffffff 00 ffffff9b ffffff9b ${end}`;
  const asks: readonly [TestWatcher, MultiOp, string][] = [
    [new TestWatcher(1), getData('/missing'), apache],
    [new TestWatcher(2), getData('/missing'), `00000004 00 ffffff9b ${end}`],
    [new TestWatcher(3), filtered('/missing'), `0000000c 00 ffffff9b ${end}`],
  ];
  for (const [watcher, op, hex] of asks) {
    fixture.state.addWatcher(watcher);
    // Every Keeper client starts each connection with this read.
    const flags = pathWatchBody('/keeper/feature_flags');
    if (hex !== apache) fixture.read(OpCode.getData, flags, ALICE, watcher);
    const { body } = fixture.read(OpCode.multiRead, multiBody([op]), ALICE, watcher);
    assert.equal(bytesToHex(body), hex.replaceAll(' ', ''));
  }
});

function getData(path: string): MultiOp {
  return { type: OpCode.getData, request: { path, watch: true } };
}

function filtered(path: string): MultiOp {
  return { type: OpCode.filteredList, request: { path, watch: true, listType: 1 } };
}

test('a multiRead sets no watch for other clients, as in Apache', () => {
  const fixture = keeperFixture();
  fixture.create('/p');
  const watcher = new TestWatcher(1);
  fixture.state.addWatcher(watcher);
  assert.equal(
    fixture.read(OpCode.multiRead, multiBody([getData('/p')]), ALICE, watcher).err,
    'OK',
  );
  fixture.setData('/p', 'y');
  assert.deepEqual(watcher.take(), []);
});

test('Keeper reads are unavailable when the extensions are disabled', () => {
  const fixture = new StateFixture();
  fixture.create('/p');
  const watcher = new TestWatcher(1);
  fixture.state.addWatcher(watcher);
  for (const opcode of [FILTERED, OpCode.checkNotExists, WITH_DATA]) {
    assert.deepEqual(
      [
        fixture.state.operations.isKnown(opcode),
        fixture.state.operations.findRead(opcode) !== undefined,
      ],
      [false, false],
    );
  }
  for (const opcode of [OpCode.createIfNotExists, OpCode.removeRecursive]) {
    assert.equal(fixture.state.operations.isKnown(opcode), false);
    assert.equal(keeperFixture().state.operations.isKnown(opcode), true);
  }
  for (const op of WATCHED.slice(1, -1)) {
    if (op.type === OpCode.getChildren) continue;
    const { err } = fixture.read(OpCode.multiRead, multiBody([op]), ALICE, watcher);
    assert.equal(err, 'MARSHALLINGERROR', String(op.type));
  }
  const read = fixture.read(OpCode.multiRead, multiBody(WATCHED.slice(0, 1)), ALICE, watcher);
  assert.equal(read.err, 'OK');
  fixture.setData('/p', 'y');
  assert.deepEqual(watcher.take(), []);
  assert.equal(fixture.read(OpCode.getData, pathWatchBody('/keeper')).err, 'NONODE');
  fixture.create('/keeper');
  fixture.create('/keeper/api_version', { data: 'mine' });
  const own = fixture.read(OpCode.getData, pathWatchBody('/keeper/api_version'));
  assert.equal(reader(own).string(), 'mine');
});

function dataOf(reply: Reply): string | null {
  assert.equal(reply.err, 'OK');
  return reader(reply).string();
}

test('the znodes below /keeper support every kind of read', () => {
  const fixture = keeperFixture();
  const flags = '/keeper/feature_flags';
  const names = ['api_version', 'feature_flags', 'availability_zone'];
  const list = fixture.read(OpCode.getChildren2, pathWatchBody('/keeper'));
  const r = reader(list);
  assert.deepEqual(readStringVector(r), names);
  const stat = readStat(r);
  assert.deepEqual([stat.numChildren, stat.dataLength, stat.czxid], [3, 0, 0]);
  assert.deepEqual(
    readStringVector(reader(fixture.read(OpCode.getChildren, pathWatchBody('/keeper')))),
    names,
  );
  assert.equal(dataOf(fixture.read(OpCode.getData, pathWatchBody('/keeper/api_version'))), '4');
  assert.equal(
    dataOf(fixture.read(OpCode.getData, pathWatchBody('/keeper/availability_zone'))),
    ZONE,
  );
  assert.equal(readStat(reader(fixture.read(OpCode.exists, pathWatchBody(flags)))).dataLength, 2);
  const acl = reader(fixture.read(OpCode.getACL, pathBody(flags)));
  assert.deepEqual(readAclVector(acl), worldAcl(Perms.READ));
  assert.equal(reader(fixture.read(OpCode.getAllChildrenNumber, pathBody('/keeper'))).int(), 3);
  const whole = reader(fixture.read(WITH_DATA, listBody('/keeper', readList('/keeper'))));
  const { children, stats, data } = readListWithDataResponse(whole);
  assert.deepEqual(children, names);
  assert.deepEqual(
    stats.map(({ dataLength }) => dataLength),
    data.map((bytes) => bytes?.length),
  );
  const none = fixture.read(FILTERED, filteredBody('/keeper', { listType: 2 }));
  assert.deepEqual(readStringVector(reader(none)), []);
  assert.equal(
    fixture.read(FILTERED, filteredBody('/keeper', { listType: 3 })).err,
    'MARSHALLINGERROR',
  );
  assert.equal(fixture.read(OpCode.getData, pathBody(flags)).err, 'MARSHALLINGERROR');
});

test('virtual znodes hide real ones only at their own paths, and writes ignore them', () => {
  const fixture = keeperFixture();
  for (const path of ['/keeper', '/keeper/other', '/keeper/api_version', '/keepers']) {
    assert.equal(fixture.write(OpCode.setData, pathVersionBody(path, 0)).err, 'MARSHALLINGERROR');
    fixture.create(path, { data: 'mine' });
  }
  const read = (path: string) => fixture.read(OpCode.getData, pathWatchBody(path));
  assert.equal(dataOf(read('/keeper')), '');
  assert.equal(dataOf(read('/keeper/api_version')), '4');
  assert.equal(dataOf(read('/keeper/other')), 'mine');
  assert.equal(dataOf(read('/keepers')), 'mine');
  assert.equal(read('/keeper/nothing').err, 'NONODE');
  assert.equal(fixture.write(OpCode.removeRecursive, removeBody('/keeper')).err, 'OK');
  assert.equal(dataOf(read('/keeper/api_version')), '4');
  assert.equal(fixture.stat('/keeper'), null);
});

test('virtual znodes show the features of the leader and the location of this server', () => {
  const fixture = new StateFixture({ keeper: { availabilityZone: '' } });
  const flags = () => {
    const r = reader(fixture.read(OpCode.getData, pathWatchBody('/keeper/feature_flags')));
    return decodeKeeperFeatures(r.bytes() ?? new Uint8Array(0));
  };
  const version = () => dataOf(fixture.read(OpCode.getData, pathWatchBody('/keeper/api_version')));
  const reads = ['FILTERED_LIST', 'MULTI_READ', 'MULTI_WATCHES', 'LIST_WITH_STAT_AND_DATA'];
  assert.deepEqual([flags(), version()], [reads, '2']);
  assert.equal(fixture.state.isOrderable(OpCode.removeRecursive), false);
  assert.equal(fixture.state.isOrderable(OpCode.create), true);
  fixture.state.onLeader(true);
  const writes = ['CHECK_NOT_EXISTS', 'CREATE_IF_NOT_EXISTS', 'REMOVE_RECURSIVE'];
  assert.deepEqual(flags(), [...reads.slice(0, 2), ...writes, ...reads.slice(2)]);
  assert.equal(version(), '4');
  assert.equal(fixture.state.isOrderable(OpCode.removeRecursive), true);
  fixture.state.onLeader(false);
  assert.deepEqual([flags(), version()], [reads, '2']);
  const zone = fixture.read(OpCode.exists, pathWatchBody('/keeper/availability_zone'));
  assert.equal(zone.err, 'NONODE');
});

test('a watch on a virtual znode is kept, even after a reconnect, and never fires', () => {
  const fixture = keeperFixture();
  const watcher = new TestWatcher(1);
  fixture.state.addWatcher(watcher);
  const read = (opcode: number, body: Body) => fixture.read(opcode, body, ALICE, watcher).err;
  const paths = ['/keeper', '/keeper/feature_flags'];
  assert.equal(read(OpCode.getData, pathWatchBody('/keeper/feature_flags', true)), 'OK');
  assert.equal(read(OpCode.getChildren, pathWatchBody('/keeper', true)), 'OK');
  assert.equal(read(OpCode.removeWatches, pathVersionBody('/keeper/feature_flags', 2)), 'OK');
  assert.equal(read(OpCode.removeWatches, pathVersionBody('/keeper', 1)), 'OK');
  const lists: Body = (w) => {
    w.zxid(0);
    writeStringVector(w, paths);
    writeStringVector(w, []);
    writeStringVector(w, paths);
  };
  assert.equal(read(OpCode.setWatches, lists), 'OK');
  assert.equal(read(OpCode.removeWatches, pathVersionBody('/keeper/feature_flags', 1)), 'OK');
  assert.deepEqual(watcher.take(), []);
  const exist: Body = (w) => {
    w.zxid(0);
    writeStringVector(w, []);
    writeStringVector(w, ['/keeper/api_version']);
    writeStringVector(w, []);
  };
  assert.equal(read(OpCode.setWatches, exist), 'OK');
  assert.deepEqual(watcher.take(), ['created /keeper/api_version -1']);
});
