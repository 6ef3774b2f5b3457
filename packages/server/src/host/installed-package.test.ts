/** Tests the version and the suggested commands of a package that is installed in a project. */

import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import fs from 'node:fs';
import path from 'node:path';
import { after, before, it } from 'node:test';
import { makeDirectory, SCRIPTS } from './program.test-kit.ts';

const ROOT = path.dirname(SCRIPTS);
const SERVER = path.join(ROOT, 'packages/server');
const project = fs.realpathSync(makeDirectory());
const installed = path.join(project, 'node_modules/zabra');

before(() => {
  const { files } = JSON.parse(fs.readFileSync(`${SERVER}/package.json`, 'utf8'));
  assert.ok(files.includes('stamp.json'));
  const filter = (file: string) => !/\.(?:ts|map|tsbuildinfo|test\.js)$/.test(file);
  for (const part of ['package.json', 'dist']) {
    fs.cpSync(path.join(SERVER, part), path.join(installed, part), { recursive: true, filter });
  }
  fs.symlinkSync(`${ROOT}/node_modules/@zabra`, `${project}/node_modules/@zabra`);
  // The project's own repository and scripts must not be mistaken for Zabra's.
  for (const folder of ['.git', 'bin', 'global', 'node_modules/.bin']) {
    fs.mkdirSync(path.join(project, folder));
  }
  fs.writeFileSync(`${project}/.git/HEAD`, 'a'.repeat(40));
  fs.writeFileSync(`${project}/bin/zkCli.sh`, '');
  for (const folder of ['global', 'node_modules/.bin']) {
    fs.symlinkSync(`${installed}/dist/bin/zabra.js`, path.join(project, folder, 'zabra'));
  }
});
after(() => fs.rmSync(project, { recursive: true }));

function evaluate(file: string, call: string, PATH = '', cwd = project): string {
  const code = `process.stdout.write((await import(${JSON.stringify(file)})).${call})`;
  const options = { cwd, env: { PATH }, encoding: 'utf8' } as const;
  return execFileSync(process.execPath, ['--input-type=module', '-e', code], options);
}

it('the version has the commit that the package was packed from', () => {
  const revisionOf = (folder: string) => {
    return /-([0-9a-f]{40}),/.exec(
      evaluate(`${folder}/dist/host/version.js`, 'versionText()'),
    )?.[1];
  };
  assert.equal(revisionOf(installed), '0'.repeat(40));
  execFileSync(process.execPath, [`${ROOT}/scripts/stamp-package.mjs`, installed]);
  const head = execFileSync('git', ['rev-parse', 'HEAD'], { cwd: ROOT, encoding: 'utf8' });
  assert.equal(revisionOf(installed), head.trim());
});

it('messages suggest a command that exists', () => {
  const suggested = (folder: string, PATH: string, cwd = project) => {
    const call = "ownCommand('zkCli.sh', 'shell')";
    return evaluate(`${folder}/dist/host/own-command.js`, call, PATH, cwd);
  };
  assert.equal(suggested(SERVER, '', ROOT), 'bin/zkCli.sh');
  assert.equal(suggested(installed, `${project}/global`), 'zabra shell');
  assert.equal(
    suggested(installed, `${project}/node_modules/.bin`),
    'node_modules/zabra/dist/bin/zabra.js shell',
  );
});
