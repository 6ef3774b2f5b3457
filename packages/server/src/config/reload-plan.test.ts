/** Checks what a reload applies and what it defers, for pairs of configurations. */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import os from 'node:os';
import path from 'node:path';
import { after, it } from 'node:test';
import { planReload, RELOADABLE } from './reload-plan.ts';
import { loadSettings } from './zoo-cfg.ts';

const DIGEST = 'DigestAuthenticationProvider.superDigest';
const ALGORITHM = 'DigestAuthenticationProvider.digestAlg';
const MODULE = 'org.apache.zookeeper.server.auth.DigestLoginModule';
const home = fs.mkdtempSync(path.join(os.tmpdir(), 'zabra-reload-'));
after(() => fs.rmSync(home, { recursive: true }));

type Files = readonly [lines: string, users?: string];

function settingsOf([lines, users]: Files) {
  const jaas = path.join(home, 'jaas.conf');
  fs.writeFileSync(jaas, users === undefined ? '' : `Server { ${MODULE} required ${users}; };`);
  const args = [`-Djava.security.auth.login.config=${jaas}`, path.join(home, 'zoo.cfg')];
  return loadSettings(args, {}, '', 'serve', `dataDir=${home}\nclientPort=2181\n${lines}`);
}

const CASES: readonly [name: string, Files, Files, changes: string[], deferred: string[]][] = [
  ['a default that is written out', [''], ['tickTime=3000\nunknown=1'], [], []],
  ['a key that needs a restart', [''], ['tickTime=1000'], [], ['tickTime']],
  [
    'a password that needs a restart',
    [''],
    ['ssl.keyStore.password=x'],
    [],
    ['ssl.keyStore.password'],
  ],
  [
    'a second super user',
    ['superUser=a'],
    ['superUser=a\nsuperUser.2=b'],
    ['superUser: "a" -> "a,b"'],
    [],
  ],
  ['a digest', [''], [`${DIGEST}=super:x`], [`${DIGEST}: changed`], []],
  [
    'a digest with its algorithm',
    [''],
    [`${DIGEST}=super:x\n${ALGORITHM}=SHA-256`],
    [],
    [ALGORITHM, DIGEST],
  ],
  ['a password', ['', 'user_a="1"'], ['', 'user_a="2"'], ['SASL user "a": new password'], []],
  ['a JAAS file that is empty', ['', 'user_a="1"'], [''], [], ['the JAAS sections']],
];

for (const [name, before, files, changes, deferred] of CASES) {
  it(`plans the reload of ${name}`, () => {
    const [running, read] = [settingsOf(before), settingsOf(files)];
    const { settings, ...plan } = planReload(running, read);
    assert.deepEqual(plan, { changes, deferred });
    const again = planReload(settings, read);
    assert.deepEqual([again.changes, again.deferred], [[], deferred]);
  });
}

for (const name of ['logback.xml', 'included.xml'])
  it(`refuses a ${name} that has become unreadable, but not one that was`, () => {
    const [main, file] = [path.join(home, 'logback.xml'), path.join(home, name)];
    fs.writeFileSync(main, `<configuration><include file="${file}"/></configuration>`);
    const read = (text: string | null) => {
      if (text === null) fs.rmSync(file);
      else fs.writeFileSync(file, text);
      const args = [`-Dlogback.configurationFile=${main}`, path.join(home, 'zoo.cfg')];
      return loadSettings(args, {}, '', 'reload', `dataDir=${home}\nclientPort=2181`);
    };
    const running = read('<configuration><root level="WARN"/></configuration>');
    for (const text of ['<configuration><root level="WARN"/>', '', null]) {
      const broken = read(text);
      assert.throws(() => planReload(running, broken), /Cannot read the logging configuration/);
      assert.deepEqual(planReload(broken, broken).changes, []);
    }
  });

it('the manual names every key that a reload applies', () => {
  const page = new URL('../../../../docs/reference/reload.md', import.meta.url);
  const text = fs.readFileSync(page, 'utf8');
  for (const key of Object.keys(RELOADABLE)) assert.ok(text.includes(`\`${key}\``), key);
});
