/**
 * Parses the command line of `zkCli.sh` (operations.md 4.1). The options are `-server`, `-timeout`,
 * `-r`, `-waitforconnection` and `-client-configuration`. They may also be written as `--option` or
 * `--option=value`. A shell command may follow, as separate arguments or as one quoted argument.
 * Zabra adds `-stop-on-error`, and accepts the servers without `-server`.
 *
 * If an option is unknown or lacks its value, the parser prints a message, but the shell still
 * starts.
 */

import { nearName } from '@zabra/protocol';
import { splitLine } from './argument-parser.ts';
import { usageText } from './command-table.ts';

export type ShellOptions = ReturnType<typeof parseShellOptions>;

/** Options that take the next word, whatever it is. */
const VALUED: readonly string[] = ['-server', '-timeout', '-client-configuration'];
const PLAIN: readonly string[] = ['-r', '-waitforconnection', '-stop-on-error'];
const HELP: readonly string[] = ['-h', '-help', '-?'];

/** A connect string with a port or several hosts. No command name has a colon or a comma. */
const SERVERS = /^[^\s/-][^\s/]*[:,]\S+$/;
const SERVERS_DEFAULT = 'localhost:2181';
const TIMEOUT_DEFAULT_MS = 30000;
const TIMEOUT_MAX_MS = 2 ** 31 - 1;

export function parseShellOptions(args: readonly string[]) {
  const notes: string[] = [];
  const given = new Map<string, string>();
  let index = 0;
  for (; index < args.length; index++) {
    const arg = args[index] as string;
    const word = SERVERS.test(arg) && !given.has('-server') ? `-server=${arg}` : arg;
    if (!word.startsWith('-')) break;
    const [, name = '', joined] = /^-?(-[^=]*)(?:=([^]*))?$/.exec(word) ?? [];
    if (VALUED.includes(name)) {
      const value = joined ?? args[++index];
      if (value === undefined) notes.push(`Error: no argument found for option ${name}`);
      else given.set(name, value);
    } else if (PLAIN.includes(name) || HELP.includes(name)) given.set(name, '');
    else notes.push(unknownNote(name));
  }
  const isHelp = HELP.some((name) => given.has(name));
  if (isHelp) notes.push(usageText());
  return {
    /** The connect string as typed. */
    servers: given.get('-server') ?? SERVERS_DEFAULT,
    /** The session timeout. */
    timeoutMs: timeoutOf(given.get('-timeout') ?? String(TIMEOUT_DEFAULT_MS), notes),
    readOnly: given.has('-r'),
    waitForConnection: given.has('-waitforconnection'),
    /** The first command that fails is the last one. */
    stopsOnError: given.has('-stop-on-error'),
    /** File of client properties; empty for none. */
    configurationFile: given.get('-client-configuration') ?? '',
    /** The one-shot command with its words; empty for an interactive shell. */
    command: commandOf(args.slice(index)),
    /** Only the usage was requested; it is in `notes`. */
    isHelp,
    /** Messages to print first, mostly errors. */
    notes: notes as readonly string[],
  };
}

function unknownNote(name: string): string {
  const near = nearName(name, [...VALUED, ...PLAIN]);
  const meant = near === null ? '' : `, did you mean ${near}?`;
  return `Error: there is no option ${name}${meant}`;
}

/** No command name contains a space, so a single argument with spaces is a whole command line. */
function commandOf(words: readonly string[]): readonly string[] {
  const [line = ''] = words;
  return words.length === 1 && /\S\s+\S/.test(line) ? splitLine(line) : words;
}

function timeoutOf(text: string, notes: string[]): number {
  const timeoutMs = /^\d+$/.test(text) ? Number(text) : 0;
  if (timeoutMs >= 1 && timeoutMs <= TIMEOUT_MAX_MS) return timeoutMs;
  notes.push(`Error: the timeout "${text}" is not a number of milliseconds`);
  return TIMEOUT_DEFAULT_MS;
}
