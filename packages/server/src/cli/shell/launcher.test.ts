/** Tests that `bin/zkCli.sh` finds the shell from any location. */

import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { copyFileSync, mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { fileURLToPath } from 'node:url';

test('zkCli.sh finds the compiled shell through a symbolic link, and applies java.env', () => {
  const launcher = fileURLToPath(new URL('../../../../../bin/zkCli.sh', import.meta.url));
  const root = mkdtempSync(join(tmpdir(), 'zabra-launcher-'));
  try {
    mkdirSync(join(root, 'opt/bin'), { recursive: true });
    mkdirSync(join(root, 'opt/packages/server/dist/bin'), { recursive: true });
    mkdirSync(join(root, 'usr'));
    copyFileSync(launcher, join(root, 'opt/bin/zkCli.sh'));
    copyFileSync(join(launcher, '../zkEnv.sh'), join(root, 'opt/bin/zkEnv.sh'));
    symlinkSync('../opt/bin/zkCli.sh', join(root, 'usr/zkCli.sh'));
    const env = { PATH: process.env['PATH'] };
    const run = (...args: readonly string[]) =>
      spawnSync('bash', [join(root, 'usr/zkCli.sh'), ...args, 'ls', '/'], {
        encoding: 'utf8',
        env,
      });
    const missing = run();
    assert.equal(missing.status, 1);
    assert.match(missing.stderr, /run "npm ci && npm run build" first/);
    const main = join(root, 'opt/packages/server/dist/bin/zk-cli.js');
    writeFileSync(main, 'console.log(process.argv.slice(2).join(" "))');
    assert.equal(run().stdout, 'ls /\n');

    const shown = 'env.CLIENT_JVMFLAGS, env.JVMFLAGS, argv.slice(2).join(" ")';
    writeFileSync(main, `const { env, argv } = process; console.log([${shown}].join("|"))`);
    mkdirSync(join(root, 'opt/conf'));
    writeFileSync(join(root, 'opt/conf/zookeeper-env.sh'), 'JVMFLAGS=-Db=2\nfalse\n');
    writeFileSync(join(root, 'opt/conf/java.env'), 'CLIENT_JVMFLAGS="-Da=1$UNSET"\r\n');
    assert.equal(run().stdout, '-Da=1|-Db=2|ls /\n');
    writeFileSync(join(root, 'usr/java.env'), 'CLIENT_JVMFLAGS=-Dc=3\n');
    assert.equal(run('--config', join(root, 'usr')).stdout, '-Dc=3||ls /\n');
  } finally {
    rmSync(root, { recursive: true });
  }
});
