/**
 * Writes and parses the entries of a `zabra tree export` file, which use a small subset of YAML
 * (docs/guides/tools.md describes the format). This file uses no YAML library, because such
 * libraries may change whitespace in the data, and take minutes to parse a large export.
 */

import { isUtf8 } from 'node:buffer';
import { orElse } from '../config/attempt.ts';
import { aclWord } from './acl-text.ts';
import { aclKey, OPEN_KEY } from './comparison.ts';
import type { Znode } from './znode.ts';

/** `undefined`: nothing follows the colon. */
export type Value = string | Uint8Array | null | undefined | ReadonlyMap<string, unknown>;

export interface Entry {
  readonly path: string;
  readonly value: Value;
  /** The position in the source text. */
  readonly offset: number;
}

/** YAML allows 1024 characters before the colon of a key without `?`. */
const KEY_LENGTH_MAX = 1000;
const NOT_TEXT = /(?![\t\n\r])\p{Cc}|[\u2028\u2029\ufeff\ufffe\uffff]/u;
const NOT_PLAIN = /[^\p{L}\p{N}_ ./@+=,:-]|^[^\p{L}\p{N}_/]|[ :]$|: |^(?:null|Null|NULL|)$/u;
/** Matches text that editors or YAML's indentation rules would change in a block scalar. */
const NOT_BLOCK = /\r|^\s|[ \t]\n|\n\n$|[ \t]$|\n\t/;
const BINARY = '!!binary ';

export function znodeText(path: string, znode: Znode): string {
  const { data, isDataOmitted, acl, kind, ttlMs } = znode;
  const fields: string[] = [];
  if (acl.length > 0 && aclKey(acl) !== OPEN_KEY) {
    fields.push(`acl: [ ${acl.map((one) => quoted(aclWord(one))).join(', ')} ]`);
  }
  if (kind !== 'persistent') fields.push(`kind: ${kind === 'ttl' ? `ttl ${ttlMs}` : kind}`);
  const key = keyText(path);
  if (fields.length === 0) return `${key}: ${isDataOmitted ? '{}' : dataText(data, '  ')}\n`;
  if (!isDataOmitted) fields.unshift(`data: ${dataText(data, '    ')}`);
  return `${key}:\n  ${fields.join('\n  ')}\n`;
}

export function counterText(path: string, counter: number): string {
  return `${keyText(`${path}/`)}: ${counter}\n`;
}

function keyText(path: string): string {
  const key = NOT_PLAIN.test(path) ? quoted(path) : path;
  return key.length > KEY_LENGTH_MAX ? `? ${key}\n` : key;
}

function dataText(data: Uint8Array | null, indent: string): string {
  if (data === null) return 'null';
  const bytes = Buffer.from(data.buffer, data.byteOffset, data.length);
  const text = isUtf8(bytes) ? bytes.toString() : null;
  if (text === null || NOT_TEXT.test(text)) return BINARY + bytes.toString('base64');
  if (!NOT_PLAIN.test(text)) return text;
  if (!/[\t\n\r]/.test(text)) return text === '' ? '""' : `'${text.replaceAll("'", "''")}'`;
  if (!text.includes('\n') || NOT_BLOCK.test(text)) return quoted(text);
  const isEnded = text.endsWith('\n');
  const lines = isEnded ? text.slice(0, -1) : text;
  return `${isEnded ? '|' : '|-'}${`\n${lines}`.replaceAll(/\n(?!\n)/g, `\n${indent}`)}`;
}

function quoted(text: string): string {
  return JSON.stringify(text).replaceAll(
    /[\x7f-\x9f\u2028\u2029\ufeff\ufffe\uffff]/g,
    (character) => `\\u${character.charCodeAt(0).toString(16).padStart(4, '0')}`,
  );
}

/** Null if it is not base64. Whitespace is ignored. */
export function decodeBase64(text: string): Uint8Array | null {
  const digits = text.replaceAll(/\s/g, '');
  const bytes = Buffer.from(digits, 'base64');
  return bytes.toString('base64') === digits.padEnd(Math.ceil(digits.length / 4) * 4, '=')
    ? bytes
    : null;
}

/** After a line end, before anything but whitespace, a comment, or the colon of a `?` key. */
export const ENTRY_START = /(?<=\n)(?=[^\s#:])/;
const UNREAD = Symbol('not in the subset');
const FIELDS = /^\n {2}data: ([^]*?)(?:\n {2}acl: (\[ .* \]))?(?:\n {2}kind: ([a-z]+(?: \d+)?))?$/;

/** Returns null if any entry is outside the subset. The text then needs a full YAML parser. */
export function readSubset(text: string): readonly Entry[] | null {
  const entries: Entry[] = [];
  let offset = 0;
  for (const part of text.split(ENTRY_START)) {
    const entry = part.replace(/\n(?:# end\n)?$/, '');
    if (!/^#.*$/.test(entry)) {
      const colon = entry.search(/:[ \n]/);
      const path = readLine(entry.slice(0, Math.max(0, colon)));
      const value = readValue(entry.slice(colon + 1));
      const isKey = colon > 0 && colon <= KEY_LENGTH_MAX && typeof path === 'string';
      if (!isKey || value === UNREAD || NOT_TEXT.test(entry)) return null;
      entries.push({ path, value, offset });
    }
    offset += part.length;
  }
  return entries;
}

function readValue(text: string): Value | typeof UNREAD {
  if (text.startsWith(' ')) return readData(text.slice(1), '  ');
  const [, dataField, acl, kind] = FIELDS.exec(text) ?? [];
  const data = dataField === undefined ? UNREAD : readData(dataField, '    ');
  const words = acl === undefined ? [] : readJson(acl);
  const isList = Array.isArray(words) && words.every((word) => typeof word === 'string');
  if (data === UNREAD || !isList) return UNREAD;
  const fields = new Map<string, unknown>([['data', data]]);
  if (acl !== undefined) fields.set('acl', words);
  if (kind !== undefined) fields.set('kind', kind);
  return fields;
}

function readData(text: string, indent: string): Value | typeof UNREAD {
  if (!text.includes('\n')) return readLine(text);
  const [header] = /^\|-?(?=\n)/.exec(text) ?? [];
  if (header === undefined) return UNREAD;
  const lines = text.slice(header.length + 1).split('\n');
  if (lines.some((line) => line !== '' && !line.startsWith(indent))) return UNREAD;
  const block = lines.map((line) => line.slice(indent.length)).join('\n');
  if (block === '' || block.endsWith('\n') || NOT_BLOCK.test(block)) return UNREAD;
  return header === '|' ? `${block}\n` : block;
}

function readLine(text: string): Value | typeof UNREAD {
  if (text === 'null') return null;
  if (!NOT_PLAIN.test(text)) return text;
  if (text.startsWith(BINARY)) return decodeBase64(text.slice(BINARY.length)) ?? UNREAD;
  if (text.startsWith('"')) return readJson(text) as string | typeof UNREAD;
  const inner = text.slice(1, -1);
  const isQuoted = text.length > 1 && text.startsWith("'") && text.endsWith("'");
  if (!isQuoted || inner.includes('\n') || inner.replaceAll("''", '').includes("'")) return UNREAD;
  return inner.replaceAll("''", "'");
}

function readJson(text: string): unknown {
  return orElse(UNREAD, () => JSON.parse(text));
}
