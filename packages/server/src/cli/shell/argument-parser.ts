/**
 * Typed lines as words, and the options of one shell command, read by the rules that users of
 * ZooKeeper's shell know: options may stand anywhere, letters may be joined (`-sw`), a value may
 * follow or be joined (`-v 3`, `-v3`), `--` ends them, and a stray `-x` is refused, even where a
 * path or data was meant (operations.md 4.3 and 4.5).
 */

import { cliFailure } from './shell-failure.ts';

const WORD = /\s*(?:"([^"]*)"|'([^']*)'|([^"'\s]\S*))\s*/g;

/**
 * The words of a line: a word may be wrapped in double or single quotes, which are taken off. There
 * are no escapes, and a quote inside a word stands for itself.
 * @example splitLine('create /a "two words"') // ['create', '/a', 'two words']
 */
export function splitLine(line: string): string[] {
  return [...line.matchAll(WORD)].map(
    ([, double, single, bare]) => double ?? single ?? (bare as string),
  );
}

export interface Arguments {
  /** What is not an option, in order. */
  readonly words: readonly string[];
  /** In the order of the first mention, whose value counts; empty for those that take none. */
  readonly options: ReadonlyMap<string, string>;
}

/**
 * @param letters the options, each a letter, with a colon behind those that take a value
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
    // What looks like another option is no value, unless it is a negative number.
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
