/**
 * Resolves the time zone names that Java accepts: regions such as `Europe/Berlin`, and fixed
 * offsets such as `GMT+8` or `+05:30`. An empty name means this machine's time zone.
 */

import { orElse } from './attempt.ts';

export const MINUTE_MS = 60_000;
export const HOUR_MS = 60 * MINUTE_MS;
export const DAY_MS = 24 * HOUR_MS;

/** Returns the offset of local time from UTC at an instant, in milliseconds. */
export type ZoneOffset = (ms: number) => number;

const FIXED = /^(?:GMT|UTC|UT)?([+-])([01]?\d)(?::?([0-5]\d))?$/;
const zones = new Map<string, ZoneOffset>();

/** Throws a RangeError for an unknown name. */
export function zoneOffset(zone: string): ZoneOffset {
  const offset = zones.get(zone) ?? makeOffset(zone);
  zones.set(zone, offset);
  return offset;
}

export function isZone(zone: string): boolean {
  return orElse(null, () => zoneOffset(zone)) !== null;
}

export function isFixedZone(zone: string): boolean {
  return fixedOffsetMs(zone) !== null;
}

function fixedOffsetMs(zone: string): number | null {
  if (/^(?:Z|UTC?|GMT)$/.test(zone)) return 0;
  const [, sign, hours, minutes = 0] = FIXED.exec(zone) ?? [];
  if (sign === undefined) return null;
  return (sign === '-' ? -1 : 1) * (Number(hours) * HOUR_MS + Number(minutes) * MINUTE_MS);
}

function makeOffset(zone: string): ZoneOffset {
  if (zone === '') return (ms) => -new Date(ms).getTimezoneOffset() * MINUTE_MS;
  const fixedMs = fixedOffsetMs(zone);
  if (fixedMs !== null) return () => fixedMs;
  const format = new Intl.DateTimeFormat('en-US', { timeZone: zone, timeZoneName: 'longOffset' });
  // A lookup is slow, and offsets change only at full minutes.
  let minute = Number.NaN;
  let offsetMs = 0;
  return (ms) => {
    if (Math.floor(ms / MINUTE_MS) === minute) return offsetMs;
    minute = Math.floor(ms / MINUTE_MS);
    offsetMs = fixedOffsetMs(/GMT[+-]\d\d:\d\d/.exec(format.format(ms))?.[0] ?? 'GMT') ?? 0;
    return offsetMs;
  };
}
