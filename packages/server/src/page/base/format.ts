/** Formats numbers, times and binary data for display in the web console. */

const HEX_ROW_BYTES = 16;
const DATE = new Intl.DateTimeFormat('sv', { dateStyle: 'short', timeStyle: 'medium' });

export function countText(count: number | null): string {
  return count === null ? '–' : Math.round(count).toLocaleString('en');
}

/** `2026-12-24 10:00:05`, in the browser's time zone. */
export function dateText(timeMs: number): string {
  return Number.isNaN(new Date(timeMs).getTime()) ? '–' : DATE.format(timeMs);
}

/** `10:00:05` */
export function timeText(timeMs: number): string {
  return dateText(timeMs).slice(-'10:00:05'.length);
}

export function ageText(sinceMs: number): string {
  const seconds = Math.max(0, Math.round((Date.now() - sinceMs) / 1000));
  if (seconds < 120) return `${seconds} s`;
  if (seconds < 7200) return `${Math.floor(seconds / 60)} min`;
  const hours = Math.floor(seconds / 3600);
  return hours < 48 ? `${hours} h` : `${Math.floor(hours / 24)} days`;
}

/** Rows of byte pairs, for editing and comparing. */
export function hexRows(hex: string): string[] {
  const rows = hex.replaceAll(/\s/g, '').match(new RegExp(`.{1,${2 * HEX_ROW_BYTES}}`, 'g')) ?? [];
  return rows.map((row) => row.replaceAll(/..(?=.)/g, '$& '));
}

/** Formats rows of an offset, the bytes in hex, and their printable characters. */
export function hexDump(hex: string): string {
  const lines = hexRows(hex).map((row, index) => {
    const codes = row.split(' ').map((pair) => Number.parseInt(pair, 16));
    const text = String.fromCharCode(...codes).replaceAll(/[^ -~]/g, '·');
    const offset = (index * HEX_ROW_BYTES).toString(16).padStart(6, '0');
    return `${offset}  ${row.padEnd(3 * HEX_ROW_BYTES)} ${text}`;
  });
  return lines.join('\n');
}
