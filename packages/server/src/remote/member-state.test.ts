/** Tests which servers count as serving members, against scripted four-letter words. */

import assert from 'node:assert/strict';
import { once } from 'node:events';
import { type AddressInfo, createServer } from 'node:net';
import { type TestContext, test } from 'node:test';
import { evaluate } from './ensemble-health.ts';
import { askMembers, type MemberState } from './member-state.ts';

async function statesOf(t: TestContext, modes: string[], hasIds: boolean): Promise<MemberState[]> {
  const places = modes.map(async (mode, index) => {
    const server = createServer((socket) => socket.resume().end(`Zxid: 0x1\nMode: ${mode}\n`));
    t.after(() => server.close());
    await once(server.listen(0, '127.0.0.1'), 'listening');
    const { port } = server.address() as AddressInfo;
    return { host: '127.0.0.1', port, sid: hasIds ? index + 1 : null };
  });
  return await askMembers(await Promise.all(places), null, 0);
}

for (const mode of ['standalone', 'read-only']) {
  for (const hasIds of [true, false]) {
    test(`a ${mode} server does not serve the ensemble (IDs known: ${hasIds})`, async (t) => {
      const states = await statesOf(t, ['leader', 'follower', mode], hasIds);
      assert.deepEqual(
        states.map(({ role }) => role),
        ['leader', 'follower', null],
      );
      assert.equal(evaluate(states).faults.length, 1);
    });
  }
}

test('configured members that all run standalone are no ensemble', async (t) => {
  const states = await statesOf(t, ['standalone', 'standalone', 'standalone'], true);
  assert.equal(evaluate(states).faults.length, 3);
});

test('one standalone server is healthy', async (t) => {
  assert.deepEqual(evaluate(await statesOf(t, ['standalone'], true)).faults, []);
});
