/**
 * Sanitizes text from clients before it appears in a report, in the audit log or on a terminal. It
 * limits the length of the text, and escapes these characters:
 * - characters that end a line or a field;
 * - characters that control a terminal;
 * - characters that reorder the displayed text.
 *
 * All other characters are unchanged. Because backslashes are not escaped, the escaping is not
 * reversible.
 */

/** Controls (C0, DEL, C1), line and paragraph separators, and the controls of text direction. */
const UNSAFE = /[\p{Cc}\u061c\u200e\u200f\u2028-\u202e\u2066-\u2069]/gu;
const SHORT_ESCAPES: Readonly<Record<string, string>> = { '\t': '\\t', '\n': '\\n', '\r': '\\r' };
const TRUNCATION_MARK = '...[truncated]';

/**
 * The first `lengthMax` UTF-16 units of a longer text, followed by `...[truncated]`. A surrogate
 * pair is never split.
 */
export function truncated(text: string, lengthMax: number): string {
  if (text.length <= lengthMax) return text;
  const splitsPair = (text.codePointAt(lengthMax - 1) ?? 0) > 0xffff;
  return text.slice(0, splitsPair ? lengthMax - 1 : lengthMax) + TRUNCATION_MARK;
}

/**
 * The text, truncated and then escaped. The escapes are those of JSON, and at most six times as
 * long as what they replace.
 * @example printable('a\tb\u001b') // 'a\\tb\\u001b'
 */
export function printable(text: string, lengthMax: number = Number.POSITIVE_INFINITY): string {
  return truncated(text, lengthMax).replace(UNSAFE, escapeCharacter);
}

function escapeCharacter(character: string): string {
  return SHORT_ESCAPES[character] ?? `\\u${character.charCodeAt(0).toString(16).padStart(4, '0')}`;
}
