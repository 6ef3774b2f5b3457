/**
 * Tests that `bin/zkServer.sh` has the commands, messages and exit codes of Apache's script
 * (operations.md 5.2).
 */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import path from 'node:path';
import { afterEach, beforeEach, describe, it } from 'node:test';
import { freePort } from '../host/free-ports.test-kit.ts';
import { makeDirectory, Program, SCRIPTS, waitForWord } from '../host/program.test-kit.ts';

const SCRIPT = path.join(SCRIPTS, 'zkServer.sh');

let root = '';
let port = 0;
beforeEach(async () => {
  root = makeDirectory();
  port = await freePort();
  fs.writeFileSync(path.join(root, 'zoo.cfg'), `dataDir=${root}/data\nclientPort=${port}\n`);
});
afterEach(() => fs.rmSync(root, { recursive: true }));

interface Ran {
  readonly code: number | null;
  readonly out: string;
  readonly err: string;
}

async function run(...args: readonly string[]): Promise<Ran> {
  const env = { ...process.env, ZOO_LOG_DIR: path.join(root, 'logs') };
  const script = new Program(SCRIPT, args, { cwd: root, env });
  const { code } = await script.ended;
  return { code, out: script.out, err: script.err };
}

/** Writes a `java.env`, which operators of Apache's server keep next to zoo.cfg. */
function writeFlags(directory: string, flags: string): void {
  fs.mkdirSync(directory, { recursive: true });
  fs.writeFileSync(path.join(directory, 'java.env'), `SERVER_JVMFLAGS="${flags}"\n`);
}

describe('zkServer.sh', () => {
  it('starts, reports its status, refuses a second start, restarts and stops', async () => {
    const config = path.join(root, 'zoo.cfg');
    const pidFile = path.join(root, 'data', 'zookeeper_server.pid');
    const found = `Client port found: ${port}. Client address: localhost. Client SSL: false.\n`;
    const head = `Using config: ${config}\n`;
    try {
      assert.deepEqual(await run('status', config), {
        code: 1,
        out: `${found}Error contacting service. It is probably not running.\n`,
        err: head,
      });
      const started = await run('start', config);
      assert.deepEqual(started, { code: 0, out: 'Starting zookeeper ... STARTED\n', err: head });
      const pid = fs.readFileSync(pidFile, 'utf8');
      assert.match(pid, /^[0-9]+$/);
      await waitForWord(port, 'srvr', /Mode/);
      const status = await run('status', config);
      assert.deepEqual(status, { code: 0, out: `${found}Mode: standalone\n`, err: head });
      const again = await run('start', config);
      assert.equal(again.out, `Starting zookeeper ... already running as process ${pid}.\n`);
      assert.equal(again.code, 1);
      // `restart` must pass `--config` on to both `stop` and `start`.
      const flags = path.join(root, 'flags');
      writeFlags(flags, '-Dzookeeper.4lw.commands.whitelist=ruok');
      const restarted = await run('--config', flags, 'restart', config);
      assert.equal(
        restarted.out,
        'Stopping zookeeper ... STOPPED\nStarting zookeeper ... STARTED\n',
      );
      assert.notEqual(fs.readFileSync(pidFile, 'utf8'), pid);
      await waitForWord(port, 'ruok', /^imok$/);
    } finally {
      const stopped = await run('stop', config);
      assert.equal(stopped.out, 'Stopping zookeeper ... STOPPED\n');
      assert.equal(stopped.code, 0);
    }
    await waitForWord(port, 'ruok', /ECONNREFUSED/);
    assert.equal(
      (await run('stop', config)).out,
      `Stopping zookeeper ... no zookeeper to stop (could not find file ${pidFile})\n`,
    );
    assert.match(
      fs.readFileSync(
        path.join(root, 'logs', fs.readdirSync(path.join(root, 'logs'))[0] ?? ''),
        'utf8',
      ),
      /Reading configuration/,
    );
  });
});

describe('zkServer.sh, with the process id of another program', () => {
  it('does not signal that program, and starts', async () => {
    const config = path.join(root, 'zoo.cfg');
    const pidFile = path.join(root, 'data', 'zookeeper_server.pid');
    const other = new Program(process.execPath, ['-e', 'setInterval(() => {}, 1e6)', 'zabra']);
    fs.mkdirSync(path.join(root, 'data'));
    fs.writeFileSync(pidFile, String(other.process.pid));
    const stopped = await run('stop', config);
    assert.deepEqual([stopped.code, stopped.out], [0, 'Stopping zookeeper ... STOPPED\n']);
    assert.equal(fs.existsSync(pidFile), false);
    fs.writeFileSync(pidFile, String(other.process.pid));
    assert.equal((await run('start', config)).out, 'Starting zookeeper ... STARTED\n');
    assert.notEqual(fs.readFileSync(pidFile, 'utf8'), String(other.process.pid));
    await run('stop', config);
    assert.equal(other.process.exitCode, null);
    other.process.kill();
    assert.equal((await other.ended).signal, 'SIGTERM');
  });
});

