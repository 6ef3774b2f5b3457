/** Tests the startup time and the API of the test servers. */

import assert from 'node:assert/strict';
import { createSocket, Socket } from 'node:dgram';
import { once } from 'node:events';
import fs from 'node:fs';
import net from 'node:net';
import { it } from 'node:test';
import { fileURLToPath } from 'node:url';
import { connect } from '@zabra/client';
import type { Exit } from '../peer/api/ready.ts';
import { startServers } from './index.ts';

it('a single server serves until it is stopped', async () => {
  const servers = await startServers();
  const zk = await connect(servers.connectString);
  assert.equal(await zk.create('/a', 'x'), '/a');
  await zk.close();
  await servers.stop();
  await assert.rejects(connect(servers.connectString, { connectTimeoutMs: 200 }));
});

it('an ensemble survives the loss of its leader', async () => {
  await using servers = await startServers({ count: 3 });
  const zk = await connect(servers.connectString);
  await zk.create('/a', 'x');
  const killed = servers.leader;
  await servers.kill(killed);
  await zk.connected();
  await zk.exists('/a').catch(() => zk.exists('/a'));
  assert.notEqual(servers.leader, killed);
  await servers.start(killed);
  await zk.close();
});

it('a partitioned member serves no clients until it is reconnected', async () => {
  await using servers = await startServers({ count: 3 });
  const { leader } = servers;
  const members = servers.connectString.split(',');
  const others = members.filter((_, member) => member !== leader).join(',');
  servers.cut(leader);
  const zk = await connect(others);
  await zk.create('/a', 'x');
  assert.notEqual(servers.leader, leader);
  servers.mend(leader);
  await servers.ready();
  const back = await connect(members[leader] ?? '');
  await back.sync();
  assert.notEqual(await back.exists('/a'), null);
  await Promise.all([zk.close(), back.close()]);
});

it('R16: members start one after another when all were killed', async () => {
  await using servers = await startServers({ count: 3 });
  const before = await connect(servers.connectString);
  await before.create('/a', 'x');
  await before.close();
  for (const member of [0, 1, 2]) await servers.kill(member);
  await servers.start(0);
  assert.equal(servers.leader, -1);
  await servers.start(1);
  assert.notEqual(servers.leader, -1);
  const zk = await connect(servers.connectString);
  assert.notEqual(await zk.exists('/a'), null);
  await zk.close();
});

it('R16: start neither waits for a partitioned member nor counts it for the quorum', async () => {
  await using servers = await startServers({ count: 3 });
  servers.cut(0);
  await servers.kill(1);
  await servers.kill(2);
  await servers.start(1);
  await servers.start(2);
  const zk = await connect(servers.connectString.split(',')[2] ?? '');
  assert.equal(await zk.create('/a', 'x'), '/a');
  await zk.close();
  await servers.start(0);
  servers.mend(0);
  await servers.ready();
});

it('the ports of a killed member stay reserved until the servers stop', async () => {
  await using servers = await startServers();
  const port = Number(servers.connectString.split(':')[1]);
  assert.ok(port < 32_768, `the system may assign ${port} to another process`);
  await servers.kill(0);
  await using rival = createSocket('udp4');
  const claim = () => once(rival.bind(port, '127.0.0.1'), 'listening');
  await assert.rejects(claim(), { code: 'EADDRINUSE' });
  await servers.stop();
  await claim();
});

for (const [name, count, killed] of [
  ['a standalone server', 1, [0]],
  ['a member with a quorum', 3, [0]],
  ['a member without a quorum', 3, [0, 1, 2]],
] as const) {
  it(`waiting for ${name} fails with the cause if its port is taken`, async () => {
    await using servers = await startServers({ count });
    const port = Number(servers.connectString.split(/[:,]/)[1]);
    for (const member of killed) await servers.kill(member);
    await using squatter = net.createServer((socket) => socket.destroy());
    await once(squatter.listen(port, '127.0.0.1'), 'listening');
    const hasCause = ({ cause }: Error) => /EADDRINUSE/.test((cause as Exit).reason);
    await assert.rejects(servers.start(0), hasCause);
    await assert.rejects(servers.ready(), hasCause);
  });
}

for (const [name, options, expected] of [
  ['a missing snapshot', { snapshot: 'missing/snapshot.1' }, { code: 'ENOENT' }],
  ['an invalid setting', { config: ['tickTime=soon'] }, /tickTime/],
] as const) {
  it(`a start that fails for ${name} leaves no files and no reserved ports`, async (t) => {
    const directories = t.mock.method(fs, 'mkdtempSync').mock;
    const claims = t.mock.method(Socket.prototype, 'bind').mock;
    await assert.rejects(startServers({ count: 3, ...options }), expected);
    assert.deepEqual(
      directories.calls.map(({ result }) => fs.existsSync(result as string)),
      [false],
    );
    assert.ok(claims.callCount() > 0);
    for (const call of claims.calls) {
      const socket = call.this as Socket;
      assert.throws(() => socket.address(), { code: 'ERR_SOCKET_DGRAM_NOT_RUNNING' });
    }
  });
}

it('sessions expire on request, or when time is advanced', async () => {
  await using servers = await startServers();
  const [first, second] = [
    await connect(servers.connectString),
    await connect(servers.connectString),
  ];
  const over = (zk: typeof first) =>
    new Promise<void>((resolve) => {
      zk.onState((state) => {
        if (state === 'EXPIRED') resolve();
      });
    });
  const [firstOver, secondOver] = [over(first), over(second)];
  await servers.expire(first);
  await firstOver;
  assert.equal(second.state, 'CONNECTED');
  await servers.advance(2 * second.sessionTimeoutMs);
  await secondOver;
});

it('test servers can start from a snapshot', async () => {
  const golden = '../../../../test/golden/apache-3.8.0/extended/version-2/snapshot.c';
  const snapshot = fileURLToPath(new URL(golden, import.meta.url));
  await using servers = await startServers({ count: 3, snapshot });
  const zk = await connect(servers.connectString);
  assert.notEqual(await zk.exists('/create2'), null);
  await zk.close();
});
