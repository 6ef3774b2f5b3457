/** Checks the project's commands in a shell line with the current parsers, without running them. */

import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { allCommands } from '#server/cli/program.js';
import { splitLine } from '#server/cli/shell/argument-parser.js';
import { COMMAND_NAMES } from '#server/cli/shell/command-table.js';
import { parseShellOptions } from '#server/cli/shell/shell-options.js';
import { ROOT } from '../../process/server-process.ts';

/** A command's arguments end at a pipe, a redirection or the end of a list. */
const ARGUMENTS = String.raw`((?:'[^']*'|"[^"]*"|(?! 2>)[^|;&>)\n])*)`;
const CALL = new RegExp(
  String.raw`(?:^|[\s(]|bin/)(zabra|zkCli\.sh|npm|deploy/[\w/-]+\.sh)"?(?= )${ARGUMENTS}`,
  'gm',
);

/** Returns what the current code would refuse. */
export async function refusalsOf(text: string): Promise<readonly string[]> {
  const files = text.match(/\b(?:deploy|bin)\/[\w./-]+/g) ?? [];
  const refusals = files
    .filter((file) => !existsSync(join(ROOT, file)))
    .map((file) => `there is no "${file}"`);
  for (const [, program = '', rest = ''] of text.matchAll(CALL)) {
    refusals.push(...(await refusalsOfCall(program, splitLine(rest.trim()))));
  }
  return refusals;
}

async function refusalsOfCall(program: string, args: readonly string[]): Promise<string[]> {
  if (program === 'zabra') return await refusalsOfZabra(args);
  if (program === 'zkCli.sh') return refusalsOfShell(args);
  if (program === 'npm') return await refusalsOfNpm(args);
  const script = existsSync(join(ROOT, program)) ? readFileSync(join(ROOT, program), 'utf8') : '';
  return args
    .filter((word) => word.startsWith('--') && !script.includes(word))
    .map((flag) => `${program} has no ${flag}`);
}

async function refusalsOfZabra(args: readonly string[]): Promise<string[]> {
  if (args[0] === '--help') return [];
  if (args[0] === 'help') return await refusalsOfZabra([...args.slice(1), '--help']);
  if (args[0] === 'shell') return refusalsOfShell(args.slice(1));
  const commands = await allCommands();
  const depth = commands.has(`zabra ${args[0]} ${args[1]}`) ? 2 : 1;
  const name = ['zabra', ...args.slice(0, depth)].join(' ');
  const command = commands.get(name);
  if (command === undefined) return [`there is no command "${name}"`];
  if (args.includes('--help')) return [];
  if (command.commands.length > 0) return [`"${name}" has no command "${args[depth]}"`];
  command.exitOverride().configureOutput({ writeErr: () => {} });
  try {
    const { operands, unknown } = command.parseOptions(args.slice(depth));
    const expected = command.registeredArguments;
    const isShort = operands.length < expected.filter(({ required }) => required).length;
    const isLong = operands.length > expected.length && expected.at(-1)?.variadic !== true;
    if (unknown.length > 0) return [`"${name}" has no ${unknown[0]}`];
    return isShort || isLong ? [`"${name}" does not take ${operands.length} arguments`] : [];
  } catch (error) {
    return [(error as Error).message];
  }
}

function refusalsOfShell(args: readonly string[]): string[] {
  const { notes, command } = parseShellOptions(args);
  const [name] = command;
  const isKnown = name === undefined || COMMAND_NAMES.includes(name);
  return isKnown ? [...notes] : [...notes, `the shell has no command "${name}"`];
}

async function refusalsOfNpm([verb = '', ...rest]: readonly string[]): Promise<string[]> {
  if (!['run', 'start', 'test'].includes(verb)) return [];
  const name = verb === 'run' ? (rest[0] ?? '') : verb;
  const manifest = readFileSync(join(ROOT, 'package.json'), 'utf8');
  const { scripts } = JSON.parse(manifest) as { scripts: Record<string, string> };
  if (!Object.hasOwn(scripts, name)) return [`there is no npm script "${name}"`];
  return name === 'sim' ? await refusalsOfZabra(['sim', ...rest.slice(2)]) : [];
}
