/** Checks that the exports, commands and flags of earlier releases still exist. */

import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { promisify } from 'node:util';
import { createProgram } from '#server/cli/program.js';
import { programIn, RELEASES, type Release } from '../process/releases.ts';
import { ROOT, rootOf } from '../process/server-process.ts';
import { moduleOf, type Version } from './standalone.ts';

type Exports = Readonly<Record<string, string | { readonly default: string }>>;

/** Commands that do not parse their arguments with commander and do not handle `--help`. */
const WITHOUT_HELP = new Set([
  'help',
  'server',
  'shell',
  'pod-files',
  'image-files',
  'cleanup',
  'tool',
]);

for (const release of RELEASES) {
  test(`every export of ${release} still exists, with its methods and fields`, async () => {
    const [then, now] = [await exportsOf(release), new Set(await exportsOf('zabra'))];
    assert.ok(then.length > 500, `only ${then.length} names were found`);
    assert.deepEqual(
      then.filter((name) => !now.has(name)),
      [],
    );
  });

  test(`every command and flag of ${release} still exists`, async () => {
    assert.deepEqual(await missingWords(release, []), []);
  });

  test(`every script in bin/ of ${release} still exists`, () => {
    const scripts = readdirSync(join(rootOf(release), 'bin'));
    assert.deepEqual(
      scripts.filter((name) => !existsSync(join(ROOT, 'bin', name))),
      [],
    );
  });
}

/** Lists the exports in the form `client ./session: SessionMachine.submit`. */
async function exportsOf(version: Version): Promise<string[]> {
  const names: string[] = [];
  for (const folder of ['protocol', 'client', 'server']) {
    const manifest = readFileSync(
      join(rootOf(version), 'packages', folder, 'package.json'),
      'utf8',
    );
    const { exports = {} } = JSON.parse(manifest) as { exports?: Exports };
    for (const [entry, target] of Object.entries(exports)) {
      const file = typeof target === 'string' ? target : target.default;
      if (!file.endsWith('.js') || entry.includes('*')) continue;
      const module = await moduleOf<Record<string, unknown>>(version, join(folder, file));
      for (const [name, value] of Object.entries(module)) {
        const members = membersOf(value).map((member) => `${name}.${member}`);
        names.push(...[name, ...members].map((one) => `${folder} ${entry}: ${one}`));
      }
    }
  }
  return names;
}

/** The fields of a table of constants, or the methods of a class with those that it inherits. */
function membersOf(value: unknown): string[] {
  if (typeof value !== 'function') return value?.constructor === Object ? Object.keys(value) : [];
  const names: string[] = [];
  for (
    let at: unknown = value.prototype;
    at && at !== Object.prototype;
    at = Object.getPrototypeOf(at)
  ) {
    names.push(...Object.getOwnPropertyNames(at));
  }
  return names.filter((name) => name !== 'constructor');
}

/** The flags and subcommands in the release's help texts that the current help texts lack. */
async function missingWords(release: Release, command: readonly string[]): Promise<string[]> {
  const [then, now] = await Promise.all([wordsOf(release, command), wordsOf('zabra', command)]);
  assert.ok(then.includes('--help'), `no help for "${command.join(' ')}"`);
  const missing = then
    .filter((word) => !now.includes(word))
    .map((word) => [...command, word].join(' '));
  for (const word of then) {
    if (word.startsWith('-') || WITHOUT_HELP.has(word) || !now.includes(word)) continue;
    missing.push(...(await missingWords(release, [...command, word])));
  }
  return missing;
}

async function wordsOf(version: Version, command: readonly string[]): Promise<string[]> {
  const args = [programIn(rootOf(version)), ...command, '--help'];
  const { stdout } = await promisify(execFile)(process.execPath, args);
  const [, options = ''] = /^Options:\n((?: .*\n)+)/m.exec(stdout) ?? [];
  // The main help is grouped, and hides the internal commands.
  const isMain = version === 'zabra' && command.length === 0;
  const all = isMain ? ['help', ...createProgram().commands.map((one) => one.name())] : [];
  const [, commands = ''] = /^Commands:\n((?: .*\n)+)/m.exec(stdout) ?? [];
  const flags = (options.match(/^ {2}-[\w-]+(?:, --[\w-]+)?/gm) ?? []).flatMap((line) =>
    line.trim().split(', '),
  );
  return [...flags, ...all, ...(commands.match(/(?<=^ {2})[a-z][\w-]*/gm) ?? [])];
}
