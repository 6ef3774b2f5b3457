/** Tests a server process: startup, serving, shutdown by signal, and one-line startup errors. */

import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import fs from 'node:fs';
import net from 'node:net';
import os from 'node:os';
import path from 'node:path';
import { afterEach, beforeEach, describe, it } from 'node:test';
import { freePort } from '../host/free-ports.test-kit.ts';
import {
  makeDirectory,
  Program,
  runZabra,
  SCRIPTS,
  waitForWord,
  ZABRA,
} from '../host/program.test-kit.ts';

const GOLDEN = path.resolve(import.meta.dirname, '../../../../test/golden/apache-3.8.0');

let root = '';
beforeEach(() => {
  root = makeDirectory();
});
afterEach(() => fs.rmSync(root, { recursive: true }));

function config(...lines: readonly string[]): string {
  const file = path.join(root, 'zoo.cfg');
  fs.writeFileSync(file, [`dataDir=${root}/data`, ...lines].join('\n'));
  return file;
}

describe('zabra server', () => {
  for (const [signal, code] of [
    ['SIGTERM', 143],
    ['SIGINT', 130],
  ] as const) {
    it(`serves, and exits gracefully on ${signal} with exit code ${code}`, async () => {
      const [port, health] = [await freePort(), await freePort()];
      const file = config(
        `clientPort=${port}`,
        'clientPortAddress=127.0.0.1',
        '4lw.commands.whitelist=ruok',
        `zabra.healthPort=${health}`,
        'zabra.healthAddress=127.0.0.1',
      );
      const server = runZabra('server', file);
      await waitForWord(port, 'srvr', /^Mode: standalone$/m);
      await waitForWord(port, 'ruok', /^imok$/);
      const ready = await fetch(`http://127.0.0.1:${health}/ready`);
      assert.equal(ready.status, 200);
      const metrics = await (await fetch(`http://127.0.0.1:${health}/metrics`)).text();
      assert.match(metrics, /^znode_count 5$/m);
      assert.match(metrics, /^open_file_descriptor_count [1-9]/m);
      assert.match(metrics, /^max_file_descriptor_count [1-9]/m);
      server.process.kill(signal);
      assert.deepEqual(await server.ended, { code, signal: null });
      assert.equal(server.err, '');
      assert.match(
        server.out,
        /^[0-9: ,-]+ \[myid:\] - INFO  \[main:.*\] - Reading configuration/m,
      );
      assert.doesNotMatch(server.out, /GET|\/ready - |metrics -/);
    });
  }
});

describe('zabra server, CPU priority', () => {
  /** The niceness that a child gets when it requests -8: -8 for root, 0 for other users. */
  const asked = (): number => {
    const script = 'try { os.setPriority(-8) } catch {} console.log(os.getPriority())';
    return Number(execFileSync(process.execPath, ['-e', script], { encoding: 'utf8' }));
  };

  it('is raised if permitted, and unchanged if the user has set it', async () => {
    const port = await freePort();
    const args = [process.execPath, ZABRA, 'server', config(`clientPort=${port}`)];
    for (const increment of [0, 3]) {
      // `nice` adds to the niceness of the tests themselves, up to the maximum of 19.
      const given = Math.min(os.getPriority() + increment, 19);
      const wanted = given === 0 ? asked() : given;
      const server = new Program('nice', ['-n', String(increment), ...args]);
      await waitForWord(port, 'srvr', /^Mode: standalone$/m);
      assert.equal(os.getPriority(server.process.pid), wanted);
      server.process.kill('SIGKILL');
      await server.ended;
    }
  });
});

describe('zabra server, on signals that a JVM survives', () => {
  it('prints its status on SIGQUIT, ignores SIGUSR1 and SIGUSR2, and keeps running', async () => {
    const port = await freePort();
    const server = runZabra('server', config(`clientPort=${port}`));
    await waitForWord(port, 'srvr', /^Mode: standalone$/m);
    for (const signal of ['SIGUSR1', 'SIGUSR2'] as const) {
      server.process.kill(signal);
      await server.until(new RegExp(`Ignoring ${signal}`));
    }
    server.process.kill('SIGQUIT');
    await server.until(
      /SIGQUIT: standalone in broadcast, epoch 0, zxid 0x0, connections \d+, .*, memory \d+ MiB\n/,
    );
    assert.match(await waitForWord(port, 'srvr', /Mode/), /^Mode: standalone$/m);
    server.process.kill('SIGTERM');
    assert.equal((await server.ended).code, 143);
  });

  it('exits gracefully on SIGHUP, but keeps running under nohup', async () => {
    const port = await freePort();
    const file = config(`clientPort=${port}`);
    const zabra = path.join(SCRIPTS, 'zabra');
    const kept = new Program('nohup', [zabra, 'server', file]);
    await waitForWord(port, 'srvr', /Mode/);
    kept.process.kill('SIGHUP');
    await kept.until(/SIGHUP: ignored under nohup/);
    assert.match(await waitForWord(port, 'srvr', /Mode/), /^Mode: standalone$/m);
    kept.process.kill('SIGTERM');
    assert.equal((await kept.ended).code, 143);
    const plain = new Program(zabra, ['server', file]);
    await waitForWord(port, 'srvr', /Mode/);
    plain.process.kill('SIGHUP');
    assert.deepEqual(await plain.ended, { code: 129, signal: null });
    assert.match(plain.out, /SIGHUP: stopping gracefully/);
  });
});

