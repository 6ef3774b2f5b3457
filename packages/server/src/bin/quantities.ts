/** The one parser each for counts, durations, sizes and times on the command line. */

import { InvalidArgumentError } from 'commander';

const UNIT_SECONDS: Readonly<Record<string, number>> = { '': 1, s: 1, m: 60, h: 3600, d: 86_400 };
const DAY_MS = 86_400_000;
const DURATION_DAYS_MAX = 36_500;
const DATE = /(\d{4}-\d\d-\d\d)(?:[T ](?=\d)|$)/;
const CLOCK = /(\d\d:\d\d)(?::(\d\d)(?:[.,](\d{1,9}))?)? ?(Z|[+-]\d\d(?::?\d\d)?)?/;
const TIME = new RegExp(`^(?:${DATE.source})?(?:${CLOCK.source})?$`, 'i');

function refuse(text: string, expected: string): never {
  throw new InvalidArgumentError(`It is "${text}", expected ${expected}`);
}

export function parseCount(text: string): number {
  return /^\d{1,15}$/.test(text) ? Number(text) : refuse(text, 'a whole number');
}

/** `90`, `90s`, `30m`, `1h` or `7d`, in seconds. */
export function parseSeconds(text: string): number {
  const [, count, unit = ''] = /^(\d{1,12})([smhd]?)$/.exec(text) ?? [];
  const seconds = Number(count) * (UNIT_SECONDS[unit] ?? 0);
  if (seconds * 1000 <= DURATION_DAYS_MAX * DAY_MS) return seconds;
  return refuse(text, `a duration such as 90s, 30m, 1h or 7d, at most ${DURATION_DAYS_MAX}d`);
}

/** `500`, `64k`, `10m` or `2g`, in bytes; `KiB` and the like mean the same. */
export function parseBytes(text: string): number {
  const [, count, unit = ''] = /^(\d{1,15})(?:([kmg])(?:ib)?)?$/i.exec(text) ?? [];
  const bytes = Number(count) * 1024 ** ['', 'k', 'm', 'g'].indexOf(unit.toLowerCase());
  return Number.isSafeInteger(bytes) ? bytes : refuse(text, 'a size such as 500, 64k or 10m');
}

/**
 * ISO 8601, in ms since 1970. A time without a date is today's, and one without an offset is local.
 * A string says why the text does not name exactly one instant.
 */
export function parseTime(text: string, nowMs: number): number | string {
  const [, date, minute, second = '00', fraction = '', zone] = TIME.exec(text) ?? [];
  if (date === undefined && minute === undefined) return 'it is not a time';
  const zoneMs = zone === undefined ? null : offsetOfZone(zone);
  if (Number.isNaN(zoneMs)) return 'there is no such offset';
  const today = new Date(nowMs + (zoneMs ?? localOffsetMs(nowMs))).toISOString().slice(0, 10);
  const ms = fraction.padEnd(3, '0').slice(0, 3);
  const wall = `${date ?? today}T${minute ?? '00:00'}:${second}.${ms}Z`;
  const wallMs = Date.parse(wall);
  // Date.parse takes 30 February for a day in March.
  if (Number.isNaN(wallMs) || new Date(wallMs).toISOString() !== wall) {
    return 'there is no such date or time';
  }
  if (zoneMs !== null) return wallMs - zoneMs;
  const offsets = new Set([wallMs - DAY_MS, wallMs + DAY_MS].map(localOffsetMs));
  const [first, other] = [...offsets].filter((offset) => localOffsetMs(wallMs - offset) === offset);
  if (first === undefined) return 'the local clock skips that time';
  return other === undefined ? wallMs - first : 'that local time occurs twice; add its offset';
}

function offsetOfZone(zone: string): number {
  const [, sign = '+', hours = '0', minutes = '0'] = /^([+-])(\d\d):?(\d\d)?$/.exec(zone) ?? [];
  if (Number(hours) > 23 || Number(minutes) > 59) return Number.NaN;
  return (sign === '-' ? -60_000 : 60_000) * (Number(hours) * 60 + Number(minutes));
}

function localOffsetMs(timeMs: number): number {
  return -60_000 * new Date(timeMs).getTimezoneOffset();
}

export function timeText(timeMs: number): string {
  return new Date(timeMs).toISOString();
}
