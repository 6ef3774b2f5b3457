/** Tests the help texts, the reference that is generated from them, and shell completion. */

import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { test } from 'node:test';
import type { Command } from 'commander';
import { allCommands } from '#server/cli/program.js';
import { EXECUTABLE } from '#server/host/executable.js';
import { expectTable } from './generated-table.ts';

const commands = await allCommands();
const zabra = (...args: string[]): string =>
  execFileSync(process.execPath, [EXECUTABLE, ...args], { encoding: 'utf8' });

function helpOf(command: Command): string {
  let text = '';
  command.configureOutput({ writeOut: (part) => (text += part), getOutHelpWidth: () => 100 });
  command.outputHelp();
  return text;
}

test('docs/reference/commands.md has the help of every public command', () => {
  const sections = [...commands]
    .toSorted(([one], [other]) => (one < other ? -1 : 1))
    .map(([name, command]) => {
      const heading = name.split(' ').length > 2 ? '###' : '##';
      return `${heading} ${name}\n\n\`\`\`text\n${helpOf(command)}\`\`\``;
    });
  expectTable('docs/reference/commands.md', 'commands', sections.join('\n\n'));
});

test('internal commands are not listed, and still have help', () => {
  assert.doesNotMatch(zabra('--help'), /places|pod-files|image-files/);
  assert.match(zabra('places', '--help'), /^Usage: zabra places/);
});

test('--version and help work as their commands do', () => {
  assert.equal(zabra('--version'), zabra('version'));
  assert.equal(zabra('help', 'tree', 'ls'), zabra('tree', 'ls', '--help'));
});

test('bash completes commands, subcommands, options and choices', () => {
  const script = zabra('completion', 'bash');
  const complete = (...words: string[]): string => {
    const call = 'COMP_WORDS=(zabra "$@"); COMP_CWORD=$#; _zabra; echo "${COMPREPLY[*]}"';
    return execFileSync('bash', ['-c', script + call, '-', ...words], { encoding: 'utf8' }).trim();
  };
  assert.equal(complete('s'), 'server shell snapshot status sim');
  assert.equal(complete('snapshot', 's'), 'save show');
  assert.equal(complete('tree', 'ls', '/app', '--l'), '--long --limit');
  assert.equal(complete('completion', 'z'), 'zsh');
  assert.equal(complete('doctor', 'zoo'), '');
});
