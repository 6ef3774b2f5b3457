/** Damage in a new ensemble, whose members may not have stored a history ID yet (ADR 25). */

import assert from 'node:assert/strict';
import { it } from 'node:test';
import { damageFile } from './damage-kinds.ts';
import { createRequest, Drill } from './drill.test-kit.ts';
import { unwrittenPlan } from './quiet-plan.test-kit.ts';
import { simulate } from './simulation.ts';

/** The others must not yield to a member that is damaged (9, 488) or repaired (67, 483). */
const REGRESSION_SEEDS = [9, 67, 483, 488];

it('no guarantee breaks when a member is damaged before the first write', () => {
  const length = process.env['ZABRA_NIGHT'] === '1' ? 3000 : 20;
  for (const seed of [...REGRESSION_SEEDS, ...Array.from({ length }, (_, index) => index + 1)]) {
    assert.equal(simulate(seed, null, unwrittenPlan(seed)).failure, null, `seed ${seed}`);
  }
});

it('an uncommitted proposal in a damaged log is not taken for a lost write', () => {
  const drill = new Drill();
  drill.start();
  drill.settle();
  // The first ID was not stored, and none is assigned while server 1 is down.
  for (const server of drill.ensemble.servers) server.kill();
  drill.start(2, 3);
  drill.settle();
  assert.equal(drill.leader(), 3);
  const client = drill.client([3], () => undefined);
  drill.run(30);
  drill.isolate(3);
  client.submit(createRequest('/a', 'x'));
  drill.run(30);
  client.crash(false);
  const leader = drill.server(3);
  leader.stop();
  drill.waitFor('the shutdown', () => !leader.isRunning);
  drill.server(2).kill();
  const file = leader.disk.file('log', 'log.200000001');
  assert.ok(file !== null);
  damageFile(file, { kind: 'flipped bit', position: 40, bit: 0, stray: new Uint8Array() });
  drill.ensemble.checkers.durability.onDamaged(3);
  drill.heal();
  drill.start();
  drill.settle();
  assert.notEqual(leader.disk.file('log', 'zabra.damaged.1.log.200000001'), null);
  assert.ok(drill.write(3, 1, '/b'));
});

it('a leader without transactions repairs the member that its quorum needs', () => {
  const drill = new Drill();
  drill.start(2, 3);
  drill.settle();
  // Server 1 joins by SNAP, so it has a watermark, which shows that it acknowledged nothing.
  drill.start(1);
  drill.settle();
  const loseSnapshot = (name: string): void => {
    for (const server of drill.ensemble.servers) server.kill();
    const file = drill.server(1).disk.file('snap', name);
    assert.ok(file !== null, name);
    damageFile(file, { kind: 'deleted', position: 0, bit: 0, stray: new Uint8Array() });
    drill.ensemble.checkers.durability.onDamaged(1);
  };
  // A repair before the epoch is established leaves it at the leader's zxid, 0.
  loseSnapshot('snapshot.100000000');
  drill.start();
  drill.setSyncTime(2, 150);
  drill.settle();
  loseSnapshot('snapshot.0');
  drill.start(1, 3);
  drill.settle();
  assert.ok(drill.write(1, 1, '/a'));
});
