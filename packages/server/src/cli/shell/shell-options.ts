/**
 * The shell's own options, which stand before the command: `-server`, `-timeout`, `-r`,
 * `-waitforconnection`, `-client-configuration` (operations.md 4.1). An option that lacks its value
 * ends the reading with a note, and the shell goes on with what it has; options that it does not
 * know are skipped with one. As people type them elsewhere, options may also begin with two dashes
 * and have their value behind `=`, and a command may be one word in quotes.
 */

import { nearName } from '@zabra/protocol';
import { splitLine } from './argument-parser.ts';
import { usageText } from './command-table.ts';

export type ShellOptions = ReturnType<typeof parseShellOptions>;

/** Options that take the next word, whatever it is. */
const VALUED: readonly string[] = ['-server', '-timeout', '-client-configuration'];
const PLAIN: readonly string[] = ['-r', '-waitforconnection'];
const HELP: readonly string[] = ['-h', '-help', '-?'];

const SERVERS_DEFAULT = 'localhost:2181';
const TIMEOUT_DEFAULT_MS = 30000;
const TIMEOUT_MAX_MS = 2 ** 31 - 1;

export function parseShellOptions(args: readonly string[]) {
  const notes: string[] = [];
  const given = new Map<string, string>();
  let index = 0;
  for (; args[index]?.startsWith('-'); index++) {
    const [, name = '', joined] = /^-?(-[^=]*)(?:=([^]*))?$/.exec(args[index] as string) ?? [];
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
    /** Of the session. */
    timeoutMs: timeoutOf(given.get('-timeout') ?? String(TIMEOUT_DEFAULT_MS), notes),
    readOnly: given.has('-r'),
    waitForConnection: given.has('-waitforconnection'),
    /** File of client properties; empty for none. */
    configurationFile: given.get('-client-configuration') ?? '',
    /** The one-shot command with its words; empty for an interactive shell. */
    command: commandOf(args.slice(index)),
    /** The usage was wanted, which stands among the notes, and nothing else. */
    isHelp,
    /** What to say before anything else, complaints for the most part. */
    notes: notes as readonly string[],
  };
}

function unknownNote(name: string): string {
  const near = nearName(name, [...VALUED, ...PLAIN]);
  const meant = near === null ? '' : `, did you mean ${near}?`;
  return `Error: there is no option ${name}${meant}`;
}

/** No command has a blank in its name: one word with blanks is a whole line. */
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
