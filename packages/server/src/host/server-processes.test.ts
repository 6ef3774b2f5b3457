/** Tests recognizing a server's command line, and resolving a PID file to its process. */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import path from 'node:path';
import { afterEach, beforeEach, describe, it } from 'node:test';
import { makeDirectory, runZabra } from './program.test-kit.ts';
import { commandLineOf, serverArguments, serverOfPidFile } from './server-processes.ts';

const ROWS: readonly (readonly [line: string, args: readonly string[] | null])[] = [
  ['node /opt/zabra/dist/bin/zabra.js server /etc/zoo.cfg', ['/etc/zoo.cfg']],
  ['java /opt/zabra/dist/bin/zabra.js server -Dx=1 2181 /data', ['2181', '/data']],
  ['nohup /opt/zabra/bin/zabra server zoo.cfg', ['zoo.cfg']],
  [
    'java -cp x.jar -Xmx1g org.apache.zookeeper.server.quorum.QuorumPeerMain /etc/zoo.cfg',
    ['/etc/zoo.cfg'],
  ],
  ['node /opt/zabra/dist/bin/zabra.js doctor /etc/zoo.cfg', null],
  ['vi /var/lib/zookeeper/zabra server', null],
  ['grep QuorumPeerMainly', null],
  ['', null],
];

let root = '';
beforeEach(() => {
  root = makeDirectory();
});
afterEach(() => fs.rmSync(root, { recursive: true }));

describe('serverArguments', () => {
  for (const [line, args] of ROWS) {
    it(`${args === null ? 'is none' : 'finds those'} of "${line}"`, () => {
      assert.deepEqual(serverArguments(line.split(' ')), args);
    });
  }
});

describe('serverOfPidFile', () => {
  it('finds only a server that uses that data directory', async () => {
    const [data, file] = [path.join(root, 'data'), path.join(root, 'pid')];
    assert.equal(serverOfPidFile(file, data), null);
    for (const text of ['', 'x', '0', '-1', String(process.pid), '4194305']) {
      fs.writeFileSync(file, `${text}\n`);
      assert.equal(serverOfPidFile(file, data), null, text);
    }
    const server = runZabra('server', '0', data);
    const pid = server.process.pid ?? 0;
    fs.writeFileSync(file, String(pid));
    await server.until(/Listening for client/);
    assert.deepEqual(serverArguments(commandLineOf(pid)), ['0', data]);
    assert.equal(serverOfPidFile(file, data), pid);
    assert.equal(serverOfPidFile(file, path.join(root, 'others')), null);
    server.process.kill('SIGKILL');
    await server.ended;
    assert.equal(serverOfPidFile(file, data), null);
  });
});
