/**
 * Reads the fenced code blocks of a page, for tests that run its commands as written. An `sh` block
 * holds commands, a `console` block commands with their output, and an `ini` block a file.
 */

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { ROOT } from '../../integration/process/server-process.ts';

/** A block inside a list is indented. */
const BLOCK = /^( *)```(\w*)\n([^]*?)\n *```$/gm;

export class ManualPage {
  readonly file: string;
  readonly #blocks: readonly string[];
  readonly #commands: ReadonlySet<string>;
  readonly #taken = new Set<string>();

  constructor(file: string) {
    this.file = file;
    const text = readFileSync(join(ROOT, file), 'utf8');
    const blocks = [...text.matchAll(BLOCK)].map(([, indent = '', kind = '', body = '']) => {
      return { kind, body: body.replaceAll(`\n${indent}`, '\n').slice(indent.length) };
    });
    this.#blocks = blocks.map(({ body }) => body);
    const commands = blocks.filter(({ kind }) => kind === 'sh' || kind === 'console');
    this.#commands = new Set(commands.map(({ body }) => body));
  }

  /** Returns the only block that contains `part`, with the replacements in `changes` applied. */
  block(part: string, changes: Readonly<Record<string, string>> = {}): string {
    const found = this.#blocks.filter((block) => block.includes(part));
    if (found.length !== 1) {
      throw new Error(`${this.file} has ${found.length} blocks with "${part}", expected 1`);
    }
    let text = found[0] as string;
    this.#taken.add(text);
    for (const [old, other] of Object.entries(changes)) {
      if (!text.includes(old)) throw new Error(`The block with "${part}" has no "${old}"`);
      text = text.replaceAll(old, other);
    }
    return text;
  }

  /** All command lines of the page, without comments. */
  get lines(): readonly string[] {
    const lines = [...this.#commands].flatMap((commands) => commands.split('\n'));
    return lines.map((line) => line.replace(/ +#.*/, ''));
  }

  /** The command blocks that no call of `block` has returned. */
  get notTaken(): readonly string[] {
    return [...this.#commands].filter((commands) => !this.#taken.has(commands));
  }
}
