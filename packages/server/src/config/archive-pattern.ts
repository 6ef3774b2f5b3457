/**
 * Parses the file name pattern for rotated server and audit logs (logback's `fileNamePattern`). In
 * `logs/audit.%d{yyyy-MM-dd}.%i.log.gz`, for example, `%d` stands for a date and `%i` for an index.
 * When the server renames or deletes old logs, it touches only files that match the pattern.
 */

import path from 'node:path';
import { type DateFormat, dateFormatter } from './date-format.ts';
import { type Periods, periodsOf } from './log-periods.ts';
import { isZone } from './time-zone.ts';

/** Literal text, a date, or the index with its minimum number of digits. */
type Part = string | DateFormat | number;

export interface ArchivePattern {
  /** The parts of the absolute path, without the compression suffix. */
  readonly parts: readonly Part[];
  readonly compression: '' | '.gz' | '.zip';
  /** Null without a date. */
  readonly periods: Periods | null;
}

const TOKEN = /%d(?![a-zA-Z])(?:\{([^}]*)\})?|%(\d?\d?)i(?![a-zA-Z])|\\%|%|[^%\\]+|\\/g;

/** Parses logback's `fileNamePattern`; throws an Error that says what is wrong with it. */
export function parseArchivePattern(text: string, defaultZone: string): ArchivePattern {
  const compression = (['.gz', '.zip'] as const).find((suffix) => text.endsWith(suffix)) ?? '';
  const parts: Part[] = path.isAbsolute(text) ? [] : [`${path.resolve()}/`];
  let periods: Periods | null = null;
  const stem = text.slice(0, text.length - compression.length);
  for (const [token, options = '', digits] of stem.matchAll(TOKEN)) {
    if (token === '%') throw new Error('only %d and %i are allowed in <fileNamePattern>');
    if (digits !== undefined) parts.push(Number(digits));
    else if (!token.startsWith('%')) parts.push(token === '\\%' ? '%' : token);
    else {
      const [pattern, ...more] = options.split(',').map((option) => option.trim());
      const zone = more.find((option) => option.toLowerCase() !== 'aux') ?? defaultZone;
      if (!isZone(zone)) throw new Error(`the time zone "${zone}" is unknown`);
      const unquoted = pattern?.replace(/^(["'])([^"']*)\1$/, '$2') || 'yyyy-MM-dd';
      const format: DateFormat = { library: 'logback', pattern: unquoted, zone };
      const implied = periodsOf(format);
      if (!more.some((option) => option.toLowerCase() === 'aux')) periods ??= implied;
      parts.push(format);
    }
  }
  return { parts, compression, periods };
}

/** `file.1`, `file.2` and so on. */
export function numberedArchives(file: string): ArchivePattern {
  return { parts: [`${file}.`, 0], compression: '', periods: null };
}

export function hasIndex({ parts }: ArchivePattern): boolean {
  return parts.some((part) => typeof part === 'number');
}

/** Returns the name of an archive without the suffix of the compression. */
export type ArchiveNamer = (ms: number, index: number | string) => string;

export function archiveNamer({ parts }: ArchivePattern): ArchiveNamer {
  const writers = parts.map((part): ArchiveNamer => {
    if (typeof part === 'string') return () => part;
    if (typeof part === 'object') return dateFormatter(part);
    return (_, index) => (typeof index === 'string' ? index : String(index).padStart(part, '0'));
  });
  return (ms, index) => path.normalize(writers.map((write) => write(ms, index)).join(''));
}
