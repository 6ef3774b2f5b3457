/**
 * Computes the times at which a log file rolls over. The date pattern in the names of the archived
 * files determines the interval. For example, `yyyy-MM-dd` gives one file per day.
 */

import { type DateFormat, dateFormatter } from './date-format.ts';
import { DAY_MS, HOUR_MS, MINUTE_MS, zoneOffset } from './time-zone.ts';

const UNITS = ['second', 'minute', 'hour', 'half-day', 'day', 'week', 'month', 'year'] as const;
const CLOCK_UNITS_MS = { second: 1000, minute: MINUTE_MS, hour: HOUR_MS } as const;

export interface Periods {
  readonly unit: (typeof UNITS)[number];
  readonly zone: string;
}

/** Null if the format has no field that changes with time. */
export function periodsOf(format: DateFormat): Periods | null {
  const text = dateFormatter({ ...format, zone: 'UTC' });
  const unit = UNITS.find((one) => {
    if (one === 'half-day' && format.library === 'logback') return false;
    return text(0) !== text(periodStart({ unit: one, zone: 'UTC' }, 0, 1));
  });
  return unit === undefined ? null : { unit, zone: format.zone };
}

/** The first instant of the period that is `count` periods after the one that contains `ms`. */
export function periodStart({ unit, zone }: Periods, ms: number, count: number): number {
  const offsetAt = zoneOffset(zone);
  const localMs = ms + offsetAt(ms);
  if (unit === 'second' || unit === 'minute' || unit === 'hour') {
    return ms - (localMs % CLOCK_UNITS_MS[unit]) + count * CLOCK_UNITS_MS[unit];
  }
  const local = new Date(localMs);
  const [year, month, day] = [local.getUTCFullYear(), local.getUTCMonth(), local.getUTCDate()];
  const startMs = {
    'half-day': Date.UTC(year, month, day, 12 * (Math.floor(local.getUTCHours() / 12) + count)),
    day: Date.UTC(year, month, day + count),
    week: Date.UTC(year, month, day - local.getUTCDay() + 7 * count),
    month: Date.UTC(year, month + count, 1),
    year: Date.UTC(year + count, 0, 1),
  }[unit];
  if (Number.isNaN(startMs)) return startMs;
  // A change to or from summer time may skip or repeat that local time.
  const instants = [-DAY_MS, DAY_MS].map((awayMs) => startMs - offsetAt(startMs + awayMs));
  return Math.min(...instants.filter((instant) => instant + offsetAt(instant) >= startMs));
}
