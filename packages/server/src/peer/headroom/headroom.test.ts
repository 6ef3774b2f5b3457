/** What a standalone server refuses when memory or disk is scarce, and what it keeps serving. */

import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { CreateMode, OpCode, writeAclVector } from '@zabra/protocol';
import { Demand, RESERVE_EPHEMERALS_MAX } from '../../ops/demand.ts';
import { DiskHeadroom } from './disk-headroom.ts';
import { RESERVE_WATCHES_MAX } from './headroom.ts';
import {
  children,
  create,
  erase,
  exists,
  GIB,
  HeadroomFixture,
  MIB,
  multi,
  type Op,
  READ_REFUSED,
  REFUSED,
  set,
  versioned,
} from './headroom-fixture.test-kit.ts';
import { capacityOf, MemoryHeadroom, type MemorySample } from './memory-headroom.ts';
import { Level } from './resource-headroom.ts';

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
        const fixture = new HeadroomFixture();
        fixture.setFree(freeMib * MIB);
        assert.equal(fixture.ask(op) === REFUSED, freeMib <= refusedAtMib, `at ${freeMib} MiB`);
      }
    });
  }

  it('L1: logs no refusal, opens sessions, and accepts writes once there is space', () => {
    const fixture = new HeadroomFixture();
    fixture.setFree(100 * MIB);
    const other = fixture.client();
    const { lastLoggedZxid } = fixture.server.disk;
    for (const op of [create('/a'), multi(create('/a'), create('/b'))]) {
      assert.equal(fixture.ask(op, other), REFUSED);
    }
    assert.equal(fixture.server.disk.lastLoggedZxid, lastLoggedZxid);
    assert.equal(fixture.server.headroom.refusedWriteCount, 2);
    fixture.setFree(300 * MIB);
    assert.equal(fixture.ask(create('/a')), REFUSED);
    fixture.setFree(330 * MIB);
    assert.equal(fixture.ask(create('/a')), 'OK');
    assert.equal(fixture.server.headroom.disk.level, Level.LOW);
  });

  it('reserves space for deletes, and refuses them too before the log fails', () => {
    const { disk } = new HeadroomFixture().server.headroom;
    const refusalsAt = (freeMib: number): number => {
      const space = { freeBytes: freeMib * MIB, sizeBytes: 50 * GIB };
      disk.onSpaces({ log: space, snap: space, isShared: true }, 0);
      disk.measure(GIB, 500 * MIB);
      return disk.refusals;
    };
    const { GROWING, BULKY, NEUTRAL, RESERVE, DELETION } = Demand;
    const writes = GROWING | BULKY | NEUTRAL;
    assert.deepEqual([800, 700, 600, 550, 400, 390, 380, 10].map(refusalsAt), [
      GROWING,
      GROWING | BULKY,
      writes,
      writes | RESERVE,
      writes,
      writes,
      writes | RESERVE,
      writes | RESERVE | DELETION,
    ]);
  });

  it('is low while all snapshots of a high retain count still fit, and keeps their room', () => {
    const disk = new DiskHeadroom(() => undefined, { retainCount: 10, snapshotSizes: () => [] });
    const levelAt = (freeGib: number): number => {
      const space = { freeBytes: freeGib * GIB, sizeBytes: 50 * GIB };
      disk.onSpaces({ log: space, snap: space, isShared: true }, 0);
      disk.measure(GIB, 0);
      return disk.level;
    };
    assert.deepEqual([13, 11, 9].map(levelAt), [Level.AMPLE, Level.LOW, Level.LOW]);
    disk.isInSeries = true;
    assert.equal(levelAt(9), Level.FULL);
  });

  it('counts log entries that still wait for a slow disk as used space', () => {
    const { disk } = new HeadroomFixture().server.headroom;
    const space = { freeBytes: 400 * MIB, sizeBytes: 50 * GIB };
    const refusalsWith = (unwrittenMib: number): number => {
      disk.onSpaces({ log: space, snap: space, isShared: true }, unwrittenMib * MIB);
      disk.measure(0, 0);
      return disk.refusals;
    };
    const bulky = Demand.GROWING | Demand.BULKY;
    assert.deepEqual([0, 200, 200, 0].map(refusalsWith), [0, bulky, bulky, 0]);
  });

  it('counts earlier writes in flight when it checks a write', () => {
    const shrinking = multi(set('/large', 0), create('/other', 1500));
    const pairs = [
      [erase('/small'), create('/small', 1000)],
      [set('/large', 0), shrinking],
    ];
    for (const ops of pairs) {
      const fixture = new HeadroomFixture();
      fixture.setFree(250 * MIB);
      for (const [index, [opcode, write]] of ops.entries())
        fixture.user.request(100 + index, opcode, write);
      fixture.run();
      assert.equal(fixture.server.headroom.refusedWriteCount, 1);
    }
  });

  it('counts the bytes logged since the last report of free space', () => {
    const fixture = new HeadroomFixture();
    fixture.setFree(258 * MIB);
    // 2 MiB of headroom, and less than a twentieth of the reserve.
    assert.ok(fixture.repeat(() => set('/large', 10_000)) < 1500);
  });

  it('starts no snapshot that would use the space reserved for the log', () => {
    const fixture = new HeadroomFixture();
    const { disk } = fixture.server.headroom;
    fixture.setFree(200 * MIB);
    assert.equal(disk.whyNoSnapshot(50 * MIB, 'regular'), null);
    assert.match(disk.whyNoSnapshot(100 * MIB, 'regular') ?? '', /needs 228 MiB in dataDir/);
    assert.equal(disk.whyNoSnapshot(100 * MIB, 'repair'), null);
    assert.match(disk.whyNoSnapshot(50 * MIB, 'regular', 160 * MIB) ?? '', /needs 210 MiB/);
    fixture.setFree(MIB);
    assert.equal(disk.whyNoSnapshot(1000, 'purge'), null);
  });

  it('counts a snapshot against free space from its start until it is fully written', () => {
    const { headroom } = new HeadroomFixture().server;
    const refusesBulkyAt = (freeMib: number): boolean => {
      const space = { freeBytes: freeMib * MIB, sizeBytes: 50 * GIB };
      headroom.disk.onSpaces({ log: space, snap: space, isShared: true }, 0);
      headroom.measure();
      return (headroom.disk.refusals & Demand.BULKY) !== 0;
    };
    assert.equal(refusesBulkyAt(1000), false);
    headroom.disk.onSnapshot(800 * MIB);
    assert.equal(refusesBulkyAt(900), true);
    headroom.disk.isWritingSnapshot = false;
    assert.equal(refusesBulkyAt(900), false);
  });
});

