/** Tests that a server under `ulimit` keeps serving, and reserves descriptors for its files. */

import assert from 'node:assert/strict';
import { once } from 'node:events';
import fs from 'node:fs';
import net from 'node:net';
import path from 'node:path';
import { afterEach, beforeEach, describe, it } from 'node:test';
import { connect } from '@zabra/client';
import { freePort } from '../host/free-ports.test-kit.ts';
import { makeDirectory, Program, sleep, waitForWord, ZABRA } from '../host/program.test-kit.ts';

const SNAP_COUNT = 10;
const FLOOD = 150;

let root = '';
let port = 0;
beforeEach(async () => {
  root = makeDirectory();
  port = await freePort();
});
afterEach(() => fs.rmSync(root, { recursive: true }));

/** `limit` is an option of `ulimit` with its value. */
function startUnder(limit: string): Program {
  const file = path.join(root, 'zoo.cfg');
  const lines = [`clientPort=${port}`, 'maxClientCnxns=0', `snapCount=${SNAP_COUNT}`];
  fs.writeFileSync(file, [`dataDir=${root}/data`, ...lines].join('\n'));
  const script = `ulimit ${limit} && exec "${process.execPath}" "${ZABRA}" server "${file}"`;
  return new Program('bash', ['-c', script]);
}

async function end(server: Program): Promise<void> {
  server.process.kill('SIGTERM');
  assert.equal((await server.ended).code, 143);
}

/** Opens a TCP connection, which the server may then admit or close. */
async function open(): Promise<net.Socket> {
  const socket = net.connect(port, '127.0.0.1');
  socket.on('error', () => socket.destroy());
  await once(socket, 'connect');
  return socket;
}

function snapshotCount(): number {
  const names = fs.readdirSync(path.join(root, 'data/version-2'));
  return names.filter((name) => name.startsWith('snapshot.')).length;
}

describe('zabra server, under process limits', () => {
  it('starts and writes with 4 GB of address space', async () => {
    const server = startUnder('-v 4194304');
    await waitForWord(port, 'srvr', /^Mode: standalone$/m);
    const client = await connect(`127.0.0.1:${port}`);
    assert.equal(await client.create('/a'), '/a');
    await client.close();
    await end(server);
  });

  it('keeps descriptors for snapshots and logs, however many clients connect', async () => {
    const server = startUnder('-n 120');
    await waitForWord(port, 'srvr', /^Mode: standalone$/m);
    const client = await connect(`127.0.0.1:${port}`);
    const flood = await Promise.all(Array.from({ length: FLOOD }, open));
    await server.until(/WARN .*Refused .*: \d+ of 120 open files are in use/);
    for (let count = 0; count < 4 * SNAP_COUNT; count++) await client.create(`/a${count}`);
    while (snapshotCount() < 3) await sleep(20);
    assert.equal(server.process.exitCode, null);
    for (const socket of flood) socket.destroy();
    await client.close();
    await end(server);
  });
});
