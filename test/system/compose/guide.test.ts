/** Runs the Compose guide with podman-compose, substituting the image and the host's ports. */

import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import fs from 'node:fs';
import os from 'node:os';
import path from 'node:path';
import { test } from 'node:test';
import { promisify } from 'node:util';
import { freePorts } from '#server/host/free-ports.test-kit.js';
import { ROOT } from '../../integration/process/server-process.ts';
import { ManualPage } from '../manual/manual-page.ts';

const IMAGE = process.env['ZABRA_TEST_IMAGE'];
const COMMANDS_MS_MAX = 180_000;
const page = new ManualPage('docs/guides/compose.md');
const certificates = new ManualPage('docs/guides/tls.md').block('openssl req');

for (const [name, file, commands, preparation] of [
  ['without TLS', '3888;2181', 'zabra status zk1:2181', ':'],
  ['with TLS', 'secureClientPort', 'zabra status zk1:2281', certificates],
] as const) {
  test(`the guide starts three members ${name}`, async (t) => {
    assert.ok(IMAGE !== undefined, 'Run this suite with "npm run night -- compose"');
    const cwd = fs.mkdtempSync(path.join(os.tmpdir(), 'zabra-guide-'));
    const compose = `podman-compose -p zk${path.basename(cwd).slice(-6).toLowerCase()}`;
    const run = (script: string) =>
      promisify(execFile)('bash', ['-ec', script], { cwd, timeout: COMMANDS_MS_MAX });
    t.after(async () => {
      await run(`${compose} down --volumes`);
      fs.rmSync(cwd, { recursive: true });
    });
    const ports = await freePorts(3);
    const servers = ports.map((port) => `127.0.0.1:${port}`).join(',');
    const text = page
      .block(file, { 'localhost/zabra': IMAGE })
      .replaceAll(/(?<="127\.0\.0\.1:)\d+/g, () => `${ports.pop()}`);
    fs.writeFileSync(path.join(cwd, 'compose.yaml'), text);
    await run(preparation);
    // There is no terminal for "exec" to attach to.
    const programs = { 'docker compose exec': `${compose} exec -T`, 'docker compose': compose };
    const { stdout, stderr } = await run(page.block(commands, programs));
    assert.match(stdout + stderr, /^Created \/hello$/m);
    // The host cannot resolve the members' names.
    if (name === 'without TLS') await run(`${path.join(ROOT, 'bin/zabra')} status ${servers}`);
  });
}

test('only the build of the image is left, which from-source.sh runs', () => {
  assert.deepEqual(page.notTaken, [
    'docker build -f deploy/image/Containerfile --target official -t localhost/zabra:official .',
  ]);
});
