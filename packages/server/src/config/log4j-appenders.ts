/**
 * Reads the appenders of a `log4j.properties`, with their layouts and filters. An invalid
 * MaxFileSize or MaxBackupIndex is treated as unlimited, so that no log file is deleted by mistake.
 */

import path from 'node:path';
import { numberedArchives } from './archive-pattern.ts';
import type { LogElement } from './log-element.ts';
import { type LogFiles, substituteLayout } from './log-files.ts';
import { parsePattern } from './log-pattern.ts';
import { periodsOf } from './log-periods.ts';
import {
  type AppenderPlan,
  type Destination,
  type FilterPlan,
  type Layout,
  Level,
  NEUTRAL_FILTER,
  type TimeRolling,
  thresholdFilter,
  type WindowRolling,
} from './log-plan.ts';

/** Log4j's defaults. */
const FILE_BYTES_MAX = 10 * 2 ** 20;
const BACKUP_COUNT = 1;
const DATE_PATTERN = "'.'yyyy-MM-dd";

/** Null if the appender cannot be used. */
export function log4jAppender(
  element: LogElement,
  zone: string,
  files: LogFiles,
): AppenderPlan | null {
  const className = classOf(element);
  if (className === 'varia.NullAppender') {
    element.close();
    return { filters: [], targets: [] };
  }
  const destination = destinationOf(element, zone, files);
  if (destination === null) return null;
  element.allow('immediateflush', /^true$/i);
  element.allow('encoding', /^utf-?8$/i);
  const threshold = element.level('threshold');
  const filters = (element.child('filter')?.children() ?? [])
    .toSorted((one, other) => (one.raw.name < other.raw.name ? -1 : 1))
    .flatMap(filterOf);
  if (threshold !== undefined) filters.unshift(thresholdFilter(threshold));
  return { filters, layout: layoutOf(element, zone), destination };
}

/** The class name, without the prefix `org.apache.log4j.`. */
function classOf(element: LogElement): string {
  return element.text.replace(/^org\.apache\.log4j\./, '');
}

function destinationOf(element: LogElement, zone: string, files: LogFiles): Destination | null {
  const className = classOf(element);
  if (className === '' && element.raw.children.length === 0) {
    element.ignore('a logger names this appender, but it is not defined');
    return null;
  }
  if (className === 'ConsoleAppender' || className === '') {
    if (className === '') element.warn('the appender has no class; writing to the console');
    element.child('follow');
    element.allow('target', /^System\.(?:out|err)$/i);
    return element.child('target')?.text.toLowerCase() === 'system.err' ? 'stderr' : 'stdout';
  }
  if (!className.endsWith('FileAppender')) {
    element.ignore(`the class "${element.text}" is not supported`);
    return null;
  }
  const written = element.child('file')?.text ?? '';
  if (written === '') {
    element.ignore('it names no file');
    return null;
  }
  const file = path.resolve(written);
  let rolling: WindowRolling | TimeRolling | null = null;
  if (className === 'RollingFileAppender') rolling = bySize(element, file);
  else if (className === 'DailyRollingFileAppender') rolling = byDate(element, file, zone);
  else if (className !== 'FileAppender') {
    element.warn(
      `the class "${element.text}" is not supported; the file is written but not rolled`,
    );
  }
  element.allow('bufferedio', /^false$/i);
  return files.add({ path: file, appends: element.flag('append', true), rolling }, element);
}

function bySize(element: LogElement, file: string): WindowRolling {
  const name = element.child('maxfilesize') === undefined ? 'maximumfilesize' : 'maxfilesize';
  const bytes = element.bytes(name, 1);
  const count = element.count('maxbackupindex');
  return {
    kind: 'window',
    archives: numberedArchives(file),
    size: { bytesMax: bytes === null ? Infinity : (bytes ?? FILE_BYTES_MAX), checkMs: 0 },
    indexMin: 1,
    indexMax: count === null ? Infinity : (count ?? BACKUP_COUNT),
    rollsAfterWrite: true,
  };
}

function byDate(element: LogElement, file: string, zone: string): TimeRolling | null {
  const option = element.child('datepattern');
  const format = { library: 'log4j', pattern: option?.text ?? DATE_PATTERN, zone } as const;
  try {
    const periods = periodsOf(format);
    if (periods === null) throw new Error('it contains no date');
    const archives = { parts: [file, format], compression: '', periods } as const;
    const keepsAll = { periodsMax: 0, totalBytesMax: 0, cleansOnStart: false };
    return { kind: 'time', archives, size: null, ...keepsAll };
  } catch (error) {
    option?.ignore(`${(error as Error).message}; the file is not rolled`);
    return null;
  }
}

function filterOf(filter: LogElement): FilterPlan[] {
  const onMatch = (): 'accept' | 'deny' => (filter.flag('acceptonmatch', true) ? 'accept' : 'deny');
  switch (classOf(filter)) {
    case 'varia.DenyAllFilter':
      return [{ ...NEUTRAL_FILTER, onMatch: 'deny' }];
    case 'varia.LevelMatchFilter': {
      const level = filter.level('leveltomatch') ?? Level.OFF;
      return [{ ...NEUTRAL_FILTER, levelMin: level, levelMax: level, onMatch: onMatch() }];
    }
    case 'varia.StringMatchFilter': {
      const text = filter.child('stringtomatch')?.exactText('log4j');
      return text === undefined ? [] : [{ ...NEUTRAL_FILTER, text, onMatch: onMatch() }];
    }
    case 'varia.LevelRangeFilter':
      return [
        {
          ...NEUTRAL_FILTER,
          levelMin: filter.level('levelmin') ?? Level.ALL,
          levelMax: filter.level('levelmax') ?? Level.OFF,
          onMatch: filter.flag('acceptonmatch', false) ? 'accept' : 'neutral',
          onMismatch: 'deny',
        },
      ];
    default:
      filter.ignore(`the class "${filter.text}" is not supported`);
      return [];
  }
}

function layoutOf(appender: LogElement, zone: string): Layout {
  const layout = appender.child('layout');
  if (layout === undefined) {
    if (appender.text !== '') appender.warn('it has no layout; using the default format');
    return 'default';
  }
  const className = classOf(layout);
  if (!/^(?:|SimpleLayout|(?:Enhanced)?PatternLayout)$/.test(className)) {
    return substituteLayout(layout, layout.text);
  }
  const isSimple = className === 'SimpleLayout';
  const pattern = isSimple ? undefined : layout.child('conversionpattern');
  return parsePattern(pattern?.exactText('log4j') ?? (isSimple ? '%p - %m%n' : '%m%n'), {
    library: 'log4j',
    isEnhanced: className === 'EnhancedPatternLayout',
    zone,
    property: () => undefined,
    warn: (problem) => pattern?.warn(problem),
  });
}
