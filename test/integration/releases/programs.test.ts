/** Checks that the exports, commands and flags of earlier releases still exist. */

import assert from 'node:assert/strict';
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import type { Command } from 'commander';
import type * as program from '#server/cli/program.js';
import { RELEASES, type Release } from '../process/releases.ts';
import { ROOT, rootOf } from '../process/server-process.ts';
import { run } from './command.ts';
import { IS_SAMPLED } from '../process/sampled.ts';
import { moduleOf, type Version } from './standalone.ts';

type Exports = Readonly<Record<string, string | { readonly default: string }>>;

/** These cannot list their commands for a program, so their help texts are read. */
const ONLY_HELP: readonly Version[] = ['zabra-0.1.0', 'zabra-0.2.0'];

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

  test(`every script in bin/ of ${release} still exists`, () => {
    const scripts = readdirSync(join(rootOf(release), 'bin'));
    assert.deepEqual(
      scripts.filter((name) => !existsSync(join(ROOT, 'bin', name))),
      [],
    );
  });
}

// Reading help texts takes a process for each command, so CI checks only the later releases,
// which had all the commands and flags of the earlier ones.
for (const release of RELEASES) {
  if (ONLY_HELP.includes(release) && IS_SAMPLED) continue;
  test(`every command and flag of ${release} still exists`, async () => {
    assert.deepEqual(await missingWords(release, []), []);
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

/** The flags and subcommands of the release that the current program lacks. */
async function missingWords(release: Release, command: readonly string[]): Promise<string[]> {
  const [then, now] = await Promise.all([wordsOf(release, command), wordsOf('zabra', command)]);
  assert.ok(then.includes('--help'), `no help for "${command.join(' ')}"`);
  assert.ok(command.length > 0 || then.includes('server'), 'no commands were found');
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
  if (ONLY_HELP.includes(version)) return wordsIn(await run(version, ...command, '--help'));
  const cli = await moduleOf<typeof program>(version, 'server/dist/cli/program.js');
  const found = (await cli.allCommands()).get(['zabra', ...command].join(' '));
  const { commands, options } = found ?? hiddenIn(cli.createProgram(), command);
  const flags = options.flatMap(({ short, long }) => [short ?? [], long ?? []].flat());
  return ['-h', '--help', 'help', ...flags, ...commands.map((one) => one.name())];
}

function hiddenIn({ commands }: Command, [name]: readonly string[]): Command {
  return commands.find((one) => one.name() === name) ?? assert.fail(`no command "${name}"`);
}

function wordsIn(help: string): string[] {
  const [, options = ''] = /^Options:\n((?: .*\n)+)/m.exec(help) ?? [];
  const [, commands = ''] = /^Commands:\n((?: .*\n)+)/m.exec(help) ?? [];
  const flags = (options.match(/^ {2}-[\w-]+(?:, --[\w-]+)?/gm) ?? []).flatMap((line) =>
    line.trim().split(', '),
  );
  return [...flags, ...(commands.match(/(?<=^ {2})[a-z][\w-]*/gm) ?? [])];
}
