/** Tests that sessions with many ephemerals are closed a few at a time. */

import assert from 'node:assert/strict';
import { it } from 'node:test';
import { CreateMode, OpCode } from '@zabra/protocol';
import { create, OverloadFixture, MIB, multi } from './overload-fixture.test-kit.ts';

for (const how of ['expire', 'disconnect', 'are unknown to a new leader']) {
  it(`bounds the closes in flight when twenty large sessions ${how}`, () => {
    const fixture = new OverloadFixture();
    const { stats, state } = fixture.server;
    const clients = Array.from({ length: 20 }, (_unused, owner) => {
      const client = fixture.client(4000);
      const paths = Array.from({ length: 300 }, (_, n) => `/${owner}-${n}`.padEnd(1000, 'e'));
      fixture.ask(multi(...paths.map((path) => create(path, 0, CreateMode.EPHEMERAL))), client);
      return client;
    });
    fixture.setLimit(32 * MIB);
    const before = stats.proposalCount;
    fixture.disk.isLogStuck = true;
    if (how === 'expire') fixture.pass(8000);
    else if (how === 'disconnect') {
      for (const client of clients) client.request(1, OpCode.closeSession);
    } else {
      fixture.endRole();
      state.database.sessions.clear();
      fixture.serve();
    }
    fixture.run();
    const count = stats.proposalCount - before;
    assert.ok(count > 0 && count <= 3, `${count} closes are in flight`);
    fixture.disk.isLogStuck = false;
    fixture.pass(500);
    assert.equal(state.database.tree.totalEphemeralCount, 0);
  });
}
