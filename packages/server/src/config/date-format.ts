/**
 * Implements Java's date patterns, such as `yyyy-MM-dd'T'HH:mm:ss.SSSXXX`. Logback uses
 * `DateTimeFormatter` and log4j uses `SimpleDateFormat`, which differ in a few pattern letters.
 * Month and day names are English. Weeks follow Java's default locale: they start on Sunday, and
 * week 1 contains January 1.
 */

import { zoneLetters } from './calendar.ts';
import { DAY_MS, HOUR_MS, isFixedZone, MINUTE_MS, zoneOffset } from './time-zone.ts';

export type Library = 'logback' | 'log4j';

export interface DateFormat {
  readonly library: Library;
  readonly pattern: string;
  /** Empty for the zone of this machine. */
  readonly zone: string;
}

/** The UTC fields of `local` are the local time. */
type Field = (local: Date, offsetMs: number) => string;

const DAYS = 'Sunday Monday Tuesday Wednesday Thursday Friday Saturday'.split(' ');
const MONTHS = [
  ...'January February March April May June July'.split(' '),
  ...'August September October November December'.split(' '),
];
const TOKEN = /'(?:[^']|'')*'|([a-zA-Z])\1*|[^]/g;

const NUMBERS: Readonly<Record<string, (local: Date) => number>> = {
  y: (local) => local.getUTCFullYear(),
  Y: (local) => saturdayOf(local).getUTCFullYear(),
  M: (local) => local.getUTCMonth() + 1,
  L: (local) => local.getUTCMonth() + 1,
  w: (local) => Math.ceil(dayOfYear(saturdayOf(local)) / 7),
  W: (local) => Math.ceil((local.getUTCDate() + 6 - local.getUTCDay()) / 7),
  D: dayOfYear,
  d: (local) => local.getUTCDate(),
  u: (local) => local.getUTCDay() || 7,
  H: (local) => local.getUTCHours(),
  k: (local) => local.getUTCHours() || 24,
  K: (local) => local.getUTCHours() % 12,
  h: (local) => local.getUTCHours() % 12 || 12,
  m: (local) => local.getUTCMinutes(),
  s: (local) => local.getUTCSeconds(),
  S: (local) => local.getUTCMilliseconds(),
};

/** Throws an Error that names what is not supported. */
export function dateFormatter(format: DateFormat): (ms: number) => string {
  const offsetAt = zoneOffset(format.zone);
  const fields = (format.pattern.match(TOKEN) ?? []).map((token) => fieldOf(token, format));
  let lastMs = Number.NaN;
  let text = '';
  return (ms) => {
    if (ms === lastMs) return text;
    const offsetMs = offsetAt(ms);
    const local = new Date(ms + offsetMs);
    lastMs = ms;
    text = '';
    for (const field of fields) text += field(local, offsetMs);
    return text;
  };
}

function fieldOf(token: string, { library, zone }: DateFormat): Field {
  if (!/^[a-zA-Z]/.test(token)) {
    const text = literalOf(token, library);
    return () => text;
  }
  const count = token.length;
  const letter = library === 'logback' && token[0] === 'u' ? 'y' : token.charAt(0);
  const name = (whole = ''): string => (count > 3 ? whole : whole.slice(0, 3));
  if ('ML'.includes(letter) && count > 2) return (local) => name(MONTHS[local.getUTCMonth()]);
  if (letter === 'E') return (local) => name(DAYS[local.getUTCDay()]);
  if (letter === 'a') return (local) => (local.getUTCHours() < 12 ? 'AM' : 'PM');
  if (letter === 'S' && library === 'logback') {
    return (local) => padded(local.getUTCMilliseconds(), 3).padEnd(count, '0').slice(0, count);
  }
  if (letter === 'z') return zoneNameField(zone);
  if ('XxZ'.includes(letter)) return offsetField(letter, count, library);
  const number = NUMBERS[letter];
  if (number === undefined) throw new Error(`the date letter "${letter}" is not supported`);
  if ('yY'.includes(letter) && count === 2) return (local) => padded(number(local) % 100, 2);
  return (local) => padded(number(local), count);
}

function literalOf(token: string, library: Library): string {
  if (token === "'") throw new Error('a quote in the date format is not closed');
  if (token === "''") return "'";
  if (token.startsWith("'")) return token.slice(1, -1).replaceAll("''", "'");
  // Brackets mark an optional section. It is always printed, since all fields are available.
  return library === 'logback' && '[]'.includes(token) ? '' : token;
}

function offsetField(letter: string, count: number, library: Library): Field {
  const isIso = letter !== 'Z' || (library === 'logback' && count === 5);
  const separator = isIso && count % 2 === 1 && count > 1 ? ':' : '';
  return (_, offsetMs) => {
    if (offsetMs === 0 && isIso && letter !== 'x') return 'Z';
    const text = offsetText(offsetMs, separator);
    const isShort = isIso && count === 1 && (library === 'log4j' || offsetMs % HOUR_MS === 0);
    return isShort ? text.slice(0, 3) : text;
  };
}

function zoneNameField(zone: string): Field {
  if (isFixedZone(zone)) {
    return (_, offsetMs) => (offsetMs === 0 ? zone : `GMT${offsetText(offsetMs, ':')}`);
  }
  const names = new Map<number, string>();
  return (local, offsetMs) => {
    const name =
      names.get(offsetMs) ?? zoneLetters(new Date(local.getTime() - offsetMs), zone || undefined);
    names.set(offsetMs, name);
    return name;
  };
}

function offsetText(offsetMs: number, separator: string): string {
  const minutes = Math.abs(offsetMs) / MINUTE_MS;
  const digits = [Math.floor(minutes / 60), minutes % 60].map((number) => padded(number, 2));
  return `${offsetMs < 0 ? '-' : '+'}${digits.join(separator)}`;
}

function saturdayOf(local: Date): Date {
  return new Date(local.getTime() + (6 - local.getUTCDay()) * DAY_MS);
}

function dayOfYear(local: Date): number {
  return Math.floor((local.getTime() - Date.UTC(local.getUTCFullYear(), 0, 1)) / DAY_MS) + 1;
}

function padded(value: number, count: number): string {
  return String(value).padStart(count, '0');
}
