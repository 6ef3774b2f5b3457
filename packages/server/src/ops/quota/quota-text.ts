/**
 * Parses and formats the text in quota znodes, which holds either a quota's limits or its current
 * usage (client-protocol.md 14):
 *
 *   count=<n>,bytes=<n>[=;byteHardLimit=<n>;countHardLimit=<n>]
 *
 * The `=` before the first semicolon is deliberate: it makes ZooKeeper versions that predate hard
 * limits ignore the rest of the text. Commas and semicolons both separate `name=value` pairs.
 *
 * The server rejects writes of malformed text to these znodes. If an older server has already
 * stored a malformed pair, the parser skips it.
 */

import { utf8Decode } from '@zabra/protocol';

/** Means unlimited in a limit, and is the value of a missing key. */
export const QUOTA_NONE = -1;

export interface QuotaNumbers {
  readonly count: number;
  readonly bytes: number;
  readonly countHardLimit: number;
  readonly byteHardLimit: number;
  /** The text of the remaining pairs, which follow count and bytes. */
  readonly others: string;
}

const LONG_SPAN = 2 ** 63;
/** The text is parsed for each write below its quota. All four limits take 125 bytes at most. */
const QUOTA_BYTES_MAX = 256;

export function isQuotaText(data: Uint8Array, start: number, end: number): boolean {
  if (end - start > QUOTA_BYTES_MAX) return false;
  return pairsOf(utf8Decode(data, start, end)).every((pair) => readPair(pair) !== null);
}

export function parseQuota(data: Uint8Array, start: number, end: number): QuotaNumbers {
  const pairs = pairsOf(utf8Decode(data, start, end)).map(readPair);
  const found = new Map(pairs.filter((pair) => pair !== null));
  return {
    count: found.get('count') ?? QUOTA_NONE,
    bytes: found.get('bytes') ?? QUOTA_NONE,
    countHardLimit: found.get('countHardLimit') ?? QUOTA_NONE,
    byteHardLimit: found.get('byteHardLimit') ?? QUOTA_NONE,
    others: othersText(found),
  };
}

/** `others` is carried over from the previous usage. */
export function usageText(count: number, bytes: number, others = ''): string {
  return `count=${count},bytes=${bytes}${others}`;
}

function othersText(found: ReadonlyMap<string, number>): string {
  const keys = [...found.keys()].filter((key) => key !== 'count' && key !== 'bytes');
  if (keys.length === 0) return '';
  const pairs = keys.toSorted().map((key) => `;${key}=${found.get(key)}`);
  return `=${pairs.join('')}`;
}

/** Splits like Java, which drops trailing empty parts. */
function pairsOf(text: string): string[] {
  const pairs = withoutTrailing(text, ',;');
  return pairs === '' ? [] : pairs.split(/[,;]+/);
}

/** Not a regular expression, which would take quadratic time on a long run in the middle. */
function withoutTrailing(text: string, characters: string): string {
  let end = text.length;
  while (end > 0 && characters.includes(text.charAt(end - 1))) end--;
  return text.slice(0, end);
}

/** Returns null if invalid. As in Java, `count=` has no value and `count==5` has an empty one. */
function readPair(pair: string): readonly [key: string, number: number] | null {
  const [key = '', value] = withoutTrailing(pair, '=').split('=');
  if (key === '' || value === undefined) return null;
  const number = value === '' ? QUOTA_NONE : parseNumber(value);
  return Number.isNaN(number) ? null : [key, number];
}

function parseNumber(text: string): number {
  const number = /^[+-]?[0-9]+$/.test(text) ? Number(text) : Number.NaN;
  return Math.abs(number) <= LONG_SPAN ? number : Number.NaN;
}
