/**
 * Every command of README.md and docs is run by a test: blocks of `sh` and `console` are commands,
 * all others are files, code or examples of output. Programs and options that stand in a sentence
 * are there.
 */

import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { readdirSync, readFileSync } from 'node:fs';
import { test } from 'node:test';
import { promisify } from 'node:util';
import { ManualPage } from '../manual/manual-page.ts';
import { ROOT } from './generated-table.ts';

const run = promisify(execFile);
const read = (file: string): string => readFileSync(`${ROOT}${file}`, 'utf8');

const PAGES = [
  'README.md',
  ...readdirSync(`${ROOT}docs`)
    .filter((name) => name.endsWith('.md') && !name.endsWith('-run.md'))
    .map((name) => `docs/${name}`),
];
/** Each takes all commands of its pages from them. */
const RUN_AS_THEY_STAND: readonly (readonly [test: string, ...pages: string[]])[] = [
  ['test/manual/manual.test.ts', 'README.md', 'docs/operating.md', 'docs/security.md'],
  ['test/interop/migration.test.ts', 'docs/migration.md'],
  ['test/process/tools-page.test.ts', 'docs/tools.md', 'docs/backups.md'],
  ['test/kubernetes/tier2/page.ts', 'docs/kubernetes-tutorial.md'],
];
/** Tests that give the same commands with names and files of their own. */
const RUN_ALIKE: Readonly<Record<string, readonly string[]>> = {
  'docs/image.md': ['test/image/lab.sh', 'test/image/release.sh'],
  'docs/kubernetes-migration.md': [
    'test/kubernetes/tier2/bitnami-part.ts',
    'test/kubernetes/tier2/release.ts',
  ],
  'docs/kerberos.md': ['test/interop/client-kerberos.test.ts'],
  'docs/kubernetes.md': [
    'test/kubernetes/tier2/production-part.ts',
    'test/kubernetes/tier2/release.ts',
    'test/kubernetes/tier2/scaling-part.ts',
    'test/interop/manifests.test.ts',
    'test/image/from-source.sh',
  ],
};

test('the commands of each page are run by a test', () => {
  for (const [file, ...pages] of RUN_AS_THEY_STAND) {
    for (const page of pages) assert.ok(read(file).includes(`'${page}'`), `${file}: ${page}`);
  }
  const taken = RUN_AS_THEY_STAND.flatMap(([, ...pages]) => pages);
  for (const page of PAGES.filter((name) => !taken.includes(name) && !name.endsWith('.ja.md'))) {
    const tests = (RUN_ALIKE[page] ?? []).map(read).join('\n');
    for (const command of new ManualPage(page).lines) {
      // Files and values may be others there.
      const words = command
        .split(' ')
        .filter((word) => !/^[^-].*[=.]/.test(word) || /\//.test(word));
      const missing = words.filter((word) => !tests.includes(word.replace(/=.*/, '')));
      assert.deepEqual(missing, [], `No test runs this command of ${page}: ${command}`);
    }
  }
});

test('the Japanese tutorial has the commands of the English one', () => {
  const [english, japanese] = ['', '.ja'].map((language) => {
    return new ManualPage(`docs/kubernetes-tutorial${language}.md`).lines;
  });
  assert.ok(english !== undefined && english.length > 10);
  assert.deepEqual(japanese, english);
});

test('what pages say of zabra in a sentence, the program has', async () => {
  const uses = new Map<string, Set<string>>();
  for (const page of PAGES) {
    for (const [, words = ''] of read(page).matchAll(/`(?:bin\/)?zabra ([a-z][^`\n]*)`/g)) {
      const [verb = '', second = ''] = words.split(' ');
      const command = /^(?:k8s|snapshot)$/.test(verb) ? `${verb} ${second}`.trim() : verb;
      const options = uses.get(command) ?? new Set();
      for (const [option] of words.matchAll(/(?<= )--[a-z-]+/g)) options.add(option);
      uses.set(command, options);
    }
  }
  assert.ok(uses.size > 8);
  const program = `${ROOT}packages/server/dist/bin/zabra.js`;
  await Promise.all(
    [...uses].map(async ([command, options]) => {
      const args = [program, ...command.split(' '), '--help'];
      // Those that take Apache's arguments show how, and fail.
      const ran = await run(process.execPath, args).catch((reason: unknown) => reason);
      const { stdout, stderr } = ran as Awaited<ReturnType<typeof run>>;
      const said = `${stdout}${stderr}`;
      assert.match(said, /^(?:Usage|ZooKeeper -server)/, `A page has "zabra ${command}"`);
      for (const option of options) assert.ok(said.includes(option), `${command} ${option}`);
    }),
  );
});

test('the headline figures are those of docs/performance.md, and the version is ours', () => {
  const readme = read('README.md');
  const figures = readme.slice(readme.indexOf('## Figures'), readme.indexOf('## Limits'));
  const rows = figures.split('\n').filter((line) => /^\| (?:reads|writes|pause)/.test(line));
  const all = read('docs/performance.md')
    .replaceAll(',', '')
    .matchAll(/\d+(?:\.\d+)?/g);
  const measured = new Set([...all].map(([figure]) => Math.round(Number(figure))));
  const numbers = rows.flatMap((row) => [...row.matchAll(/\d[\d,]*(?= (?:\/s|ms))/g)]);
  assert.equal(numbers.length, 10);
  for (const [number] of numbers) {
    assert.ok(measured.has(Number(number.replaceAll(',', ''))), `${number} is measured nowhere`);
  }
  const { version, engines } = JSON.parse(read('packages/server/package.json')) as {
    readonly version: string;
    readonly engines: { readonly node: string };
  };
  assert.ok(readme.includes(`This is version ${version}.`));
  assert.ok(readme.includes(`You need Node ${engines.node.replace('>=', '')}`));
});
