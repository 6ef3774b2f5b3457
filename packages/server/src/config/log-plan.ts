/**
 * LogPlan is the parsed form of a `logback.xml` or a `log4j.properties`: its loggers, appenders and
 * files, as plain data. Building a LogPlan never opens or changes a log file.
 */

import type { ArchivePattern } from './archive-pattern.ts';
import type { Pattern } from './log-pattern.ts';

/** The levels of both libraries, in ascending order. */
export const Level = {
  ALL: 0,
  TRACE: 1,
  DEBUG: 2,
  INFO: 3,
  WARN: 4,
  ERROR: 5,
  FATAL: 6,
  OFF: 7,
} as const;

export type Verdict = 'accept' | 'neutral' | 'deny';

/** An event matches if its level is in the range and its message contains the text. */
export interface FilterPlan {
  /** `zabra.logLevel` overrides thresholds, but not other filters. */
  readonly isThreshold: boolean;
  readonly levelMin: number;
  readonly levelMax: number;
  readonly text: string;
  readonly onMatch: Verdict;
  readonly onMismatch: Verdict;
}

export interface SizeLimit {
  readonly bytesMax: number;
  /** Minimum time between two checks of the size; 0 checks it for every line. */
  readonly checkMs: number;
}

/** Archives are numbered, and each rollover moves them up by one. */
export interface WindowRolling {
  readonly kind: 'window';
  readonly archives: ArchivePattern;
  readonly size: SizeLimit;
  readonly indexMin: number;
  /** If this is less than `indexMin`, no archive is kept. */
  readonly indexMax: number;
  /** Log4j rolls after the line that fills the file, logback before the next line. */
  readonly rollsAfterWrite: boolean;
}

/** Archives are named by their period, and by an index if there is a size limit. */
export interface TimeRolling {
  readonly kind: 'time';
  readonly archives: ArchivePattern;
  readonly size: SizeLimit | null;
  /** Past periods whose archives are kept; 0 keeps all. */
  readonly periodsMax: number;
  /** 0 for no limit. */
  readonly totalBytesMax: number;
  readonly cleansOnStart: boolean;
}

export interface LogFilePlan {
  /** Absolute. Null if the active file is named by the pattern of the archives. */
  readonly path: string | null;
  /** If false, the file is truncated at startup. */
  readonly appends: boolean;
  readonly rolling: WindowRolling | TimeRolling | null;
}

/** `default` is ZooKeeper's standard line format. */
export type Layout = Pattern | 'json' | 'default';

export type Destination = 'stdout' | 'stderr' | LogFilePlan;

export interface OutputAppender {
  readonly filters: readonly FilterPlan[];
  readonly layout: Layout;
  /** Appenders that name the same file share one object. */
  readonly destination: Destination;
}

/** An asynchronous appender. If it has no targets, it discards all events. */
export interface ForwardingAppender {
  readonly filters: readonly FilterPlan[];
  readonly targets: readonly AppenderPlan[];
}

export type AppenderPlan = OutputAppender | ForwardingAppender;

export interface LoggerPlan {
  /** Null inherits the level; a root logger without one passes everything. */
  readonly level: number | null;
  readonly isAdditive: boolean;
  /** Null represents an appender that is referenced but cannot be used. */
  readonly appenders: readonly (AppenderPlan | null)[];
}

export interface LogPlan {
  /** By name; the root logger has the name `ROOT_LOGGER`. */
  readonly loggers: ReadonlyMap<string, LoggerPlan>;
  /** Applies to all loggers: `log4j.threshold`. */
  readonly threshold: number;
  /** `zabra.logLevel`, if it is set. */
  readonly forcedLevel: number | null;
  /** Audit files without which the server does not start. */
  readonly requiredFiles: readonly string[];
  /** Warnings about settings that were ignored or replaced. */
  readonly warnings: readonly string[];
  /** The warnings about files that could not be read at all. */
  readonly faults?: readonly string[];
}

export const ROOT_LOGGER = '';

/** Without any appender, everything goes to standard output. */
export const DEFAULT_LOG_PLAN: LogPlan = {
  loggers: new Map([[ROOT_LOGGER, { level: null, isAdditive: true, appenders: [] }]]),
  threshold: Level.ALL,
  forcedLevel: null,
  requiredFiles: [],
  warnings: [],
};

export function unreadableText(file: string, { message }: Error): string {
  return `Cannot read the logging configuration "${file}": ${message}`;
}

export function levelNamed(word: string): number | undefined {
  const name = word.trim().toUpperCase();
  return Object.hasOwn(Level, name) ? Level[name as keyof typeof Level] : undefined;
}

/** Matches every event and decides nothing; the base of all filters. */
export const NEUTRAL_FILTER: FilterPlan = {
  isThreshold: false,
  levelMin: Level.ALL,
  levelMax: Level.OFF,
  text: '',
  onMatch: 'neutral',
  onMismatch: 'neutral',
};

export function thresholdFilter(levelMin: number): FilterPlan {
  return { ...NEUTRAL_FILTER, isThreshold: true, levelMin, onMismatch: 'deny' };
}
