/**
 * The scenarios of quorum-protocol.md 22 in which a member synchronizes or changes role. They run
 * on whole ensembles of real members, with faults injected at packets and disk requests.
 */

import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { Drill } from './drill.test-kit.ts';
import { cutLinks, cutPower, cutPowerOfAll, kill, sweepFaults } from './fault-sweep.test-kit.ts';

/** A short committed log, so that a few writes overflow it. */
const SHORT_LOG = { commitLogCount: 5 };
const MORE_THAN_IT_HOLDS = 12;

function settled(drill: Drill): void {
  drill.start();
  drill.settle();
  assert.equal(drill.leader(), 3);
  assert.ok(drill.write(1, 3, '/before'));
}

/** Isolates leader 3, which logs a tail that no other server receives, and then steps down. */
function withTail(drill: Drill): void {
  settled(drill);
  drill.isolate(3);
  assert.equal(drill.write(3, 3, '/tail'), false);
  drill.waitFor(
    'the old leader to give up',
    () => drill.server(3).machine?.status().role === 'looking',
  );
}

/** Like `withTail`, then all servers lose power. The tail is only on server 3's disk. */
function withTailOnDisk(drill: Drill): void {
  withTail(drill);
  cutPowerOfAll(drill);
  drill.heal();
}

/** Server 1 is down while the others go on. */
function withOneBehind(drill: Drill, writes: number): void {
  settled(drill);
  drill.server(1).kill();
  assert.ok(drill.write(2, writes, '/meanwhile'));
}

function isSyncedBy(sid: number, kind: string): (drill: Drill) => void {
  return (drill) => {
    assert.equal(drill.countOf(sid, new RegExp(`Up to date in epoch \\d+ by ${kind}`)), 1);
  };
}

function hasNoTail(drill: Drill): void {
  for (const sid of [1, 2, 3]) assert.equal(drill.read(sid, '/tail-0'), null);
}

const AT_LEARNER = {
  'its process dies': kill(1),
  'its power goes': cutPower(1),
  'its links break': cutLinks(1),
  'its leader dies': kill(3),
};

describe('a member with an uncommitted log tail', () => {
  it('S1: truncates it, even though it is both in memory and in the log', () => {
    sweepFaults({
      stage: (drill) => {
        withTail(drill);
        assert.ok(drill.write(1, 3, '/newer'));
      },
      begin: (drill) => drill.heal(),
      at: 3,
      faults: {
        'its process dies': kill(3),
        'its power goes': cutPower(3),
        'its links break': cutLinks(3),
        'the new leader dies': kill(2),
      },
      undisturbed: isSyncedBy(3, 'TRUNC'),
      finally: hasNoTail,
    });
  });

  it('S2: leaves no trace of it if it leads and crashes before a quorum has the tail', () => {
    sweepFaults({
      // A snapshot is due all the time.
      plan: { snapCount: 2 },
      stage: withTailOnDisk,
      begin: (drill) => drill.start(1, 3),
      at: 3,
      faults: {
        'it dies for a while': (drill) => {
          drill.server(3).kill();
          drill.start(2);
          drill.run(3000);
        },
        'its power goes for a while': (drill) => {
          drill.server(3).cutPower();
          drill.start(2);
          drill.run(3000);
        },
      },
    });
  });

  it('S4: as leader, serves it only after a quorum has it on disk', () => {
    sweepFaults({
      stage: withTailOnDisk,
      begin: (drill) => drill.start(1, 3),
      at: 1,
      faults: {
        'the power of both goes, and the old leader stays away': (drill) => {
          cutPowerOfAll(drill);
          drill.start(1, 2);
          drill.run(3000);
        },
        'its power goes': cutPower(1),
      },
    });
  });
});

describe('a member that receives a snapshot', () => {
  const behind = (drill: Drill): void => withOneBehind(drill, MORE_THAN_IT_HOLDS);

  it('S3: keeps disk and memory consistent if the transfer is interrupted at any point', () => {
    sweepFaults({
      plan: SHORT_LOG,
      stage: behind,
      begin: (drill) => drill.start(1),
      at: 1,
      faults: AT_LEARNER,
      undisturbed: isSyncedBy(1, 'SNAP'),
    });
  });

  it('S5: receives a point-in-time state despite concurrent writes', () => {
    sweepFaults({
      plan: SHORT_LOG,
      stage: (drill) => {
        behind(drill);
        drill.load([2, 3], 2000);
        drill.load([3], 1000);
      },
      begin: (drill) => drill.start(1),
      at: 1,
      faults: { 'its power goes': cutPower(1), 'its links break': cutLinks(1) },
      undisturbed: isSyncedBy(1, 'SNAP'),
    });
  });

  it('S9: discards its previous history, and uses only the new one as leader', () => {
    sweepFaults({
      plan: SHORT_LOG,
      stage: (drill) => {
        withTail(drill);
        drill.server(1).kill();
        drill.heal();
        drill.settle();
        assert.ok(drill.write(2, MORE_THAN_IT_HOLDS, '/newer'));
        // Server 3 leads again, and server 1 has missed everything since the first epoch.
        drill.server(2).kill();
        drill.start(1);
      },
      begin: (drill) => drill.start(2),
      at: 3,
      faults: {
        'its power goes': cutPower(3),
        'it dies': kill(3),
        'its links break': cutLinks(3),
      },
      finally: hasNoTail,
    });
  });
});

