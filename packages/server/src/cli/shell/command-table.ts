/**
 * Lists all commands of the shell (`zkCli.sh`), and builds the usage text. Commands that change the
 * shell's own state, such as `connect`, have no `run` function here; `shell.ts` implements them.
 */

import { ACL_COMMANDS } from './acl-commands.ts';
import type { Command } from './command.ts';
import { QUOTA_COMMANDS } from './quota-commands.ts';
import { READ_COMMANDS } from './read-commands.ts';
import { WRITE_COMMANDS } from './write-commands.ts';

/** Commands that control the shell itself, with their syntax for the usage text. */
export const SHELL_COMMANDS: Readonly<Record<string, string>> = {
  close: '',
  connect: 'host:port',
  history: '',
  printwatches: 'on|off',
  quit: '',
  redo: 'cmdno',
  version: '',
};

export const COMMANDS: ReadonlyMap<string, Command> = new Map(
  Object.entries({
    ...ACL_COMMANDS,
    ...QUOTA_COMMANDS,
    ...READ_COMMANDS,
    ...WRITE_COMMANDS,
  }),
);

/** Sorted as the usage lists them: by code unit, upper case first. */
export const COMMAND_NAMES: readonly string[] = [
  ...COMMANDS.keys(),
  ...Object.keys(SHELL_COMMANDS),
].sort();

const USAGE_HEAD = 'ZooKeeper -server host:port -client-configuration properties-file cmd args';

export function usageText(): string {
  const rows = COMMAND_NAMES.map((name) => {
    const syntax = COMMANDS.get(name)?.syntax ?? SHELL_COMMANDS[name] ?? '';
    return `\t${name} ${syntax}`;
  });
  return [USAGE_HEAD, ...rows].join('\n');
}
