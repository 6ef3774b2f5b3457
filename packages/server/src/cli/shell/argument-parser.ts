/**
 * Splits input lines into words, and parses a command's options as ZooKeeper's shell does
 * (operations.md 4.3 and 4.5):
 * - Options may appear anywhere, and their letters may be combined (`-sw`).
 * - An option's value may be separate (`-v 3`) or attached (`-v3`).
 * - `--` ends the options.
 * - An unknown option such as `-x` is rejected, even if the user meant it as a path or as data.
 */

import { cliFailure } from './shell-failure.ts';

const WORD = /\s*(?:"([^"]*)"|'([^']*)'|([^"'\s]\S*))\s*/g;

/**
 * Splits a line into words. Double or single quotes around a word are removed. There are no
 * escapes, and a quote inside a word is literal.
 * @example splitLine('create /a "two words"') // ['create', '/a', 'two words']
 */
export function splitLine(line: string): string[] {
  return [...line.matchAll(WORD)].map(
    ([, double, single, bare]) => double ?? single ?? (bare as string),
  );
}

export interface Arguments {
  /** The positional arguments, in order. */
  readonly words: readonly string[];
  /** Ordered by first occurrence, whose value is used. The value of a switch is empty. */
  readonly options: ReadonlyMap<string, string>;
}

/**
 * @param letters the option letters, with a colon after those that take a value
 * @param longNames options of several letters, which all take a value
 * @throws ShellFailure
 * @example parseArguments(['-s', '/a'], 'sv:').options.has('s') // true
 */
export function parseArguments(
  tokens: readonly string[],
  letters: string,
  longNames: readonly string[] = [],
): Arguments {
  const words: string[] = [];
  const options = new Map<string, string>();
  const rest = [...tokens];
  const isLetter = (text: string): boolean => text !== ':' && letters.includes(text);
  const keep = (name: string, value: string): void => {
    if (!options.has(name)) options.set(name, value);
  };
  const nextValue = (name: string): string => {
    const value = rest.shift();
    // A word that looks like an option is not a value, unless it is a negative number.
    const isOption = (text: string): boolean =>
      /^-./.test(text) && (longNames.includes(text.slice(1)) || isLetter(text.charAt(1)));
    if (value !== undefined && value !== '--' && !isOption(value)) return value;
    throw cliFailure('MissingArgument', `Missing argument for option: ${name}`);
  };
  const readLetters = (token: string): void => {
    for (let at = 1; at < token.length; at++) {
      const letter = token.charAt(at);
      if (!isLetter(letter)) {
        throw cliFailure('UnrecognizedOption', `Unrecognized option: ${token}`);
      }
      const takesValue = letters.charAt(letters.indexOf(letter) + 1) === ':';
      if (takesValue) {
        const joined = token.slice(at + 1);
        return keep(letter, joined === '' ? nextValue(letter) : joined.replace(/^=/, ''));
      }
      keep(letter, '');
    }
  };
  for (let token = rest.shift(); token !== undefined; token = rest.shift()) {
    if (token === '--') return { words: [...words, ...rest], options };
    const name = token.slice(1);
    if (!token.startsWith('-') || name === '') words.push(token);
    else if (longNames.includes(name)) keep(name, nextValue(name));
    else readLetters(token);
  }
  return { words, options };
}
