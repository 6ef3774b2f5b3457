/** Tests what is reported about named addresses that are dead, against scripted servers. */

import assert from 'node:assert/strict';
import { once } from 'node:events';
import { type AddressInfo, createServer } from 'node:net';
import { type TestContext, test } from 'node:test';
import { parseEnsembleText } from '../zab/ensemble-text.ts';
import { evaluate } from './ensemble-health.ts';
import { locateMembers, withoutWrongGuesses } from './member-search.ts';
import { askMembers } from './member-state.ts';
import { addressOf, type ListedEndpoint, endpointOf, endpointsOf } from './members.ts';

/** Returns the address of a scripted leader, and `count` addresses at which nothing listens. */
async function addresses(t: TestContext, count: number): Promise<string[]> {
  const servers = Array.from({ length: count + 1 }, () =>
    createServer((socket) => socket.once('data', () => socket.end('Zxid: 0x1\nMode: leader\n'))),
  );
  await Promise.all(servers.map((one) => once(one.listen(0, '127.0.0.1'), 'listening')));
  const found = servers.map((one) => `127.0.0.1:${(one.address() as AddressInfo).port}`);
  for (const one of servers.slice(1)) one.close();
  t.after(() => servers[0]?.close());
  return found;
}

/** `server` is server 1, and has supplied the list. The first named port is the guess. */
async function statusOf(lines: readonly string[], server: string, servers: readonly string[]) {
  const text = lines.map((line, index) => `server.${index + 1}=${line}`).join('\n');
  const { config } = parseEnsembleText(text);
  assert.ok(config !== null);
  const named = endpointsOf(servers.join());
  const port = named[0]?.port ?? 0;
  const search = { server, config, sidByte: 1, named, port, flags: { auth: [] } };
  const endpoints = await locateMembers(search);
  return { rows: endpoints.map(addressOf), ...evaluate(await askMembers(endpoints, null, null)) };
}

const ADVICE = /Name the address/;

test('the advice to name a member is given only if it may not have been named', async (t) => {
  const [live = '', dead = '', other = ''] = await addresses(t, 2);
  const lines = [`127.0.0.1:1:2;${live}`, '127.0.0.1:3:4'];
  const { rows, faults } = await statusOf(lines, live, [dead, live]);
  assert.deepEqual([rows, faults.length], [[live, dead], 1]);
  assert.doesNotMatch(faults.join(), ADVICE);
  const alias = dead.replace('127.0.0.1', 'localhost');
  assert.doesNotMatch((await statusOf(lines, live, [alias, other, live])).faults.join(), ADVICE);
  const shared = ['127.0.0.1:1:2', '127.0.0.1:3:4'];
  assert.match((await statusOf(shared, live, [live])).faults.join(), ADVICE);
});

test('a dead address that matches no member gets one line, and is no fault', async (t) => {
  const [live = '', dead = ''] = await addresses(t, 1);
  const status = await statusOf([`127.0.0.1:1:2;${live}`], live, [live, dead, dead]);
  assert.deepEqual([status.rows, status.faults], [[live], []]);
  for (const lines of [status.notes, status.unchecked]) {
    assert.equal(lines.filter((line) => line.includes(dead)).length, 1);
  }
});

test('a dead guess is dropped once another member is found through a port forward', async (t) => {
  const [live = '', ...dead] = await addresses(t, 2);
  const listed = dead.map((address, index): ListedEndpoint => {
    return { ...endpointOf(address), sid: index + 1, origin: 'guessed' };
  });
  const forward: ListedEndpoint = { ...endpointOf(live), sid: 1, origin: 'named' };
  const guess = listed[1] as ListedEndpoint;
  const { config } = parseEnsembleText('server.1=127.0.0.1:1:2\nserver.2=127.0.0.1:3:4');
  assert.ok(config !== null);
  const kept = (found: readonly ListedEndpoint[], named: readonly ListedEndpoint[]) => {
    const search = { server: live, config, sidByte: 1, named, port: 0, flags: { auth: [] } };
    return withoutWrongGuesses(listed, found, search);
  };
  assert.deepEqual(await kept([forward, guess], [forward]), [forward, null]);
  assert.deepEqual(await kept([forward, guess], [forward, guess]), [forward, guess]);
  assert.deepEqual(await kept(listed, [forward]), listed);
});
