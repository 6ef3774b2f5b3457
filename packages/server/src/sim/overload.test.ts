/** Scarce memory and disk in an ensemble (ADR 33): who decides, and how a full member rejoins. */

import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { ErrorCode, Prng } from '@zabra/protocol';
import { DamageDrill } from './damage-drill.test-kit.ts';
import { createRequest, setRequest } from './drill.test-kit.ts';
import { sayWord } from './operator.ts';
import { CLIENT_PORT } from './world/member-config.ts';

const MIB = 2 ** 20;
const RELEASING = 'Releasing the current tree';
const PURGING = { autopurgeIntervalMs: 3_600_000 };
const ROOMY_DIFFS = { ...PURGING, commitLogCount: 500, snapCount: 100_000 };

class RoomDrill extends DamageDrill {
  #count = 0;

  get followers(): number[] {
    return this.sids.filter((sid) => sid !== this.leader());
  }

  setFree(sid: number, freeMib: number, sizeMib = 50_000): void {
    const space = { freeBytes: freeMib * MIB, sizeBytes: sizeMib * MIB };
    this.peer(sid).onDiskSpace({ log: space, snap: space, isShared: true });
    this.run(300);
  }

  setLimit(sid: number, limitBytes: number): void {
    this.peer(sid).onMemoryLimit({ limitBytes, source: '' });
  }

  takesGrowth(sid: number, bytes = 1): boolean {
    const request = createRequest(`/grown${this.#count++}`, 'x'.repeat(bytes));
    const code = this.ask(request, sid)?.code;
    assert.ok(code === ErrorCode.OK || code === ErrorCode.SYSTEMERROR, `${code}`);
    return code === ErrorCode.OK;
  }

  /** The member misses more than its leader can send as transactions, and starts with the limit. */
  restartBehind(sid: number, limitBytes: number): void {
    this.server(sid).kill();
    this.run(100);
    for (const other of this.sids.filter((one) => one !== sid)) {
      this.server(other).kill();
      this.start(other);
    }
    this.settle();
    this.writeSome();
    this.start(sid);
    this.setLimit(sid, limitBytes);
  }
}

it('a member that joined full disks by snapshot sends no snapshots when it leads', () => {
  const drill = new RoomDrill();
  drill.writeSome();
  const replaced = drill.leader();
  drill.server(replaced).kill();
  drill.run(2000);
  const leader = drill.leader();
  drill.setFree(leader, 200);
  drill.dismissCheckers();
  drill.wipe(replaced);
  drill.start(replaced);
  drill.settle();
  const sent = drill.capturesOf(leader, /Sending SNAP zxid=(\w+)/);
  assert.equal(sent.length, 1);
  assert.deepEqual(drill.capturesOf(replaced, /Getting a snapshot from leader (\w+)/), sent);
  drill.server(leader).kill();
  drill.waitFor('the replaced member to lead', () => drill.leader() === replaced);
  assert.ok(drill.takesGrowth(replaced));
  drill.start(leader);
  drill.settle();
  assert.ok(!drill.hasSaid(replaced, 'Sending SNAP'));
});

it('a snapshot that lacked space starts as soon as it fits', () => {
  const drill = new RoomDrill({ snapCount: 10 });
  const [first = 0] = drill.followers;
  drill.setFree(first, 100);
  drill.write(drill.leader(), 30, '/logged');
  drill.run(20_000);
  assert.ok(drill.hasSaid(first, 'Cannot write a snapshot'));
  drill.forget();
  drill.setFree(first, 10_000);
  assert.ok(drill.hasSaid(first, 'Wrote a snapshot'));
});

