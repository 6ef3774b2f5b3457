/** A damaged member whose history has no ID defends only what it knows to be committed (ADR 25). */

import assert from 'node:assert/strict';
import { it } from 'node:test';
import { damageFile } from './damage-kinds.ts';
import { createRequest, Drill } from './drill.test-kit.ts';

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