describe('full memory', () => {
  const LIMIT = 4 * MIB;
  const filled = (): HeadroomFixture => {
    const fixture = new HeadroomFixture();
    fixture.setLimit(LIMIT);
    fixture.repeat((index) => create(`/fill${index}`, 10_000));
    return fixture;
  };

  it('refuses only writes that add data, and recovers automatically after deletes', () => {
    const fixture = filled();
    // Memory grows by one chunk of packed values at a time.
    assert.ok(Math.abs(fixture.server.headroom.memory.usedBytes - capacityOf(LIMIT)) < 150_000);
    const accepted = WRITES.filter(([, op]) => filled().ask(op) !== REFUSED).map(([name]) => name);
    const growing = WRITES.slice(0, 7).map(([name]) => name);
    assert.deepEqual(accepted, WRITES.map(([name]) => name).slice(growing.length));
    for (let index = 0; index < 10; index++)
      assert.equal(fixture.ask(erase(`/fill${index}`)), 'OK');
    fixture.pass(200);
    assert.equal(fixture.ask(create('/new')), 'OK');
  });

  it('denies the reserve to a session that hoards ephemerals, and limits it for all', () => {
    const fixture = new HeadroomFixture();
    fixture.setLimit(2 * LIMIT);
    fixture.repeat((index) => create(`/fill${index}`, 100_000));
    const ephemeral = (bytes: number) => () => create('/e', bytes, CreateMode.EPHEMERAL_SEQUENTIAL);
    assert.equal(fixture.repeat(ephemeral(0)), RESERVE_EPHEMERALS_MAX);
    const count = fixture.repeat(ephemeral(1500), fixture.client());
    assert.ok(count > 0 && count < 400, `${count}`);
  });

  it('refuses the watches of a hoarding client before any write, but not those of others', () => {
    const fixture = new HeadroomFixture();
    fixture.setLimit(LIMIT);
    const count = fixture.repeat((index) => exists(`/${index}`.padEnd(5000, 'w'), true));
    assert.equal(fixture.server.state.database.watches.pathCount, count);
    assert.equal(fixture.ask(exists('/small', false)), 'OK');
    assert.equal(fixture.ask(create('/new')), 'OK');
    const others = fixture.repeat((index) => exists(`/${index}`, true), fixture.client());
    assert.ok(others > 5 * RESERVE_WATCHES_MAX && others < 2000, `${others}`);
  });

  it('leaves half of the reserve for locks when a client leaks watches into a full server', () => {
    const fixture = new HeadroomFixture();
    fixture.setLimit(512 * MIB);
    const { memory } = fixture.server.headroom;
    const dataBytes = memory.capacityBytes;
    const measure = memory.measure.bind(memory);
    memory.measure = (bytes, watchBytes) => measure(bytes + dataBytes, watchBytes);
    fixture.server.headroom.measure();
    assert.ok(fixture.repeat((index) => exists(`/${index}`.padEnd(50_000, 'w'), true)) > 100);
    const other = fixture.client();
    assert.equal(fixture.ask(exists('/small', true), other), 'OK');
    assert.equal(fixture.ask(create('/lock', 10, CreateMode.EPHEMERAL), other), 'OK');
  });

  it('reserves memory for the longest child list, and refuses it if memory is short', () => {
    const fixture = new HeadroomFixture();
    const limitBytes = 48 * MIB;
    fixture.setLimit(limitBytes);
    const child = (index: number): string => `/small/${index}`.padEnd(20_000, 'n');
    const count = fixture.repeat((index) => create(child(index)));
    const { headroom, state } = fixture.server;
    const listBytes = count * 20_000;
    assert.ok(listBytes > headroom.memory.bufferBytesMax, `${count}`);
    assert.ok(state.database.dataBytes + listBytes < capacityOf(limitBytes) + limitBytes / 16);
    assert.equal(fixture.ask(children('/small'), fixture.client()), 'OK');
    assert.equal(state.database.tree.childLists.bytes > listBytes - 20_000, true);
    fixture.ask(erase(child(0)));
    fixture.setLimit(limitBytes, limitBytes - listBytes);
    assert.equal(fixture.ask(children('/small'), fixture.client()), READ_REFUSED);
    fixture.setLimit(limitBytes);
    assert.equal(fixture.ask(children('/small'), fixture.client()), 'OK');
  });

  it('bounds the events of one transaction, and closes only a watcher that is flooded', () => {
    const fixture = new HeadroomFixture();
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

  it('counts the events that an ACL hides from a watcher', () => {
    const fixture = new HeadroomFixture();
    const [owner, flooded] = [fixture.client(), fixture.client()];
    const acl = [{ scheme: 'ip', id: '192.0.2.1', perms: 31 }];
    for (let index = 0; index < 700; index++) {
      const path = `/small/${index}`.padEnd(20_000, 'e');
      const hidden: Op = [
        OpCode.create,
        (w) => [w.string(path), w.bytes(null), writeAclVector(w, acl), w.int(CreateMode.EPHEMERAL)],
      ];
      assert.equal(fixture.ask(hidden, owner), 'OK');
    }
    fixture.ask([OpCode.addWatch, (w) => [w.string('/small'), w.int(1)]], flooded);
    fixture.setLimit(32 * MIB);
    owner.request(9999, OpCode.closeSession, () => undefined);
    fixture.run();
    assert.equal(flooded.connection.destroy, true);
  });

  it('only logs a warning about the budget', () => {
    const fixture = new HeadroomFixture({ memoryBudgetBytes: 10_000 });
    fixture.setLimit(GIB);
    assert.equal(fixture.server.headroom.memoryLevel, Level.LOW);
    assert.equal(fixture.ask(create('/new', 100_000)), 'OK');
  });

  it('counts as full while the process is near its limit, until memory is freed', () => {
    const headroom = new MemoryHeadroom(() => undefined);
    const levelAt = (residentMib: number, allocatedMib: number): number => {
      const [residentBytes, allocatedBytes] = [residentMib * MIB, allocatedMib * MIB];
      headroom.onSample({ limitBytes: 1000 * MIB, source: '', residentBytes, allocatedBytes });
      headroom.measure(MIB, 0);
      return headroom.level;
    };
    const samples = [
      [900, 800],
      [930, 800],
      [930, 790],
      [930, 700],
      [931, 800],
      [940, 800],
      [870, 800],
    ] as const;
    assert.deepEqual(
      samples.map(([resident, allocated]) => levelAt(resident, allocated)),
      [0, 2, 2, 0, 0, 2, 0],
    );
  });

  it('refuses a multi that exchanges data once the full process nears its limit', () => {
    const headroom = new MemoryHeadroom(() => undefined);
    const refusesAt = (residentMib: number): boolean => {
      const residentBytes = residentMib * MIB;
      headroom.onSample({ limitBytes: 1000 * MIB, source: '', residentBytes, allocatedBytes: 0 });
      headroom.measure(headroom.capacityBytes, 0);
      assert.equal(headroom.refusals & (Demand.RESERVE | Demand.BULKY | Demand.DELETION), 0);
      return (headroom.refusals & Demand.EXCHANGE) !== 0;
    };
    assert.deepEqual([800, 890, 800].map(refusesAt), [false, true, false]);
  });

  it('collects garbage before it refuses a large buffer, and only if memory is short', () => {
    const headroom = new MemoryHeadroom(() => undefined);
    const reclaimedMib = [700, 900];
    const sampleOf = (residentMib: number): MemorySample => ({
      limitBytes: 1000 * MIB,
      source: '',
      residentBytes: residentMib * MIB,
      allocatedBytes: 0,
      reclaim: () => (reclaimedMib.length > 0 ? sampleOf(reclaimedMib.shift() as number) : null),
    });
    headroom.onSample(sampleOf(875));
    const outcomes = [10, 100, 100, 100, 50, 50].map(
      (mib) => `${headroom.allocate(mib * MIB)} ${reclaimedMib.length}`,
    );
    assert.deepEqual(outcomes, ['true 2', 'true 1', 'true 1', 'false 0', 'true 0', 'false 0']);
  });

  it('leaves room for the buffers of TLS connections, but not from the reserve', () => {
    const stateOf = (tlsConnectionCount: number, dataMib: number, residentMib: number) => {
      const headroom = Object.assign(new MemoryHeadroom(() => undefined), { tlsConnectionCount });
      const residentBytes = residentMib * MIB;
      headroom.measure(dataMib * MIB, 0);
      headroom.onSample({ limitBytes: 512 * MIB, source: '', residentBytes, allocatedBytes: 0 });
      headroom.measure(dataMib * MIB, 0);
      assert.ok(headroom.hasHalfReserve);
      return [headroom.level, headroom.connectionsAllowed(false, false)];
    };
    assert.deepEqual(stateOf(800, 310, 420), [Level.LOW, Infinity]);
    assert.deepEqual(stateOf(2000, 230, 390), [Level.FULL, Infinity]);
    assert.deepEqual(stateOf(2000, 310, 420), [Level.FULL, 0]);
    assert.deepEqual(stateOf(5000, 10, 330), [Level.AMPLE, Infinity]);
  });

  it('drops cached child lists when it refuses a large buffer', () => {
    const fixture = new HeadroomFixture();
    fixture.setLimit(GIB);
    const { headroom, state } = fixture.server;
    const { childLists } = state.database.tree;
    childLists.keep(1, new Uint8Array(100));
    assert.ok(headroom.admitsBuffer(MIB) && childLists.bytes > 0);
    assert.deepEqual([headroom.admitsBuffer(GIB), childLists.bytes], [false, 0]);
  });

  it('is low, then full, before ACLs exhaust the JavaScript heap', () => {
    const messages: string[] = [];
    const headroom = new MemoryHeadroom((_level, _source, message) => messages.push(message));
    const process = { source: '', residentBytes: 0, allocatedBytes: 0 };
    headroom.onSample({ ...process, limitBytes: 64_000 * MIB, heapLimitBytes: 4000 * MIB });
    const stateAt = (aclMib: number) => {
      headroom.measure(aclMib * MIB, 0, aclMib * MIB);
      return [headroom.level, headroom.hasReserve];
    };
    const expected = [
      [0, true],
      [1, true],
      [2, true],
      [2, false],
      [0, true],
    ];
    assert.deepEqual([1000, 1700, 2000, 2200, 1000].map(stateAt), expected);
    assert.match(messages.join('\n'), /distinct ACLs use 100% of their heap budget/);
  });

  it('does not let cycles of deletes and creates grow the process to its limit', () => {
    const headroom = new MemoryHeadroom(() => undefined);
    let residentBytes = 890 * MIB;
    const levelAt = (dataMib: number): number => {
      const allocatedBytes = dataMib * MIB;
      headroom.measure(allocatedBytes, 0);
      headroom.onSample({ limitBytes: 1000 * MIB, source: '', residentBytes, allocatedBytes });
      headroom.measure(allocatedBytes, 0);
      return headroom.level;
    };
    assert.equal(levelAt(500), 1);
    // No freed byte is reused.
    for (let cycle = 0; cycle < 100; cycle++) {
      for (let dataMib = 450; levelAt(dataMib) < 2; dataMib++) residentBytes += MIB;
      levelAt(500);
    }
    assert.ok(residentBytes <= 940 * MIB, `${residentBytes / MIB}`);
    assert.equal(levelAt(100), 0);
  });
});
