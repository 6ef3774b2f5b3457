/**
 * Translates Java's regular expressions and replacement strings in settings into JavaScript's. A
 * construct that JavaScript lacks or would interpret differently causes an error, so a pattern
 * never silently matches different text.
 */

const POSIX_CLASSES: Readonly<Record<string, string>> = {
  Lower: 'a-z',
  Upper: 'A-Z',
  Alpha: 'a-zA-Z',
  Digit: '0-9',
  Alnum: 'a-zA-Z0-9',
  Cntrl: '\\x00-\\x1f\\x7f',
};
const ANCHORS: Readonly<Record<string, string>> = { '\\A': '^', '\\z': '$', '\\Z': '$' };
/** A quotation, a named class, an escape, a repetition count, `&&`, or one character. */
const TOKEN = /\\Q.*?(?:\\E|$)|\\p\{\w+\}|\\.|\{\d+(?:,\d*)?\}|&&|./gsu;
const IGNORE_CASE = '(?i)';

export interface JavaPattern {
  /** Whether it matches the whole text. */
  matches(text: string): boolean;
  /** Throws if the replacement names a group that does not exist. */
  replace(text: string, replacement: string, isGlobal: boolean): string;
}

/** Throws if the expression is invalid or not supported. */
export function javaPattern(expression: string): JavaPattern {
  const ignoresCase = expression.startsWith(IGNORE_CASE);
  const source = translate(ignoresCase ? expression.slice(IGNORE_CASE.length) : expression);
  const flags = ignoresCase ? 'iu' : 'u';
  const everywhere = new RegExp(source, `g${flags}`);
  const whole = new RegExp(`^(?:${source})$`, flags);
  const check = (text: string): void => {
    // JavaScript folds the Kelvin sign to "k", Java folds ASCII only.
    if (ignoresCase && /[^ -~]/.test(text)) throw new Error('(?i) supports only ASCII names');
  };
  return {
    matches: (text) => {
      check(text);
      return whole.test(text);
    },
    replace: (text, replacement, isGlobal) => {
      check(text);
      let [result, end] = ['', 0];
      for (const match of text.matchAll(everywhere)) {
        result += text.slice(end, match.index) + expand(replacement, match);
        end = match.index + match[0].length;
        if (!isGlobal) break;
      }
      return result + text.slice(end);
    },
  };
}

/** The source of an equivalent JavaScript expression with the flag `u`; throws if there is none. */
export function translate(expression: string): string {
  let source = '';
  let isInClass = false;
  for (const [token] of expression.matchAll(TOKEN)) {
    const isEmptyClass = isInClass && token === ']' && /\[\^?$/.test(source);
    if (isEmptyClass || (isInClass && (token === '[' || token === '&&')) || token === '\\v') {
      throw new Error(`"${token}" is not supported at this position in "${expression}"`);
    }
    source += translateToken(token, isInClass);
    if (token === '[' || token === ']') isInClass = token === '[';
  }
  return source;
}

function translateToken(token: string, isInClass: boolean): string {
  if (token.startsWith('\\Q')) return literal(token.slice(2).replace(/\\E$/, ''));
  if (token.startsWith('\\p{')) {
    const range = POSIX_CLASSES[token.slice(3, -1)];
    if (range === undefined) throw new Error(`"${token}" is not supported`);
    return isInClass ? range : `[${range}]`;
  }
  if (token === '\\s' && !isInClass) return '[ \\t-\\r]';
  if (token === '\\S' && !isInClass) return '[^ \\t-\\r]';
  if (/^\\[^a-zA-Z0-9]/.test(token)) return literal(token.slice(1));
  if (!isInClass && (token === ']' || token === '}')) return literal(token);
  return (isInClass ? undefined : ANCHORS[token]) ?? token;
}

function literal(text: string): string {
  return text.replaceAll(/./gsu, (character) => `\\u{${character.codePointAt(0)?.toString(16)}}`);
}

function expand(replacement: string, match: RegExpExecArray): string {
  const reference = /\\(.)|\$\{(\w+)\}|\$(\d+)|[\\$]/gs;
  return replacement.replaceAll(reference, (text, escaped?: string, name?: string, n?: string) => {
    if (escaped !== undefined) return escaped;
    if (name !== undefined && name in (match.groups ?? {})) return match.groups?.[name] ?? '';
    // The longest prefix of the digits that is the number of a group.
    const digits = n ?? '';
    for (let length = digits.length; length > 0; length--) {
      const group = Number(digits.slice(0, length));
      if (group < match.length) return (match[group] ?? '') + digits.slice(length);
    }
    throw new Error(`"${text}" in "${replacement}" does not name a group`);
  });
}
