/**
 * The interactive shell: reads lines from a terminal or a pipe, and completes each command before
 * it reads the next. On a terminal, the shell provides a line editor with completion, and prints
 * watch events above the current input. With a pipe, the shell prints the same prompts but does not
 * echo the input (operations.md 4.3).
 */

import { clearLine, cursorTo } from 'node:readline';
import { createInterface, type Interface } from 'node:readline/promises';
import { printable } from '@zabra/protocol';
import type { ShellClient } from './command.ts';
import { COMMAND_NAMES } from './command-table.ts';
import type { TextSink } from './printer.ts';
import { ReverseSearch } from './reverse-search.ts';
import type { Shell } from './shell.ts';

export async function runInteractive(
  shell: Shell,
  input: NodeJS.ReadStream,
  output: ShellOutput,
): Promise<void> {
  let isTerminal = input.isTTY === true && output.stream.isTTY === true;
  const completer = (line: string) => complete(shell.client, line);
  const search = isTerminal
    ? new ReverseSearch(input, output.stream, () => output.editor?.prompt(true))
    : null;
  const editor = createInterface(
    search === null
      ? { input, terminal: false }
      : { input: search, output: output.stream, completer, terminal: true },
  );
  const lines = editor[Symbol.asyncIterator]();
  editor.once('close', () => {
    isTerminal = false;
    search?.stop();
  });
  // An interrupt exits the shell even while a command is waiting for an unreachable server.
  const interrupted = new Promise<'interrupted'>((resolve) => {
    editor.once('SIGINT', () => {
      editor.close();
      resolve('interrupted');
    });
  });
  while (!shell.hasQuit) {
    if (isTerminal) {
      editor.setPrompt(shell.prompt);
      editor.prompt();
      output.editor = editor;
    } else shell.printer.raw(shell.prompt);
    const { value: line, done } = await lines.next();
    output.editor = null;
    if (done === true) {
      shell.printer.line('');
      break;
    }
    search?.remember(line);
    if ((await Promise.race([interrupted, shell.runLine(line)])) === 'interrupted') break;
  }
  editor.close();
}

/**
 * Standard output of the interactive shell. Text that is printed while the user is typing appears
 * above the input line, which is then redrawn.
 */
export class ShellOutput implements TextSink {
  readonly stream: NodeJS.WriteStream;
  /** The line editor while its user may be typing, else null. */
  editor: Interface | null = null;

  constructor(stream: NodeJS.WriteStream) {
    this.stream = stream;
  }

  get isTTY(): boolean {
    return this.stream.isTTY;
  }

  write(text: string): void {
    if (this.editor === null) {
      this.stream.write(text);
      return;
    }
    cursorTo(this.stream, 0);
    clearLine(this.stream, 0);
    this.stream.write(text);
    this.editor.prompt(true);
  }
}

/**
 * Completes the current word: as a znode path if it starts with a slash, and otherwise, in any
 * position, as a command name.
 */
async function complete(client: ShellClient, line: string): Promise<[string[], string]> {
  const word = /\S*$/.exec(line)?.[0] ?? '';
  const names = word.startsWith('/') ? await pathsBeside(client, word) : COMMAND_NAMES;
  // The line editor prints candidates unescaped.
  const found = names.filter((name) => name.startsWith(word) && printable(name) === name);
  // Add a space after a unique candidate, so that the next word can follow.
  return [found.length === 1 ? [`${found[0]} `] : found, word];
}

/** All znodes in the directory of a path that is being typed. */
async function pathsBeside(client: ShellClient, word: string): Promise<readonly string[]> {
  const slash = word.lastIndexOf('/');
  try {
    const { children } = await client.getChildren(word.slice(0, slash) || '/');
    return children.toSorted().map((name) => word.slice(0, slash + 1) + name);
  } catch {
    // Offer no completions if the parent is missing or unreadable, or the server is unreachable.
    return [];
  }
}
