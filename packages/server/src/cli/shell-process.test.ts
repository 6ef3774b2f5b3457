/** Tests how `zabra shell` finds its servers, and its exit code after piped commands. */

import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { after, before, it } from 'node:test';
import { connect } from '@zabra/client';
import { ZABRA } from '../host/program.test-kit.ts';
import { startServers, type TestServers } from '../testing/index.ts';
import { parseShellOptions } from './shell/shell-options.ts';

let servers: TestServers;
before(async () => {
  servers = await startServers();
});
after(() => servers.stop());

for (const [args, expected, command] of [
  [['zk1:2181'], 'zk1:2181', []],
  [['zk1,zk2/app', 'ls', '/'], 'zk1,zk2/app', ['ls', '/']],
  [['-r', '[::1]:2181', '-timeout', '5', 'ls /'], '[::1]:2181', ['ls', '/']],
  [['connect', 'zk1:2181'], 'localhost:2181', ['connect', 'zk1:2181']],
  [['connect zk1:2181'], 'localhost:2181', ['connect', 'zk1:2181']],
  [['-server', 'zk1', 'zk2:2181'], 'zk1', ['zk2:2181']],
] as const) {
  it(`${JSON.stringify(args)} names the servers ${expected}`, () => {
    const options = parseShellOptions(args);
    assert.deepEqual([options.servers, options.command, options.notes], [expected, command, []]);
  });
}

const ROWS = [
  ['', 'get /absent', 0, true],
  ['-stop-on-error', 'get /absent', 1, false],
  ['--stop-on-error', 'no-such-command', 127, false],
  ['-stop-on-error', 'ls /', 0, true],
] as const;

for (const [index, [flag, first, exitCode, goesOn]] of ROWS.entries()) {
  it(`zabra shell ${flag} exits with ${exitCode} if "${first}" is piped first`, async () => {
    const args = [ZABRA, 'shell', servers.connectString, ...(flag === '' ? [] : [flag])];
    const child = spawn(process.execPath, args, { stdio: ['pipe', 'ignore', 'ignore'] });
    child.stdin.end(`${first}\ncreate /after-${index}\n`);
    assert.equal((await once(child, 'close'))[0], exitCode);
    await using client = await connect(servers.connectString);
    assert.equal((await client.exists(`/after-${index}`)) !== null, goesOn);
  });
}