describe('followers that are low on memory or disk', () => {
  it('block growth only if the other members are not a quorum', () => {
    const drill = new RoomDrill();
    const [first = 0, second = 0] = drill.followers;
    drill.setFree(first, 200);
    assert.ok(drill.sids.every((sid) => drill.takesGrowth(sid)));
    drill.setFree(second, 200);
    assert.ok(drill.sids.every((sid) => !drill.takesGrowth(sid)));
    // Each member has refused its own client, without a transaction.
    assert.deepEqual(
      drill.sids.map((sid) => drill.metric(sid, 'zabra_refused_writes')),
      [1, 1, 1],
    );
    assert.ok(drill.hasSaid(drill.leader(), `full on server ${first}, ${second}`));
    drill.setFree(second, 1000);
    assert.ok(drill.sids.every((sid) => drill.takesGrowth(sid)));
    drill.server(second).kill();
    drill.run(1000);
    assert.ok(!drill.takesGrowth(first));
  });

  it('can each block large rewrites alone, if the leader is low', () => {
    const drill = new RoomDrill();
    const [leader, [first = 0]] = [drill.leader(), drill.followers];
    const data = 'x'.repeat(10_000);
    drill.ask(createRequest('/large', data), leader);
    drill.ask(createRequest('/other', data.repeat(3)), leader);
    const rewrite = () => drill.ask(setRequest('/large', data), leader)?.code;
    // The reserve is 256 MiB, and the snapshot takes a little more.
    drill.setFree(leader, 256.03);
    assert.equal(rewrite(), ErrorCode.SYSTEMERROR, 'it would take the space of the snapshot');
    drill.setFree(leader, 600);
    assert.equal(rewrite(), ErrorCode.OK);
    drill.setFree(first, 200);
    assert.equal(rewrite(), ErrorCode.SYSTEMERROR);
  });

  it('keep the space for a snapshot of a burst, if the leader is low', () => {
    const drill = new RoomDrill();
    const [leader, [first = 0]] = [drill.leader(), drill.followers];
    const codes: (number | null)[] = [];
    const client = drill.client([leader], ({ code }) => codes.push(code));
    // Beyond the reserve of 1 MiB, the follower has room for 8 znodes and their snapshot.
    drill.setFree(leader, 2.99, 20);
    drill.setFree(first, 1.8, 20);
    // Nothing commits during the burst, so no report of the follower can stop it.
    for (const sid of drill.sids) drill.setSyncTime(sid, 200);
    const data = 'x'.repeat(50_000);
    for (let count = 0; count < 30; count++) client.submit(createRequest(`/burst${count}`, data));
    drill.waitFor('the replies', () => codes.length === 30);
    const acceptedCount = codes.filter((code) => code === ErrorCode.OK).length;
    assert.ok(acceptedCount > 0 && acceptedCount <= 8, `${acceptedCount}`);
  });

  it('can each block small rewrites too, if the leader is low and nothing is purged', () => {
    const drill = new RoomDrill();
    const [leader, [first = 0]] = [drill.leader(), drill.followers];
    drill.ask(createRequest('/small', 'x'), leader);
    const rewrite = () => drill.ask(setRequest('/small', 'y'), leader)?.code;
    drill.setFree(first, 100);
    assert.equal(rewrite(), ErrorCode.OK);
    drill.setFree(leader, 600);
    assert.equal(rewrite(), ErrorCode.SYSTEMERROR);
    assert.ok(!drill.takesGrowth(leader));
    drill.server(first).kill();
    drill.run(1000);
    assert.ok(drill.takesGrowth(leader));
  });

  it('delay growth and large rewrites for a minute at most, until all have purged', () => {
    const drill = new RoomDrill(PURGING);
    const [leader, [first = 0, second = 0]] = [drill.leader(), drill.followers];
    const data = 'x'.repeat(10_000);
    drill.ask(createRequest('/large', data), leader);
    const rewrite = () => drill.ask(setRequest('/large', data), leader)?.code;
    for (const sid of [first, second]) drill.setFree(sid, 200);
    drill.setFree(second, 1000);
    assert.ok(!drill.takesGrowth(leader));
    assert.equal(rewrite(), ErrorCode.SYSTEMERROR);
    drill.run(60_000);
    assert.ok(drill.takesGrowth(leader));
    assert.equal(rewrite(), ErrorCode.OK);
  });

  it('replace their log with a snapshot before it fills the disk, with autopurge only', () => {
    for (const plan of [PURGING, {}]) {
      const drill = new RoomDrill(plan);
      const [first = 0] = drill.followers;
      drill.writeSome();
      drill.forget();
      drill.setFree(first, 60);
      drill.settle();
      assert.equal(drill.hasSaid(first, 'Getting a snapshot'), plan === PURGING);
      // The disk is still full, so something else fills it, and another snapshot would not help.
      drill.forget();
      drill.writeSome();
      drill.run(3000);
      assert.ok(!drill.hasSaid(first, 'Getting a snapshot'));
      assert.ok(!drill.hasSaid(first, 'almost filled the disk'));
      drill.expectEverything();
    }
  });

  for (const isCatchingUp of [false, true]) {
    it(`replace their log in time while ${isCatchingUp ? 'catching up' : 'serving'}`, () => {
      const drill = new RoomDrill(ROOMY_DIFFS);
      const [leader, [first = 0]] = [drill.leader(), drill.followers];
      for (let count = 0; count < 20; count++) drill.takesGrowth(leader, 100_000);
      drill.forget();
      if (isCatchingUp) drill.server(first).kill();
      else drill.setFree(first, 4.5, 20);
      for (let count = 0; count < 30; count++) {
        drill.ask(setRequest('/grown0', 'y'.repeat(100_000)), leader);
        drill.run(50);
      }
      if (isCatchingUp) {
        drill.start(first);
        drill.setFree(first, 4.5, 20);
      }
      drill.settle();
      assert.ok(drill.hasSaid(first, isCatchingUp ? 'Getting a diff' : 'almost filled the disk'));
      assert.ok(drill.hasSaid(first, 'by SNAP'));
    });
  }

  it('replace their log if the snapshots for a purge no longer fit', () => {
    const drill = new RoomDrill(ROOMY_DIFFS);
    const [leader, [first = 0]] = [drill.leader(), drill.followers];
    for (let count = 0; count < 20; count++) drill.takesGrowth(leader, 100_000);
    drill.forget();
    drill.setFree(first, 15, 200);
    assert.equal(drill.countOf(first, /Wrote a snapshot/), 1, 'a series has begun');
    // Its next snapshot needs 5.2 MiB, and one from the leader 2.9 MiB.
    drill.setFree(first, 5, 200);
    for (let count = 0; count < 20; count++) {
      drill.ask(setRequest('/grown0', 'y'.repeat(100_000)), leader);
      drill.run(50);
    }
    drill.settle();
    assert.ok(drill.hasSaid(first, 'by SNAP'));
  });

  for (const isOneDown of [false, true]) {
    it(`stay in a quorum that needs them, with ${isOneDown ? 'one' : 'no'} member down`, () => {
      const drill = new RoomDrill(ROOMY_DIFFS);
      const [leader, followers] = [drill.leader(), drill.followers];
      for (let count = 0; count < 20; count++) drill.takesGrowth(leader, 100_000);
      if (isOneDown) drill.server(followers.pop() ?? 0).kill();
      drill.forget();
      for (let freeMib = 9; freeMib > 1; freeMib -= 0.25) {
        for (const sid of followers) drill.setFree(sid, 20, 20);
        for (const sid of followers) drill.setFree(sid, freeMib, 20);
        drill.ask(setRequest('/grown0', 'y'.repeat(100_000)), leader);
      }
      for (const sid of followers) assert.ok(!drill.hasSaid(sid, 'almost filled the disk'));
    });
  }

  it("finish a DIFF if the leader's tree has outgrown their room for a snapshot", () => {
    const drill = new RoomDrill(ROOMY_DIFFS);
    const [leader, [first = 0]] = [drill.leader(), drill.followers];
    drill.writeSome();
    drill.server(first).kill();
    for (let count = 0; count < 30; count++) drill.takesGrowth(leader, 100_000);
    drill.forget();
    drill.start(first);
    drill.setFree(first, 4.5, 20);
    drill.settle();
    assert.ok(drill.hasSaid(first, 'its snapshot cannot be stored'));
    assert.ok(drill.hasSaid(first, 'by DIFF'));
  });

  it('get a DIFF instead of a snapshot from a leader whose disk is low too', () => {
    for (const [freeMib, kind] of [
      [10_000, 'SNAP'],
      [600, 'DIFF'],
    ] as const) {
      const drill = new RoomDrill({ commitLogCount: 5, snapshotSizeFactor: 0.01 });
      const [leader, [first = 0]] = [drill.leader(), drill.followers];
      drill.server(first).kill();
      drill.write(leader, 1100, '/missed');
      drill.setFree(leader, freeMib);
      drill.forget();
      drill.start(first);
      drill.settle();
      assert.ok(drill.hasSaid(first, kind === 'SNAP' ? 'Getting a snapshot' : 'Getting a diff'));
    }
  });

  it('are not overrun by a leader that has more memory', () => {
    const drill = new RoomDrill();
    const [leader, followers] = [drill.leader(), drill.followers];
    for (const sid of followers) drill.setLimit(sid, 4 * MIB);
    drill.run(300);
    const client = drill.client([leader], () => undefined);
    for (let count = 0; count < 40; count++) {
      client.submit(createRequest(`/burst${count}`, 'x'.repeat(100_000)));
    }
    drill.run(1000);
    for (const sid of followers) {
      const part = drill.metric(sid, 'zabra_memory_used_bytes') / MIB;
      assert.ok(part > 0.7 && part < 1.25, `${part} of the capacity`);
    }
  });

  it('break no guarantee while they replace their logs under load and failures', () => {
    let replacedCount = 0;
    for (let seed = 1; seed <= 5; seed++) {
      const drill = new RoomDrill(PURGING);
      const prng = new Prng(seed);
      for (const sid of drill.sids) drill.load([sid, (sid % 3) + 1], 5000);
      for (let step = 0; step < 30; step++) {
        const sid = prng.pick(drill.sids);
        if (prng.chance(1, 5)) drill.cut(sid);
        drill.setFree(sid, prng.pick([50, 1000, 1000]));
      }
      drill.endLoads();
      for (const sid of drill.sids) drill.setFree(sid, 1000);
      drill.settle();
      for (const sid of drill.sids) replacedCount += drill.countOf(sid, /no room for more trans/);
      assert.ok(drill.sids.every((sid) => drill.takesGrowth(sid)));
    }
    assert.ok(replacedCount >= 5, `${replacedCount}`);
  });

  it('break no guarantee while free space varies under load and failures', () => {
    const drill = new RoomDrill();
    const prng = new Prng(1);
    let refusingCount = 0;
    for (const sid of drill.sids) drill.load([sid, (sid % 3) + 1], 5000);
    for (let step = 0; step < 40; step++) {
      const sid = prng.pick(drill.sids);
      if (prng.chance(1, 5)) drill.cut(sid);
      drill.setFree(sid, prng.pick([50, 100, 200, 1000, 1000]));
      refusingCount += drill.metric(sid, 'zabra_refusing_writes');
    }
    drill.endLoads();
    for (const sid of drill.sids) drill.setFree(sid, 1000);
    drill.settle();
    assert.ok(refusingCount > 5 && refusingCount < 35, `${refusingCount}`);
    assert.ok(drill.sids.every((sid) => drill.takesGrowth(sid)));
  });

  it('are taken into account by a new leader', () => {
    const drill = new RoomDrill();
    const leader = drill.leader();
    for (const sid of drill.followers) drill.setFree(sid, 200);
    drill.server(leader).kill();
    drill.start(leader);
    drill.settle();
    drill.run(300);
    assert.ok(drill.sids.every((sid) => !drill.takesGrowth(sid)));
  });
});

