/**
 * Reads the policies in `logback.xml` that determine when a `RollingFileAppender` starts a new log
 * file, and which old files it keeps. If a policy cannot be parsed, rollover is disabled, so that
 * no log file is deleted by mistake.
 */

import {
  type ArchivePattern,
  hasIndex,
  numberedArchives,
  parseArchivePattern,
} from './archive-pattern.ts';
import type { LogElement } from './log-element.ts';
import type { SizeLimit, TimeRolling, WindowRolling } from './log-plan.ts';
import { DAY_MS, HOUR_MS, MINUTE_MS } from './time-zone.ts';

type ClassOf = (element: LogElement) => string;

/** Logback's defaults. */
const FILE_BYTES_MAX = 10 * 2 ** 20;
const INDEX_MAX = 7;
const DURATION = /^(\d+(?:\.\d+)?)\s*(|milli(?:second)?|seconde?|minute|hour|day)s?$/;
const DURATION_UNITS_MS: Readonly<Record<string, number>> = {
  sec: 1000,
  min: MINUTE_MS,
  hou: HOUR_MS,
  day: DAY_MS,
};

export function logbackRolling(
  appender: LogElement,
  file: string | null,
  zone: string,
  classOf: ClassOf,
): WindowRolling | TimeRolling | null {
  const policy = appender.child('rollingpolicy');
  if (policy === undefined) {
    appender.warn('it has no <rollingPolicy>, so the file is not rolled');
    return null;
  }
  try {
    const className = classOf(policy);
    const text = policy.child('filenamepattern')?.text ?? '';
    const archives = text === '' ? null : parseArchivePattern(text, zone);
    if (text.endsWith('.xz')) policy.warn('xz is not supported, so archives are not compressed');
    if (className === 'FixedWindowRollingPolicy') {
      if (file === null) throw new Error('the appender has no <file>');
      if (archives === null) policy.warn(`it has no <fileNamePattern>; using "${file}.%i"`);
      return windowRolling(appender, policy, archives ?? numberedArchives(file), classOf);
    }
    if (!/^(?:SizeAnd)?TimeBasedRollingPolicy$/.test(className)) {
      throw new Error(`the class "${className}" is not supported`);
    }
    if (archives === null || archives.periods === null) {
      throw new Error('expected a <fileNamePattern> with a date (%d)');
    }
    return timeRolling(policy, archives, classOf);
  } catch (error) {
    policy.ignore(`${(error as Error).message}; the file is not rolled`);
    return null;
  }
}

function windowRolling(
  appender: LogElement,
  policy: LogElement,
  archives: ArchivePattern,
  classOf: ClassOf,
): WindowRolling {
  if (!hasIndex(archives) || archives.parts.some((part) => typeof part === 'object')) {
    throw new Error('expected a <fileNamePattern> with %i and without %d');
  }
  const trigger = appender.child('triggeringpolicy');
  if (trigger === undefined || classOf(trigger) !== 'SizeBasedTriggeringPolicy') {
    trigger?.close();
    throw new Error('expected a <triggeringPolicy> of the class SizeBasedTriggeringPolicy');
  }
  const indexMin = policy.count('minindex') ?? 1;
  const written = policy.count('maxindex');
  const indexMax = written === null ? Infinity : (written ?? INDEX_MAX);
  if (indexMax < indexMin) policy.warn('maxIndex is below minIndex; one archive is kept');
  return {
    kind: 'window',
    archives,
    size: sizeLimit(trigger, FILE_BYTES_MAX),
    indexMin,
    indexMax: Math.max(indexMin, indexMax),
    rollsAfterWrite: false,
  };
}

function timeRolling(policy: LogElement, archives: ArchivePattern, classOf: ClassOf): TimeRolling {
  let sized = classOf(policy) === 'SizeAndTimeBasedRollingPolicy' ? policy : undefined;
  // The older syntax for rolling by both size and time.
  const nested = sized ?? policy.child('timebasedfilenamingandtriggeringpolicy');
  if (sized === undefined && nested !== undefined) {
    if (classOf(nested).startsWith('SizeAndTimeBased')) sized = nested;
    else if (!classOf(nested).startsWith('DefaultTimeBased')) nested.ignore();
  }
  let size = sized === undefined ? null : sizeLimit(sized, Infinity);
  if (!hasIndex(archives) && size !== null) {
    policy.warn('the <fileNamePattern> has no %i, so the file is rolled only by time');
    size = null;
  } else if (hasIndex(archives) && sized?.child('maxfilesize') === undefined) {
    policy.warn(
      'the pattern has %i but no <maxFileSize> is set, so the file is rolled only by time',
    );
  }
  const periodsMax = policy.count('maxhistory') ?? 0;
  let totalBytesMax = policy.bytes('totalsizecap', 0) ?? 0;
  const isBelowOneFile = size !== null && totalBytesMax < size.bytesMax;
  if (totalBytesMax > 0 && (periodsMax === 0 || isBelowOneFile)) {
    const reason = periodsMax === 0 ? 'it needs <maxHistory>' : 'it is below <maxFileSize>';
    policy.child('totalsizecap')?.ignore(reason);
    totalBytesMax = 0;
  }
  const cleansOnStart = policy.flag('cleanhistoryonstart', false);
  return { kind: 'time', archives, size, periodsMax, totalBytesMax, cleansOnStart };
}

function sizeLimit(element: LogElement, defaultBytes: number): SizeLimit {
  const bytes = element.bytes('maxfilesize', 1);
  const increment = element.child('checkincrement');
  const [, number, unit = ''] = DURATION.exec(increment?.text.toLowerCase() ?? '0') ?? [];
  if (number === undefined) increment?.ignore('expected a duration such as "10 seconds"');
  return {
    bytesMax: bytes === null ? Infinity : (bytes ?? defaultBytes),
    checkMs: Number(number ?? 0) * (DURATION_UNITS_MS[unit.slice(0, 3)] ?? 1),
  };
}
