/**
 * Formats dates as ZooKeeper's shell and servers do, in the local time zone: `Mon Nov 23 19:34:27
 * UTC 2026` (operations.md 1.4, 4.5).
 */

/** A zone's abbreviation (CET, JST) is known only to locales of countries in that zone. */
const LOCALES = ['en-US', 'en-GB', 'en-AU', 'en-IN', 'en-NZ', 'en-ZA', 'ja-JP'];

/** The abbreviations by offset and long name of the zone. A lookup takes up to a millisecond. */
const LETTERS = new Map<string, string>();

export function dateText(ms: number): string {
  const date = new Date(ms);
  const [weekday, month, day] = date.toDateString().split(' ');
  const [time, zone = ''] = date.toTimeString().split(' GMT');
  const letters = LETTERS.get(zone) ?? zoneLetters(date);
  LETTERS.set(zone, letters);
  return `${weekday} ${month} ${day} ${time} ${letters} ${date.getFullYear()}`;
}

/** The time zone abbreviation, such as `CET`. The default zone is this machine's. */
export function zoneLetters(date: Date, timeZone?: string): string {
  // Try the locales one at a time, because each lookup is expensive.
  for (const locale of LOCALES) {
    const name = zoneName(locale, date, timeZone);
    if (!/^GMT.|^UTC./.test(name)) return name;
  }
  return zoneName('en-US', date, timeZone);
}

function zoneName(locale: string, date: Date, timeZone: string | undefined): string {
  const format = new Intl.DateTimeFormat(locale, { timeZone, timeZoneName: 'short' });
  const parts = format.formatToParts(date);
  return parts.find(({ type }) => type === 'timeZoneName')?.value ?? 'UTC';
}