describe('a member without enough memory for two trees', () => {
  const PLAN = { commitLogCount: 2, snapshotSizeFactor: -1 };
  const filled = (): [RoomDrill, number] => {
    const drill = new RoomDrill(PLAN);
    for (let count = 0; count < 7; count++) assert.ok(drill.takesGrowth(drill.leader(), 100_000));
    return [drill, drill.followers[0] as number];
  };

  for (const [limitMib, isReleased] of [
    [4, true],
    [16, false],
  ] as const) {
    it(`${isReleased ? 'releases' : 'keeps'} its own within ${limitMib} MiB, and rejoins`, () => {
      const [drill, sid] = filled();
      drill.restartBehind(sid, limitMib * MIB);
      drill.settle();
      assert.ok(drill.hasSaid(sid, 'Getting a snapshot'));
      assert.equal(drill.hasSaid(sid, RELEASING), isReleased);
      assert.ok(!drill.hasSaid(sid, 'differs from ours'));
      drill.expectEverything();
    });
  }

  it('reloads its history if the snapshot does not arrive', () => {
    const [drill, sid] = filled();
    const { digest } = drill.peer(sid).status();
    drill.restartBehind(sid, 4 * MIB);
    drill.waitFor('the release', () => drill.hasSaid(sid, RELEASING), 20);
    drill.isolate(sid);
    drill.cut(sid);
    drill.run(3000);
    assert.equal(drill.peer(sid).status().digest, digest);
    assert.notEqual(drill.peer(sid).state.database.tree.nodes.find('/grown6'), 0);
    drill.heal();
    drill.settle();
    drill.expectEverything();
  });
});

describe('a new leader admits no growth while a full follower has yet to report', () => {
  for (const resource of ['memory', 'disk'] as const) {
    for (const change of ['transfer', 'crash'] as const) {
      it(`${resource}, after a ${change}`, () => {
        const drill = new RoomDrill();
        const old = drill.leader();
        const [full, successor] = drill.followers as [number, number];
        if (resource === 'memory') drill.setLimit(full, 1000);
        else for (const sid of drill.sids) drill.setFree(sid, sid === full ? 100 : 500);
        const codes: number[] = [];
        const client = drill.client([successor], ({ code }) => codes.push(code));
        drill.run(500);
        if (change === 'crash') drill.server(old).kill();
        else sayWord(drill.net, drill.server(successor).host, CLIENT_PORT, 'rqld');
        for (let count = 0; count < 3000; count++) {
          client.submit(createRequest(`/burst${count}`, 'x'));
          drill.run(1);
        }
        assert.equal(drill.leader(), successor);
        assert.deepEqual(new Set(codes), new Set([ErrorCode.SYSTEMERROR]));
        drill.setLimit(full, 1024 * MIB);
        drill.setFree(full, 500);
        assert.ok(drill.takesGrowth(successor));
      });
    }
  }
});
