/**
 * Parses a JAAS file: sections of login modules with options, which hold the SASL credentials of
 * ZooKeeper's servers and clients. The syntax is Java's, including both kinds of comments:
 *
 *   file     = *( name "{" *module "}" ";" )
 *   module   = class flag *( name "=" value ) ";"
 *   flag     = "required" | "requisite" | "sufficient" | "optional" (case-insensitive)
 *   name, class, value = word | '"' characters with escapes '"'
 *
 * `${name}` in a value expands to a system property. An error message gives the line number. It
 * never quotes the line, because the line may contain a password.
 */

import { refusal } from './config-error.ts';

export interface LoginModule {
  readonly className: string;
  readonly options: ReadonlyMap<string, string>;
}

const FLAGS: ReadonlySet<string> = new Set(['required', 'requisite', 'sufficient', 'optional']);
/** One capture group each for comments or blanks, quoted strings, words and single characters. */
const BLANK = /(\/\/[^\n\r]*|\/\*[^]*?\*\/|\s+)/;
const QUOTED = /"((?:[^"\\\n\r]|\\[^\n\r])*)"/;
const WORD = /([\w$.*\-\u00a0-\uffff]+)/;
const TOKEN = new RegExp(`${BLANK.source}|${QUOTED.source}|${WORD.source}|([^])`, 'gy');
const ESCAPE = /\\([0-3]?[0-7]{1,2}|[^])/g;
const ESCAPED: Readonly<Record<string, string>> = {
  a: '\x07',
  b: '\b',
  f: '\f',
  n: '\n',
  r: '\r',
  t: '\t',
  v: '\x0b',
};

/** Returns the sections by name. `property` resolves `${name}`. Throws ConfigError. */
export function parseJaas(
  text: string,
  property: (name: string) => string | undefined,
): ReadonlyMap<string, readonly LoginModule[]> {
  const tokens = new Tokens(text);
  const sections = new Map<string, readonly LoginModule[]>();
  while (!tokens.isAtEnd) {
    const name = tokens.text('the name of a section');
    if (sections.has(name)) tokens.fail('another name: this section is already defined');
    tokens.symbol('{');
    const modules: LoginModule[] = [];
    while (!tokens.takes('}')) modules.push(readModule(tokens, property));
    tokens.symbol(';');
    sections.set(name, modules);
  }
  return sections;
}

function readModule(tokens: Tokens, property: (name: string) => string | undefined): LoginModule {
  const className = tokens.text('the class of a login module');
  const flag = tokens.text('a control flag');
  if (!FLAGS.has(flag.toLowerCase())) tokens.fail(`one of ${[...FLAGS].join(', ')}`);
  const expand = (_: string, name: string): string => {
    if (name === '/') return '/';
    return property(name) ?? tokens.fail('the name of a defined system property');
  };
  const options = new Map<string, string>();
  while (!tokens.takes(';')) {
    const name = tokens.text('the name of an option, or ";"');
    tokens.symbol('=');
    const value = tokens.text('the value of an option');
    options.set(name, value.replaceAll(/\$\{([^}]*)\}/g, expand));
  }
  return { className, options };
}

interface Token {
  readonly kind: 'text' | 'symbol' | 'end';
  readonly text: string;
  readonly line: number;
}

class Tokens {
  readonly #tokens: readonly Token[];
  #at = 0;

  constructor(text: string) {
    this.#tokens = tokenize(text);
  }

  get isAtEnd(): boolean {
    return this.#next.kind === 'end';
  }

  /** The next word or quoted text. */
  text(wanted: string): string {
    const { kind, text } = this.#next;
    if (kind !== 'text') this.fail(wanted);
    this.#at++;
    return text;
  }

  symbol(symbol: string): void {
    if (!this.takes(symbol)) this.fail(`"${symbol}"`);
  }

  /** Consumes the symbol and returns true if it is the next token. */
  takes(symbol: string): boolean {
    const { kind, text } = this.#next;
    if (kind !== 'symbol' || text !== symbol) return false;
    this.#at++;
    return true;
  }

  fail(wanted: string): never {
    throw refusal(`line ${this.#next.line}: expected ${wanted}`);
  }

  get #next(): Token {
    return this.#tokens[this.#at] as Token;
  }
}

function tokenize(text: string): Token[] {
  const tokens: Token[] = [];
  let line = 1;
  for (const [whole, blank, quoted, word, symbol] of text.matchAll(TOKEN)) {
    if (quoted !== undefined) tokens.push({ kind: 'text', text: unescaped(quoted), line });
    else if (word !== undefined) tokens.push({ kind: 'text', text: word, line });
    else if (symbol !== undefined) tokens.push({ kind: 'symbol', text: symbol, line });
    if (blank !== undefined) line += whole.split('\n').length - 1;
  }
  tokens.push({ kind: 'end', text: '', line });
  return tokens;
}

function unescaped(text: string): string {
  return text.replaceAll(ESCAPE, (_, escaped: string) => {
    if (/^[0-7]/.test(escaped)) return String.fromCharCode(Number.parseInt(escaped, 8));
    return ESCAPED[escaped] ?? escaped;
  });
}
