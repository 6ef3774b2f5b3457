/**
 * Parses the directive list of a DIGEST-MD5 token (RFC 2831, section 7.1) as Java does:
 *
 *   directives = [ directive ] *( "," [ directive ] )
 *   directive  = LWS name LWS "=" LWS ( token | '"' *( character | "\" character ) '"' ) LWS
 *
 * Names are case-insensitive. The whole list is invalid in each of these cases:
 * - A name occurs twice.
 * - A quoted value has no closing quote.
 * - A quoted value is followed by something other than a comma.
 */

import { utf8Decode } from '../base/text.ts';

/** Maximum length of a list, in bytes. RFC 2831 does not allow a longer response. */
const DIRECTIVES_BYTES_MAX = 4096;

const BLANKS = ' \t\r\n';

export interface Directives {
  readonly values: ReadonlyMap<string, string>;
  /** Whether the client declared UTF-8. Otherwise the bytes are ISO 8859-1. */
  readonly isUtf8: boolean;
}

/** Returns null if the bytes are not a valid directive list. */
export function parseDirectives(bytes: Uint8Array): Directives | null {
  if (bytes.length > DIRECTIVES_BYTES_MAX) return null;
  const latin1 = String.fromCharCode(...bytes);
  const plain = parse(latin1);
  if (plain === null) return null;
  const charset = plain.get('charset');
  if (charset === undefined) return { values: plain, isUtf8: false };
  if (charset !== 'utf-8') return null;
  const values = parse(utf8Decode(bytes, 0, bytes.length));
  return values === null ? null : { values, isUtf8: true };
}

function parse(text: string): Map<string, string> | null {
  const values = new Map<string, string>();
  let at = 0;
  while (at < text.length) {
    at = skipBlanks(text, at);
    if (at === text.length) break;
    if (text[at] === ',') {
      at++;
      continue;
    }
    const equals = text.indexOf('=', at);
    if (equals < 0) return null;
    const name = text.slice(at, equals).trim().toLowerCase();
    const value = readValue(text, skipBlanks(text, equals + 1));
    if (name === '' || value === null || values.has(name)) return null;
    values.set(name, value.text);
    at = value.end;
  }
  return values;
}

interface Value {
  readonly text: string;
  /** Position of the following comma, or the end of the text. */
  readonly end: number;
}

function readValue(text: string, start: number): Value | null {
  if (text[start] !== '"') {
    const comma = text.indexOf(',', start);
    const end = comma < 0 ? text.length : comma;
    return { text: text.slice(start, end).trim(), end };
  }
  let value = '';
  for (let at = start + 1; at < text.length; at++) {
    const character = text.charAt(at);
    if (character === '"') {
      const end = skipBlanks(text, at + 1);
      return end === text.length || text[end] === ',' ? { text: value, end } : null;
    }
    if (character === '\\') at++;
    value += text.charAt(at);
  }
  return null;
}

function skipBlanks(text: string, from: number): number {
  let at = from;
  while (at < text.length && BLANKS.includes(text.charAt(at))) at++;
  return at;
}
