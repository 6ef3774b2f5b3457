/**
 * Tests how a Zabra leader synchronizes an Apache member, and vice versa, when the member has an
 * uncommitted tail or is too far behind. The member's log shows which method was used. A Zabra
 * leader sends SNAP instead of TRUNC to Apache servers, because their snapshots may keep
 * transactions that were truncated from the log.
 */

import { describe, it } from 'node:test';
import { sampled } from '../process/sampled.ts';
import type { ServerKind } from '../process/server-process.ts';
import { MixedEnsemble, type SyncKind } from './mixed-ensemble.ts';

/** Server 3 leads first and logs an uncommitted tail; then server 2 takes over. */
interface TailCase {
  readonly name: string;
  readonly kinds: readonly ServerKind[];
  /** How server 3 is synchronized if it rejoins before any write in the new epoch. */
  readonly early: SyncKind;
  /** How it is synchronized after such a write. Apache truncates only within the last epoch. */
  readonly late: SyncKind;
}

const TAILS: readonly TailCase[] = [
  {
    name: 'Apache truncates Zabra',
    kinds: ['apache-3.10.0', 'apache-3.10.0', 'zabra'],
    early: 'TRUNC',
    late: 'SNAP',
  },
  {
    name: 'Zabra sends Apache a snapshot instead of a truncation',
    kinds: ['zabra', 'zabra', 'apache-3.10.0'],
    early: 'SNAP',
    late: 'SNAP',
  },
  {
    name: 'Zabra truncates Zabra beside Apache',
    kinds: ['apache-3.9.5', 'zabra', 'zabra'],
    early: 'TRUNC',
    late: 'TRUNC',
  },
];

/** More transactions than the in-memory committed log holds, in both Apache and Zabra. */
const MORE_THAN_THE_RING = 700;
const MUCH_MORE_THAN_THE_RING = 6000;
/** The message that a leader logs when it synchronizes a learner from its log files. */
const FROM_LOG = {
  zabra: /Synchronising 1 at 0x\w+: DIFF from the log files/,
  'apache-3.10.0': /Use txnlog and committedLog for peer sid: 1/,
};
/** No synchronization from log files. */
const RING_ONLY = ['snapshotSizeFactor=-1'];
/** Synchronization from log files regardless of size, with the log split into several files. */
const LOG_FILES = ['snapshotSizeFactor=0', 'txnLogSizeLimitInKb=64', 'preAllocSize=16'];

describe('a member with a tail that was never committed', { concurrency: 1 }, () => {
  for (const { name, kinds, early, late } of sampled(TAILS)) {
    it(`S1, S2: loses it before the new epoch has a transaction: ${name}`, async () => {
      await MixedEnsemble.run({ kinds, leader: 3, extra: RING_ONLY }, async (ensemble) => {
        await ensemble.writeThroughAll();
        const third = await ensemble.leaveTailAtLeader();
        await ensemble.start(1, 2);
        await ensemble.assertLeader(2);
        await ensemble.rejoin(third, early);
        await ensemble.assertNoTail();
        await ensemble.writeThroughAll();
        await ensemble.assertEqual();
      });
    });
    it(`loses it when the new epoch has transactions: ${name}`, async () => {
      await MixedEnsemble.run({ kinds, leader: 3, extra: RING_ONLY }, async (ensemble) => {
        await ensemble.writeThroughAll();
        const third = await ensemble.leaveTailAtLeader();
        await ensemble.start(1, 2);
        await ensemble.assertLeader(2);
        await ensemble.writeThrough(ensemble.server(1));
        await ensemble.rejoin(third, late);
        await ensemble.assertNoTail();
        await ensemble.writeThroughAll();
        await ensemble.assertEqual();
      });
    });
  }
});

describe('a member that was offline', { concurrency: 1 }, () => {
  for (const [name, kinds, observers] of sampled([
    ['Zabra behind Apache', ['zabra', 'apache-3.10.0', 'apache-3.10.0'], []],
    ['Apache behind Zabra', ['apache-3.9.5', 'zabra', 'zabra'], []],
    ['Zabra observing Apache', ['zabra', 'apache-3.9.5', 'apache-3.9.5'], [1]],
    ['Apache observing Zabra', ['apache-3.10.0', 'zabra', 'zabra'], [1]],
  ] as const satisfies readonly (readonly [string, readonly ServerKind[], readonly number[]])[])) {
    it(`S22: is brought back by DIFF, and with its config by SNAP: ${name}`, async () => {
      await MixedEnsemble.run(
        { kinds, observers, leader: 3, extra: RING_ONLY },
        async (ensemble) => {
          await ensemble.writeThroughAll();
          const away = ensemble.server(1);
          await away.end('SIGKILL');
          await ensemble.writeOften(ensemble.server(2), 100);
          await ensemble.rejoin(away, 'DIFF');
          await away.end('SIGKILL');
          await ensemble.writeOften(ensemble.server(2), MORE_THAN_THE_RING);
          await ensemble.rejoin(away, 'SNAP');
          await ensemble.writeThroughAll();
          await ensemble.assertEqual();
        },
      );
    });
  }
});

describe('a member that is behind the in-memory history', { concurrency: 1 }, () => {
  for (const [name, kinds, observers] of sampled([
    ['3.9.5 behind Zabra', ['apache-3.9.5', 'zabra', 'zabra'], []],
    ['3.10.0 observing Zabra', ['apache-3.10.0', 'zabra', 'zabra'], [1]],
    ['Zabra behind 3.10.0', ['zabra', 'apache-3.10.0', 'apache-3.10.0'], []],
  ] as const satisfies readonly (readonly [string, readonly ServerKind[], readonly number[]])[])) {
    it(`is synchronized by DIFF from the log files: ${name}`, async () => {
      await MixedEnsemble.run(
        { kinds, observers, leader: 3, extra: LOG_FILES },
        async (ensemble) => {
          await ensemble.writeThroughAll();
          const away = ensemble.server(1);
          await away.end('SIGKILL');
          await ensemble.writeThrough(ensemble.server(2));
          await ensemble.writeOften(ensemble.server(2), MUCH_MORE_THAN_THE_RING);
          await ensemble.writeThrough(ensemble.server(3));
          const writing = ensemble.writeOften(ensemble.server(2), MORE_THAN_THE_RING);
          await ensemble.rejoin(away, 'DIFF');
          await writing;
          await ensemble.server(3).waitForLog(FROM_LOG[kinds[2]]);
          await ensemble.writeThroughAll();
          await ensemble.assertEqual();
        },
      );
    });
  }
});