describe('zkServer.sh, without a server', () => {
  it('prints its usage with exit code 0, as Apache does', async () => {
    for (const args of [[], ['upgrade']]) {
      const { code, out, err } = await run(...args);
      assert.equal(code, 0);
      assert.equal(out, '');
      const commands = '{start|start-foreground|stop|version|restart|status|print-cmd}';
      assert.ok(err.endsWith(`Usage: ${SCRIPT} [--config <conf-dir>] ${commands}\n`));
    }
  });

  it('finds a configuration by name in the configuration directory', async () => {
    fs.writeFileSync(path.join(root, 'other.cfg'), '');
    const { err } = await run('--config', root, 'print-cmd', 'other.cfg');
    assert.match(err, new RegExp(`Using config: ${path.join(root, 'other.cfg')}\n`));
  });

  it('prints its version in the form that tools read', async () => {
    assert.match(
      (await run('version')).out,
      /^Apache ZooKeeper, version 3\.9\.5-zabra\.\S+ [0-9-]{10} /,
    );
  });
});

describe('zkServer.sh, with other configurations', () => {
  it('uses the flags next to a configuration that is given by path', async () => {
    writeFlags(root, '-Dzookeeper.4lw.commands.whitelist=ruok');
    const env = { ...process.env, ZOO_LOG_DIR: path.join(root, 'logs') };
    // A file name in the working directory also counts as a path.
    for (const config of [path.join(root, 'zoo.cfg'), 'zoo.cfg']) {
      const args = ['start-foreground', config];
      const server = new Program(SCRIPT, args, { cwd: root, env });
      await server.until(/Listening for client/);
      await waitForWord(port, 'ruok', /^imok$/);
      server.process.kill('SIGTERM');
      await server.ended;
    }
  });

  it("keeps the installation's flags when only a logging file is beside the path", async () => {
    const home = path.join(root, 'home');
    fs.cpSync(path.dirname(SCRIPT), path.join(home, 'bin'), { recursive: true });
    fs.symlinkSync(path.join(SCRIPT, '../../packages'), path.join(home, 'packages'));
    writeFlags(path.join(home, 'conf'), '-Dzookeeper.4lw.commands.whitelist=ruok');
    fs.writeFileSync(path.join(root, 'log4j.properties'), 'log4j.unheardOf=1\n');
    const script = (command: string) => {
      const args = [command, path.join(root, 'zoo.cfg')];
      return new Program(path.join(home, 'bin/zkServer.sh'), args, { cwd: root }).ended;
    };
    try {
      // `restart` invokes the script again, for `stop` and `start`.
      await script('restart');
      await waitForWord(port, 'ruok', /^imok$/);
    } finally {
      await script('stop');
    }
    const [output = ''] = fs.readdirSync(path.join(home, 'logs'));
    assert.match(fs.readFileSync(path.join(home, 'logs', output), 'utf8'), /unheardOf/i);
  });

  it('prefers the flags of an explicit directory to those next to the path', async () => {
    const said = path.join(root, 'said');
    fs.mkdirSync(said);
    fs.writeFileSync(path.join(root, 'java.env'), 'ZOO_LOG_FILE=beside.log\n');
    fs.writeFileSync(path.join(said, 'java.env'), 'ZOO_LOG_FILE=said.log\n');
    const config = path.join(root, 'zoo.cfg');
    assert.match((await run('print-cmd', config)).out, /\/beside\.out"/);
    assert.match((await run('--config', said, 'print-cmd', config)).out, /\/said\.out"/);
    const env = { ...process.env, ZOOCFGDIR: said };
    const script = new Program(SCRIPT, ['print-cmd', config], { cwd: root, env });
    await script.ended;
    assert.match(script.out, /\/said\.out"/);
  });

  it('reports a failed start with the reason', async () => {
    fs.writeFileSync(path.join(root, 'bad.cfg'), `dataDir=${root}/data\nclientPort=x\n`);
    const { code, out, err } = await run('start', path.join(root, 'bad.cfg'));
    assert.equal(code, 1);
    assert.equal(out, 'Starting zookeeper ... FAILED TO START\n');
    assert.match(err, /"clientPort=x": expected a decimal number/);
  });

  it('returns the exit code of a foreground server', async () => {
    const { code } = await run('start-foreground', path.join(root, 'absent.cfg'));
    assert.equal(code, 2);
  });

  it('finds the client port in its server line, in zoo.cfg or the dynamic file', async () => {
    fs.mkdirSync(path.join(root, 'data'));
    fs.writeFileSync(path.join(root, 'data', 'myid'), '2\n');
    const lines = 'server.1=a:1:2;3\nserver.2=a:1:2;127.0.0.1:4444\n';
    const file = path.join(root, 'line.cfg');
    fs.writeFileSync(file, `dataDir=${root}/data\n${lines}`);
    const found = /^Client port found: 4444\. Client address: 127\.0\.0\.1\. Client SSL: false\.$/m;
    assert.match((await run('status', file)).out, found);
    fs.writeFileSync(path.join(root, 'dyn'), lines);
    fs.writeFileSync(file, `dataDir=${root}/data\ndynamicConfigFile=${root}/dyn\n`);
    assert.match((await run('status', file)).out, found);
    fs.writeFileSync(file, `dataDir=${root}/data\n`);
    const none = await run('status', file);
    assert.equal(none.code, 1);
    assert.match(none.out, /^Unable to find either secure or unsecure client port in any configs/m);
  });

  it('does not start if the data directory is missing and may not be created', async () => {
    const env = { ...process.env, ZOO_DATADIR_AUTOCREATE_DISABLE: '1' };
    const script = new Program(SCRIPT, ['start', path.join(root, 'zoo.cfg')], { cwd: root, env });
    assert.equal((await script.ended).code, 1);
    assert.match(script.err, /data directory is missing/);
  });
});
