/**
 * A leader that takes a snapshot before its epoch's first transaction names it e:0. It reports its
 * last transaction until it restarts, and e:0 afterwards. Both must work as the end of its history.
 */

import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { makeZxid } from '@zabra/protocol';
import { DamageDrill } from './damage-drill.test-kit.ts';

function restartAll(drill: DamageDrill): void {
  drill.killAll();
  drill.start();
  drill.settle();
}

function rejoin(drill: DamageDrill, sid: number): void {
  drill.isolate(sid);
  drill.run(3000);
  drill.heal();
  drill.settle();
}

it('the checkers accept only zxids that name the same history as the disk', () => {
  const { ledger } = new DamageDrill().ensemble.checkers;
  const last = ledger.lastCommittedZxid;
  const [earlier, next, later] = [makeZxid(4, 0), makeZxid(5, 0), makeZxid(6, 0)];
  const claims = [0, earlier, last - 1, last, last + 1, next, next + 1, later, later + 1];
  const acceptedAt = (end: number) => claims.filter((zxid) => ledger.isEndOf(zxid, end));
  assert.deepEqual(acceptedAt(later), [last, next, later]);
  assert.deepEqual(acceptedAt(next), [last, next]);
  for (const end of [last, last + 1, later + 1]) assert.deepEqual(acceptedAt(end), [end]);
});

describe('a leader with a snapshot at the start of its epoch keeps every write', () => {
  const sequels: Record<string, (drill: DamageDrill, sid: number) => void> = {
    'when it follows another leader': rejoin,
    'when it votes in a later epoch': (drill, sid) => {
      rejoin(drill, sid);
      drill.server(drill.leader()).kill();
      drill.waitFor('another leader', () => drill.leader() > 0);
      restartAll(drill);
    },
    'when it restarts': restartAll,
  };
  for (const [when, sequel] of Object.entries(sequels)) {
    it(when, () => {
      const drill = new DamageDrill();
      restartAll(drill);
      const sid = drill.leader();
      const epochStart = makeZxid(drill.peer(sid).status().currentEpoch, 0);
      drill.snapshot(sid);
      assert.equal(drill.ensemble.checkers.durability.history(sid).lastZxid, epochStart);
      sequel(drill, sid);
      drill.writeSome();
      restartAll(drill);
      drill.expectEverything();
      assert.equal(drill.ensemble.total('zabra_repairs'), 0);
    });
  }
});
