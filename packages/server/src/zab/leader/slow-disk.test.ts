/** Tests when a leader gives up leadership because of its own disk. */

import assert from 'node:assert/strict';
import test from 'node:test';
import { makeZxid } from '@zabra/protocol';
import { OwnPacket } from '../own-packets.ts';
import type { ScriptLink } from '../script-host.test-kit.ts';
import { LeaderFixture } from './leader-fixture.test-kit.ts';

const STEP_MS = 10;

/** A tick is 100 ms, and syncLimit 500 ms. */
class Burdened extends LeaderFixture {
  readonly links: readonly ScriptLink[];

  constructor(hasApache = false) {
    super();
    const two = this.establish();
    const three = hasApache ? this.javaHello(3) : this.hello(3);
    this.ackEpoch(three, 0, makeZxid(1, 0));
    this.ack(three, makeZxid(1, 0));
    this.links = [two, three];
    this.host.limits.queueRoomBytes = () => 1000;
    this.after(100);
  }

  /** Proposes with this much unsynced, lets some followers acknowledge, and waits. */
  run(ms: number, unsyncedBytes: number, ackCount: number, isMoving = true): void {
    const { storage } = this.host;
    storage.unsyncedBytes = unsyncedBytes;
    const zxid = this.propose();
    for (const link of this.links.slice(0, ackCount)) this.ack(link, zxid);
    for (let leftMs = ms; leftMs > 0; leftMs -= STEP_MS) {
      if (isMoving) storage.syncedZxid++;
      for (const link of this.links) this.packet(link, OwnPacket.READY, zxid);
      this.after(STEP_MS);
    }
  }

  get outcome(): string {
    const { calls } = this.host;
    if (calls.some((deed) => deed.startsWith('hand over'))) return 'transferred';
    return this.leader.isOver ? 'stepped down' : 'leads';
  }
}

const ROWS: readonly [string, (fixture: Burdened) => void, string][] = [
  ['commits wait for it for half a tick', (f) => f.run(100, 2000, 2), 'transferred'],
  ['commits wait for it briefly', (f) => f.run(40, 2000, 2), 'leads'],
  ['it hangs, but its account has room', (f) => f.run(450, 500, 2, false), 'leads'],
  ['it hangs for syncLimit, but holds nothing back', (f) => f.run(600, 500, 2, false), 'leads'],
  ['the quorum needs it', (f) => f.run(450, 2000, 1), 'leads'],
  ['the followers are as slow', (f) => f.run(450, 2000, 0), 'leads'],
  ['the followers are idle a quarter of the time', (f) => alternate(f, 60), 'leads'],
  ['the followers are idle half of the time', (f) => alternate(f, 20), 'transferred'],
];

function alternate(fixture: Burdened, busyMs: number): void {
  for (let round = 0; round < 20 && !fixture.leader.isOver; round++) {
    fixture.run(20, 2000, 2);
    if (!fixture.leader.isOver) fixture.run(busyMs, 500, 2);
  }
}

for (const [name, happens, outcome] of ROWS) {
  test(`a leader whose disk is behind: ${name}`, () => {
    const fixture = new Burdened();
    happens(fixture);
    assert.equal(fixture.outcome, outcome);
  });
}

test('a leader that cannot transfer leadership steps down only after syncLimit', () => {
  const fixture = new Burdened(true);
  fixture.run(450, 2000, 2);
  assert.equal(fixture.outcome, 'leads');
  fixture.run(100, 2000, 2);
  assert.equal(fixture.outcome, 'stepped down');
});
