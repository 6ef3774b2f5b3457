/** What a standalone server refuses when memory or disk is scarce, and what it keeps serving. */

import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { CreateMode, OpCode } from '@zabra/protocol';
import { RESERVE_EPHEMERALS } from '../../ops/base/tuning.ts';
import { BUFFER_ACCOUNTS, capacityOf } from './budget.ts';
import {
  children,
  create,
  erase,
  exists,
  GIB,
  OverloadFixture,
  MIB,
  multi,
  type Op,
  READ_REFUSED,
  REFUSED,
  set,
  versioned,
} from './overload-fixture.test-kit.ts';
import { Level } from './pressure.ts';

/** Each write, and the most free disk space in MiB at which it is refused; 0: never. */
const WRITES: readonly (readonly [name: string, op: Op, refusedAtMib: number])[] = [
  ['a create', create('/new'), 250],
  ['a larger setData', set('/small', 11), 250],
  ['a large ephemeral', create('/new', 3000, CreateMode.EPHEMERAL), 250],
  ['a sequential twin', create('/small', 1, CreateMode.PERSISTENT_SEQUENTIAL), 250],
  ['a multi that adds', multi(erase('/small'), create('/new', 500)), 250],
  ['a multi that frees twice', multi(set('/large', 0), set('/large', 0), create('/n', 15e3)), 250],
  ['an enqueue', multi(create('/receipt', 0, CreateMode.EPHEMERAL), create('/item')), 250],
  ['a large setData of the same size', set('/large', 10_000), 250],
  ['a small setData of the same size', set('/small', 10), 100],
  ['a multi that shrinks', multi(erase('/large'), create('/new', 500)), 100],
  ['a create of what exists', create('/small'), 100],
  ['a delete of nothing', erase('/none'), 100],
  ['a small ephemeral', create('/new', 100, CreateMode.EPHEMERAL_SEQUENTIAL), 50],
  ['an election', multi(create('/new', 50, CreateMode.EPHEMERAL), set('/small', 11)), 50],
  ['a delete', erase('/small'), 0],
  ['L2: a multi of deletes', multi(versioned(OpCode.check, '/'), erase('/small')), 0],
  ['a read', exists('/small', true), 0],
];

describe('a full disk', () => {
  for (const [name, op, refusedAtMib] of WRITES) {
    it(`refuses ${name} ${refusedAtMib === 0 ? 'never' : `at ${refusedAtMib} MiB`}`, () => {
      for (const freeMib of [300, 250, 100, 50]) {
        const fixture = new OverloadFixture();
        fixture.setFree(freeMib * MIB);
        assert.equal(fixture.ask(op) === REFUSED, freeMib <= refusedAtMib, `at ${freeMib} MiB`);
      }
    });
  }

  it('L1: logs no refusal, opens sessions, and accepts writes once there is space', () => {
    const fixture = new OverloadFixture();
    fixture.setFree(100 * MIB);
    const other = fixture.client();
    const { lastLoggedZxid } = fixture.server.storage;
    for (const op of [create('/a'), multi(create('/a'), create('/b'))]) {
      assert.equal(fixture.ask(op, other), REFUSED);
    }
    assert.equal(fixture.server.storage.lastLoggedZxid, lastLoggedZxid);
    assert.equal(fixture.server.overload.writes.refusedCount, 2);
    fixture.setFree(255 * MIB);
    assert.equal(fixture.ask(create('/a')), REFUSED);
    fixture.setFree(257 * MIB);
    assert.equal(fixture.ask(create('/a')), 'OK');
    assert.equal(fixture.server.overload.disk.level, Level.LOW);
  });

  it('counts log entries that still wait for a slow disk as used space', () => {
    const { disk } = new OverloadFixture().server.overload;
    const space = { freeBytes: 400 * MIB, sizeBytes: 50 * GIB };
    const levelWith = (unwrittenMib: number): number => {
      disk.onSpaces({ log: space, snap: space, isShared: true }, unwrittenMib * MIB);
      disk.measure();
      return disk.level;
    };
    const { LOW, TIGHT } = Level;
    assert.deepEqual([0, 200, 200, 0].map(levelWith), [LOW, TIGHT, TIGHT, LOW]);
  });

  it('charges an uncommitted transaction once, and only to the disk of the log', () => {
    for (const isShared of [true, false]) {
      const { storage, overload } = new OverloadFixture().server;
      const { disk } = overload;
      const space = { freeBytes: 200 * MIB, sizeBytes: 50 * GIB };
      disk.onSpaces({ log: space, snap: space, isShared }, 0);
      // As on a follower, which logs what it has not proposed.
      storage.txnLog.append(storage.lastLoggedZxid + 1, new Uint8Array(6 * MIB), 0, 6 * MIB);
      const leftBytes = space.freeBytes - storage.unsyncedBytes;
      const expected = [leftBytes, isShared ? leftBytes : space.freeBytes];
      assert.deepEqual([disk.facts.log.freeBytes, disk.facts.snap.freeBytes], expected);
      disk.onSpaces({ log: space, snap: space, isShared }, storage.unsyncedBytes);
      assert.deepEqual([disk.facts.log.freeBytes, disk.facts.snap.freeBytes], expected);
      assert.equal(disk.whyNoSnapshot(185 * MIB, 'repair'), null);
      assert.equal(disk.whyNoSnapshot(187 * MIB, 'repair') !== null, isShared);
    }
  });

  it('counts earlier writes in flight when it checks a write', () => {
    const shrinking = multi(set('/large', 0), create('/other', 1500));
    const pairs = [
      [erase('/small'), create('/small', 1000)],
      [set('/large', 0), shrinking],
    ];
    for (const ops of pairs) {
      const fixture = new OverloadFixture();
      fixture.setFree(250 * MIB);
      for (const [index, [opcode, write]] of ops.entries())
        fixture.user.request(100 + index, opcode, write);
      fixture.run();
      assert.equal(fixture.server.overload.writes.refusedCount, 1);
    }
  });

  it('counts the bytes logged since the last report of free space', () => {
    const fixture = new OverloadFixture();
    fixture.setFree(258 * MIB);
    // 2 MiB of headroom, and less than a twentieth of the reserve.
    assert.ok(fixture.repeat(() => set('/large', 10_000)) < 1500);
  });

  it('counts a snapshot against free space from its start until it is fully written', () => {
    const { disk } = new OverloadFixture().server.overload;
    const refusesBulkyAt = (freeMib: number): boolean => {
      const space = { freeBytes: freeMib * MIB, sizeBytes: 50 * GIB };
      disk.onSpaces({ log: space, snap: space, isShared: true }, 0);
      disk.measure();
      return disk.level >= Level.TIGHT;
    };
    assert.equal(refusesBulkyAt(1000), false);
    disk.onSnapshot(800 * MIB);
    assert.equal(refusesBulkyAt(900), true);
    assert.equal(refusesBulkyAt(1100), false, 'space was freed meanwhile');
    disk.onSnapshot(200 * MIB);
    disk.isChangingFiles = false;
    assert.equal(refusesBulkyAt(300), true, 'the report may precede the last writes');
    assert.equal(refusesBulkyAt(300), false);
  });
});

