/** Tests what the console shows in the middle of a poll, against scripted four-letter words. */

import assert from 'node:assert/strict';
import { once } from 'node:events';
import { type AddressInfo, createServer, type Socket } from 'node:net';
import { it } from 'node:test';
import { Monitor } from '#server/console/ensemble/monitor.js';
import { waitFor } from '../process/wait-for.ts';

it('shows a change of role together with the events that the member reports', async (t) => {
  let mode = 'follower';
  let held: Socket | undefined;
  const server = createServer((socket) => {
    socket.on('error', () => {});
    socket.once('data', (data) => {
      const word = String(data);
      if (word === 'evnt' && mode === 'leader') held = socket;
      else if (word !== 'srvr') socket.end();
      else socket.end(`Zookeeper version: 3.9.5-zabra\nZxid: 0x1\nMode: ${mode}\n`);
    });
  });
  t.after(() => server.close());
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const { port } = server.address() as AddressInfo;
  const monitor = new Monitor(`127.0.0.1:${port}`, { auth: [] }, 0);
  t.after(() => monitor.stop());
  const timeline = async () => (await monitor.state()).timeline;
  assert.deepEqual(await timeline(), []);

  mode = 'leader';
  const report = { number: 1, timeMs: Date.now(), level: 'info', text: 'Elected as leader' };
  const asking = await waitFor('the question for events', 30_000, () => held);
  const meanwhile = await timeline();
  asking.end(JSON.stringify({ events: [report] }));
  assert.deepEqual(meanwhile, []);
  await waitFor('the end of the poll', 30_000, async () => (await timeline()).length > 0);
  assert.deepEqual(
    (await timeline()).map(({ isReported }) => isReported),
    [false, true],
  );
});
