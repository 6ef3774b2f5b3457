/** Tests that a burst of watch events takes bounded time and memory, and is announced. */

import assert from 'node:assert/strict';
import { it } from 'node:test';
import { type Acl, OPEN_ACL_UNSAFE, Perms } from '@zabra/protocol';
import { WatchMode } from '../tree/watch-mode.ts';
import { StateFixture } from './state-fixture.test-kit.ts';
import type { Watcher } from './base/watcher.ts';

class CountingWatcher implements Watcher {
  readonly watcherId: number;
  readonly identities;
  speaksKeeper = false;
  count = 0;
  destroy = false;

  constructor(watcherId: number) {
    this.watcherId = watcherId;
    this.identities = [{ scheme: 'ip', id: `10.0.0.${watcherId}` }];
  }

  onWatchEvent(): void {
    this.count++;
  }

  onFlooded(): void {
    this.destroy = true;
  }
}

function watchedBy(count: number, mode: WatchMode = WatchMode.RECURSIVE) {
  const fixture = new StateFixture({ eventsAtOnceMax: 0 });
  fixture.create('/p');
  const { database } = fixture.state;
  const watchers = Array.from({ length: count }, (_, id) => new CountingWatcher(id));
  for (const watcher of watchers) {
    fixture.state.addWatcher(watcher);
    database.watches.add('/p', watcher.watcherId, mode);
  }
  /** Deletes children of /p, then delivers all events in the same turn, as replies would. */
  const burst = (deleteCount: number, acl: () => readonly Acl[] = () => OPEN_ACL_UNSAFE) => {
    for (let n = 0; n < deleteCount; n++) database.events.deleted('/p/c', acl(), 1);
    for (const watcher of watchers) database.events.catchUp(watcher);
    return watchers.reduce((sum, watcher) => sum + watcher.count, 0);
  };
  return { database, watchers, burst };
}

const firstHosts = (count: number): Acl[] =>
  Array.from({ length: count }, (_, n) => ({ perms: Perms.READ, scheme: 'ip', id: `10.0.0.${n}` }));

it('announces a slow delivery of events', () => {
  const { database, burst } = watchedBy(10);
  let count = 0;
  database.bulk.onLongTurn = () => count++;
  database.bulk.isTurnSlow = () => true;
  assert.equal(burst(1000), 10_000);
  assert.equal(count, 1);
});

it('checks an ACL once for each watcher', (context) => {
  const { database, watchers, burst } = watchedBy(20);
  const { mock } = context.mock.method(database, 'permitsRead');
  const acl = firstHosts(15);
  burst(100, () => acl);
  for (const { watcherId, count } of watchers) assert.equal(count, watcherId < 15 ? 100 : 0);
  assert.equal(mock.callCount(), 20);
});

it('disconnects the watchers whose events exceed the time limit of a turn', () => {
  const { watchers, burst } = watchedBy(100);
  assert.ok(burst(30_000) < 2_200_000);
  assert.equal(watchers[0]?.destroy, false);
  for (const { destroy, count } of watchers) assert.ok(destroy || count === 30_000);
});

for (const [name, mode, count] of [
  ['data', WatchMode.DATA, 0],
  ['child', WatchMode.CHILD, 10],
] as const) {
  it(`skips the changes that cannot fire a one-time ${name} watch`, (context) => {
    const { database, burst } = watchedBy(10, mode);
    const { mock } = context.mock.method(database.watches, 'fireFor');
    assert.equal(burst(5000), count);
    assert.equal(mock.callCount(), count);
  });
}

it('counts the memory of the ACLs that queued events retain', () => {
  const { database, watchers } = watchedBy(1);
  database.replyRoomBytes = 1 << 20;
  for (let n = 0; n < 100; n++) database.events.deleted('/p/c', firstHosts(200), 1);
  assert.ok((watchers[0]?.count ?? 0) > 70);
});