describe('a member that receives a DIFF', () => {
  const behind = (drill: Drill): void => withOneBehind(drill, 4);

  it('S6: under load counts toward the quorum, and its leader does not step down', () => {
    sweepFaults({
      stage: (drill) => {
        behind(drill);
        drill.load([2, 3], 1000);
      },
      begin: (drill) => drill.start(1),
      at: 1,
      faults: { 'its links break': cutLinks(1) },
      undisturbed: (drill) => {
        isSyncedBy(1, 'DIFF')(drill);
        assert.equal(drill.countOf(3, /Leaving LEADING/), 0);
      },
    });
  });

  it('S7: on a slow disk also receives the transactions committed during the sync', () => {
    sweepFaults({
      stage: (drill) => {
        behind(drill);
        drill.setSyncTime(1, 20);
        drill.load([2, 3], 1000);
      },
      begin: (drill) => drill.start(1),
      at: 1,
      faults: { 'its power goes': cutPower(1), 'its leader dies': kill(3) },
      undisturbed: isSyncedBy(1, 'DIFF'),
    });
  });

  it('S10: updates its current epoch only once the history of that epoch is durable', () => {
    sweepFaults({
      stage: behind,
      begin: (drill) => drill.start(1),
      at: 1,
      faults: {
        'its power and that of the leader go, and it votes with the third': (drill) => {
          cutPowerOfAll(drill);
          drill.start(1, 2);
          drill.run(2000);
        },
        'its power goes': cutPower(1),
      },
    });
  });

  it('S14: later sends the received transactions to another member without a gap', () => {
    sweepFaults({
      stage: (drill) => {
        settled(drill);
        drill.server(2).kill();
        assert.ok(drill.write(1, 4, '/first'));
        drill.start(2);
        drill.settle();
        drill.server(1).kill();
        assert.ok(drill.write(2, 4, '/second'));
        drill.server(3).kill();
      },
      begin: (drill) => drill.start(1),
      at: 2,
      faults: { 'the other loses its power': cutPower(1), 'its links break': cutLinks(2) },
      undisturbed: (drill) => {
        isSyncedBy(1, 'DIFF')(drill);
        assert.equal(drill.leader(), 2);
      },
    });
  });
});

describe('a member that receives a DIFF from the log files', () => {
  const LOG_FILES = { ...SHORT_LOG, snapshotSizeFactor: 0 };
  const behind = (drill: Drill): void => withOneBehind(drill, MORE_THAN_IT_HOLDS);
  const isFromLog = (drill: Drill): void => {
    isSyncedBy(1, 'DIFF')(drill);
    assert.equal(drill.countOf(3, /Synchronising 1 at \w+: DIFF from the log files/), 1);
    assert.equal(drill.countOf(3, /Leaving LEADING/), 0);
  };

  it('receives it without a gap, despite concurrent writes and interruptions', () => {
    sweepFaults({
      plan: LOG_FILES,
      stage: (drill) => {
        behind(drill);
        drill.load([2, 3], 2000);
      },
      begin: (drill) => drill.start(1),
      at: 1,
      faults: AT_LEARNER,
      undisturbed: isFromLog,
    });
  });

  it('receives it from many files, while snapshots are taken and old files are purged', () => {
    sweepFaults({
      plan: { ...LOG_FILES, snapCount: 4, autopurgeIntervalMs: 20, preAllocBytes: 4096 },
      stage: behind,
      begin: (drill) => {
        drill.start(1);
        drill.load([2, 3], 1000);
      },
      at: 3,
      faults: { 'its power goes': cutPower(1), 'its links break': cutLinks(1) },
    });
  });

  it('gets the rest as a snapshot if the log of its leader is corrupt', () => {
    const drill = new Drill(LOG_FILES);
    behind(drill);
    rot(drill, 3, '/meanwhile-4');
    drill.forget();
    drill.start(1);
    drill.settle();
    isSyncedBy(1, 'SNAP')(drill);
    assert.equal(drill.countOf(3, /Synchronising 1 at \w+: DIFF from the log files/), 1);
    const why =
      /Closing learner 1 .*: Cannot continue reading "log\.\w+": the checksum of an entry is wrong/;
    assert.equal(drill.countOf(3, why), 1);
    assert.equal(drill.read(1, '/meanwhile-11'), 'x');
  });
});

/** Flips one bit of `word` in a server's transaction log on disk. */
function rot(drill: Drill, sid: number, word: string): void {
  const { disk } = drill.server(sid);
  for (const name of disk.durableFiles('log').keys()) {
    const file = disk.file('log', name);
    if (file === null || !name.startsWith('log.')) continue;
    const bytes = new Uint8Array(file.sizeBytes);
    file.read(0, bytes);
    const at = Buffer.from(bytes).indexOf(word);
    if (at < 0) continue;
    file.write(at, Uint8Array.of((bytes[at] as number) ^ 1));
    return;
  }
  assert.fail(`no log has "${word}"`);
}