describe('full memory', () => {
  const LIMIT = 4 * MIB;
  const filled = (): OverloadFixture => {
    const fixture = new OverloadFixture();
    fixture.setLimit(LIMIT);
    fixture.repeat((index) => create(`/fill${index}`, 10_000));
    return fixture;
  };

  it('refuses only writes that add data, and recovers automatically after deletes', () => {
    const fixture = filled();
    // Memory grows by one chunk of packed values at a time.
    assert.ok(Math.abs(fixture.server.overload.ledger.dataBytes - capacityOf(LIMIT)) < 150_000);
    const accepted = WRITES.filter(([, op]) => filled().ask(op) !== REFUSED).map(([name]) => name);
    const growing = WRITES.slice(0, 7).map(([name]) => name);
    assert.deepEqual(accepted, WRITES.map(([name]) => name).slice(growing.length));
    for (let index = 0; index < 10; index++)
      assert.equal(fixture.ask(erase(`/fill${index}`)), 'OK');
    fixture.pass(200);
    assert.equal(fixture.ask(create('/new')), 'OK');
  });

  it('denies the reserve to a session that hoards ephemerals, and limits it for all', () => {
    const fixture = new OverloadFixture();
    fixture.setLimit(2 * LIMIT);
    fixture.repeat((index) => create(`/fill${index}`, 100_000));
    const ephemeral = (bytes: number) => () => create('/e', bytes, CreateMode.EPHEMERAL_SEQUENTIAL);
    assert.equal(fixture.repeat(ephemeral(0)), RESERVE_EPHEMERALS);
    const count = fixture.repeat(ephemeral(1500), fixture.client());
    assert.ok(count > 0 && count < 400, `${count}`);
  });

  it('refuses the watches of a hoarding client before any write, but not those of others', () => {
    const fixture = new OverloadFixture();
    fixture.setLimit(LIMIT);
    const count = fixture.repeat((index) => exists(`/${index}`.padEnd(5000, 'w'), true));
    assert.equal(fixture.server.state.database.watches.pathCount, count);
    assert.equal(fixture.ask(exists('/small', false)), 'OK');
    assert.equal(fixture.ask(create('/new')), 'OK');
    const others = fixture.repeat((index) => exists(`/${index}`, true), fixture.client());
    assert.ok(others > 500, `${others}`);
  });

  it('leaves the reserve for locks when a client leaks watches into a full server', () => {
    const fixture = new OverloadFixture();
    fixture.setLimit(512 * MIB, 0);
    assert.ok(fixture.repeat((index) => exists(`/${index}`.padEnd(50_000, 'w'), true)) > 100);
    const other = fixture.client();
    assert.equal(fixture.ask(exists('/small', true), other), 'OK');
    assert.equal(fixture.ask(create('/lock', 10, CreateMode.EPHEMERAL), other), 'OK');
  });

  it('reserves memory for the longest child list, and refuses it if memory is short', () => {
    const fixture = new OverloadFixture();
    const limitBytes = 48 * MIB;
    fixture.server.ready.takesShared = true;
    fixture.setLimit(limitBytes);
    const child = (index: number): string => `/small/${index}`.padEnd(20_000, 'n');
    const count = fixture.repeat((index) => create(child(index)));
    const { overload, state } = fixture.server;
    const listBytes = count * 20_000;
    assert.ok(listBytes > overload.ledger.caps.bufferBytes, `${count}`);
    assert.ok(state.database.dataBytes + listBytes < capacityOf(limitBytes) + limitBytes / 16);
    const [slow, next] = [fixture.client(), fixture.client()];
    slow.stopReading();
    slow.request(1, ...children('/small'));
    fixture.run();
    assert.equal(state.database.tree.childLists.bytes > listBytes - 20_000, true);
    fixture.ask(erase(child(0)));
    assert.equal(fixture.ask(children('/small'), next), READ_REFUSED);
    slow.startReading();
    assert.equal(fixture.ask(children('/small'), next), 'OK');
  });

  it('bounds the events of one transaction, and closes only a watcher that is flooded', () => {
    const fixture = new OverloadFixture();
    const [owner, flooded, modest] = [fixture.client(), fixture.client(), fixture.client()];
    const pathOf = (index: number): string => `/small/${index}`.padEnd(20_000, 'e');
    for (let index = 0; index < 700; index++) {
      fixture.ask(create(pathOf(index), 0, CreateMode.EPHEMERAL), owner);
    }
    fixture.ask(create('/small/last', 0, CreateMode.EPHEMERAL), owner);
    const recursive: Op = [OpCode.addWatch, (w) => [w.string('/small'), w.int(1)]];
    assert.equal(fixture.ask(recursive, flooded), 'OK');
    fixture.ask(exists('/small/last', true), modest);
    fixture.setLimit(32 * MIB);
    owner.request(9999, OpCode.closeSession, () => undefined);
    fixture.run();
    assert.deepEqual([flooded.connection.destroy, modest.connection.destroy], [true, false]);
    assert.equal(modest.replies().filter(({ xid }) => xid === -1).length, 1);
  });

  it('only logs a warning about the budget', () => {
    const fixture = new OverloadFixture({ memoryBudgetBytes: 10_000 });
    fixture.setLimit(GIB);
    assert.equal(fixture.server.overload.memoryState, Level.LOW);
    assert.equal(fixture.ask(create('/new', 100_000)), 'OK');
  });

  it('leaves room for many TLS connections, but not from the reserve', () => {
    const fixture = new OverloadFixture({ maxClientCnxns: 0 });
    fixture.setLimit(32 * MIB);
    for (let port = 0; port < 120; port++) fixture.connect('10.0.0.2', port, []);
    fixture.repeat((index) => create(`/fill${index}`, 10_000));
    const { dataBytes, level } = fixture.server.overload.ledger;
    assert.ok(dataBytes > 3 * MIB && dataBytes < 4.5 * MIB, `${dataBytes}`);
    assert.equal(level, Level.FULL);
    assert.equal(fixture.ask(create('/lock', 10, CreateMode.EPHEMERAL)), 'OK');
  });

  it('takes the memory of uncommitted proposals from the buffers, until they are committed', () => {
    const fixture = new OverloadFixture();
    fixture.setLimit(512 * MIB);
    const { overload } = fixture.server;
    const bufferBytesAt = (uncommittedBytes: number): number => {
      overload.tick(uncommittedBytes);
      overload.measure();
      return overload.ledger.caps.bufferBytes;
    };
    const idleBytes = bufferBytesAt(0);
    const chargedBytes = (idleBytes - bufferBytesAt(60 * MIB)) * BUFFER_ACCOUNTS.length;
    assert.equal(Math.round(chargedBytes / MIB), 60);
    assert.equal(bufferBytesAt(0), idleBytes);
  });

  it('drops cached child lists that the output has no room for', () => {
    const fixture = new OverloadFixture();
    const { childLists } = fixture.server.state.database.tree;
    childLists.keep(1, new Uint8Array(8 * MIB));
    fixture.setLimit(GIB);
    assert.ok(childLists.bytes > 0);
    fixture.setLimit(32 * MIB);
    assert.equal(childLists.bytes, 0);
  });

  it('is low, then full, before ACLs exhaust the JavaScript heap', () => {
    const { overload, state } = new OverloadFixture().server;
    overload.ledger.limit = { limitBytes: 64_000 * MIB, source: '', heapBytes: 4000 * MIB };
    const { acls } = state.database.tree;
    const levelAt = (aclMib: number): number => {
      Object.defineProperty(acls, 'textBytes', { value: (aclMib * MIB) / 2, configurable: true });
      overload.measure();
      return overload.ledger.level;
    };
    const { AMPLE, LOW, FULL, SPENT } = Level;
    assert.deepEqual([1000, 1700, 2000, 2200, 1000].map(levelAt), [AMPLE, LOW, FULL, SPENT, AMPLE]);
  });
});
