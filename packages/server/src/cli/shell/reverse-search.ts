/**
 * Implements Ctrl-R, which searches the command history for a substring, newest first, as in bash
 * and ZooKeeper's shell. Node's line editor does not support this key. This file therefore filters
 * the terminal's input before the editor receives it. The filter passes the matching line to the
 * editor, as if the user had typed that line.
 */

import { clearLine, cursorTo } from 'node:readline';
import { Transform, type TransformCallback } from 'node:stream';
import { StringDecoder } from 'node:string_decoder';

const SEARCH = '\x12';
/** Ctrl-E followed by Ctrl-U clears the editor's line. */
const EMPTY_LINE = '\x05\x15';
/** The codes that terminals send for backspace. */
const RUBOUT: readonly string[] = ['\b', '\x7f'];
/** Ctrl-C and Ctrl-G. */
const GIVE_UP: readonly string[] = ['\x03', '\x07'];
const ESCAPE = '\x1b';

interface Search {
  readonly words: string;
  /** The index of the current match, or the length of the history if there is none. */
  readonly at: number;
}

export class ReverseSearch extends Transform {
  readonly #terminal: NodeJS.ReadStream;
  readonly #output: NodeJS.WriteStream;
  readonly #redraw: () => void;
  readonly #decoder = new StringDecoder();
  readonly #history: string[] = [];
  #search: Search | null = null;

  /** `redraw` shows the editor's line again. */
  constructor(terminal: NodeJS.ReadStream, output: NodeJS.WriteStream, redraw: () => void) {
    super();
    this.#terminal = terminal;
    this.#output = output;
    this.#redraw = redraw;
    terminal.pipe(this);
  }

  /** The line editor calls this as it would on a terminal. */
  setRawMode(isRaw: boolean): this {
    this.#terminal.setRawMode(isRaw);
    return this;
  }

  remember(line: string): void {
    if (line.trim() !== '' && line !== this.#history.at(-1)) this.#history.push(line);
  }

  /** Releases the terminal. */
  stop(): void {
    this.#terminal.unpipe(this).pause();
    this.end();
  }

  override _transform(chunk: Buffer, _encoding: BufferEncoding, done: TransformCallback): void {
    let plain = '';
    for (const character of this.#decoder.write(chunk)) {
      if (this.#search !== null) plain += this.#onSearched(this.#search, character);
      else if (character === SEARCH) this.#show({ words: '', at: this.#history.length });
      else plain += character;
    }
    done(null, plain);
  }

  /** Returns the input to pass on to the editor. */
  #onSearched(search: Search, character: string): string {
    const { words, at } = search;
    if (character === SEARCH) this.#show(this.#find(words, at - 1) ?? search);
    else if (RUBOUT.includes(character)) {
      const shorter = words.slice(0, -1);
      this.#show(this.#find(shorter, this.#history.length - 1) ?? { ...search, words: shorter });
    } else if (character >= ' ') {
      const longer = words + character;
      this.#show(this.#find(longer, at) ?? { words: longer, at: this.#history.length });
    } else return this.#leave(search, character);
    return '';
  }

  #leave({ at }: Search, character: string): string {
    this.#search = null;
    this.#clear();
    const found = this.#history[at];
    if (GIVE_UP.includes(character) || found === undefined) {
      this.#redraw();
      return '';
    }
    return EMPTY_LINE + found + (character === ESCAPE ? '' : character);
  }

  /** Searches backwards from `from` for a line that contains `words`. */
  #find(words: string, from: number): Search | null {
    const at =
      words === ''
        ? -1
        : this.#history.findLastIndex((line, index) => {
            return index <= from && line.includes(words);
          });
    return at < 0 ? null : { words, at };
  }

  #show(search: Search): void {
    this.#search = search;
    this.#clear();
    this.#output.write(`(reverse-i-search)\`${search.words}': ${this.#history[search.at] ?? ''}`);
  }

  #clear(): void {
    cursorTo(this.#output, 0);
    clearLine(this.#output, 0);
  }
}