describe('zabra server, with other arguments', () => {
  it('starts from a port and a directory, with properties, and logs JSON', async () => {
    const port = await freePort();
    const flags = ['-Dzabra.log=json', '-Dzookeeper.4lw.commands.whitelist=*'];
    const server = runZabra('server', ...flags, String(port), path.join(root, 'data'));
    await waitForWord(port, 'conf', /^maxClientCnxns=0$/m);
    server.process.kill('SIGTERM');
    await server.ended;
    for (const line of server.out.trimEnd().split('\n')) {
      assert.equal(typeof (JSON.parse(line) as { message: unknown }).message, 'string');
    }
  });

  it('uses any free port for clientPort=0 and reports it', async () => {
    const server = runZabra('server', config('clientPort=0', 'clientPortAddress=127.0.0.1'));
    const said = /Listening for client connections on 127\.0\.0\.1:([1-9][0-9]*)/;
    await server.until(said);
    await waitForWord(Number(said.exec(server.out)?.[1]), 'srvr', /^Mode: standalone$/m);
    server.process.kill('SIGTERM');
    await server.ended;
  });

  it('reports digest mismatches in the history', async () => {
    const port = await freePort();
    // A data directory without snapshots, whose logs lack the first transactions.
    fs.cpSync(path.join(GOLDEN, 'derived-no-snapshot'), `${root}/data`, { recursive: true });
    const server = runZabra('server', config(`clientPort=${port}`, 'snapshot.trust.empty=true'));
    await waitForWord(port, 'srvr', /Mode/);
    await server.until(
      /ERROR .*Digests are not matching after transactions: 33 in total, starting at 0x2e/,
    );
    server.process.kill('SIGTERM');
    await server.ended;
  });

  it('removes an initialize file once it has a history', async () => {
    const port = await freePort();
    const marker = path.join(root, 'data', 'initialize');
    fs.mkdirSync(path.dirname(marker));
    fs.writeFileSync(marker, '');
    const server = runZabra('server', config(`clientPort=${port}`));
    await waitForWord(port, 'srvr', /Mode/);
    while (fs.existsSync(marker)) await new Promise((resolve) => setTimeout(resolve, 50));
    server.process.kill('SIGTERM');
    await server.ended;
  });
});

describe('zabra server, refusing to start', () => {
  const rows: readonly (readonly [string, () => string[], number, RegExp])[] = [
    ['a bad number', () => [config('clientPort=many')], 2, /^Invalid config, .*"clientPort=many"/],
    ['no such file', () => [path.join(root, 'absent.cfg')], 2, /^Invalid config, .*ENOENT/],
    ['no arguments', () => [], 2, /^Invalid config, .*Usage: zabra server/],
    [
      'a missing myid',
      () => [
        config('clientPort=1', 'initLimit=5', 'syncLimit=2', 'server.1=a:1:2', 'server.2=b:1:2'),
      ],
      2,
      /^Invalid config, .*myid" is missing/,
    ],
    [
      'a data directory that is a file',
      () => {
        fs.writeFileSync(path.join(root, 'data'), '');
        return [config('clientPort=1')];
      },
      3,
      /^Unable to access datadir, exiting abnormally: /,
    ],
  ];
  for (const [name, args, code, says] of rows) {
    it(`exits with a one-line error and code ${code} for ${name}`, async () => {
      const server = runZabra('server', ...args());
      assert.equal((await server.ended).code, code);
      assert.match(server.err, says);
      assert.equal(server.err.split('\n').length, 2);
    });
  }

  it('exits with code 3 if another process uses the data, and leaves it running', async () => {
    const port = await freePort();
    const first = runZabra('server', config(`clientPort=${port}`));
    await waitForWord(port, 'srvr', /Mode/);
    const second = runZabra('server', config('clientPort=0'));
    assert.equal((await second.ended).code, 3);
    const holder = `process ${first.process.pid} uses ".*version-2"`;
    assert.match(second.err, new RegExp(`^Unable to access datadir, .*: ${holder}\n$`));
    assert.match(await waitForWord(port, 'srvr', /Mode/), /^Mode: standalone$/m);
    first.process.kill('SIGTERM');
    await first.ended;
    assert.deepEqual(
      fs.readdirSync(path.join(root, 'data/version-2')).filter((name) => name === 'zabra.lock'),
      [],
    );
  });

  it('exits with code 3 when a remote process has taken over its directory', async () => {
    const port = await freePort();
    const server = runZabra('server', config(`clientPort=${port}`));
    await waitForWord(port, 'srvr', /Mode/);
    const holder = path.join(root, 'data/version-2/zabra.holder');
    const other = path.join(holder, '1~0~token~place~9~9~4711~zk-1');
    // Retry, because each heartbeat renames the holder's marker file.
    while (!fs.existsSync(other)) {
      for (const name of fs.readdirSync(holder)) {
        fs.rmSync(path.join(holder, name), { recursive: true, force: true });
        fs.writeFileSync(other, '');
      }
    }
    assert.equal((await server.ended).code, 3);
    const says = /^Unable to access datadir, .*: process 4711 on zk-1 has taken ".*" over\n$/;
    assert.match(server.err, says);
    assert.deepEqual(fs.readdirSync(holder), [path.basename(other)]);
  });

  for (const [name, key, code, says] of [
    ['client', 'clientPort', 1, /EADDRINUSE/],
    ['health', 'zabra.healthPort', 4, /^Unable to start the health server, .*EADDRINUSE/],
  ] as const) {
    it(`exits with code ${code} when the ${name} port is in use`, async () => {
      const holder = net.createServer().listen(0);
      await new Promise((resolve) => holder.once('listening', resolve));
      const { port } = holder.address() as net.AddressInfo;
      const lines = [`clientPort=${await freePort()}`, `${key}=${port}`];
      const server = runZabra('server', config(...lines));
      assert.equal((await server.ended).code, code);
      assert.match(server.err, says);
      assert.equal(server.err.split('\n').length, 2);
      holder.close();
    });
  }
});
