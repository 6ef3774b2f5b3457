/**
 * LogRouter passes each log event through the hierarchy of loggers to the matching appenders, and
 * formats the event for each appender. The route is computed once per event source. The router does
 * not use files or clocks.
 */

import { type Pattern, parsePattern } from '../../config/log-pattern.ts';
import {
  type AppenderPlan,
  type Destination,
  type FilterPlan,
  type Layout,
  Level,
  type LogFilePlan,
  type LogPlan,
  ROOT_LOGGER,
} from '../../config/log-plan.ts';
import { logFilesOf } from '../../config/log-reload.ts';
import {
  AUDIT_PACKAGE,
  auditLoggerOf,
  effectiveLevel,
  lineageOf,
  loggerNameOf,
} from '../../config/logger-names.ts';
import type { LogEvent } from '../../peer/api/ready.ts';
import { AUDIT_SOURCE } from '../../peer/clients/audit-log.ts';
import { patternLayout, type Render } from './log-layout.ts';
import { jsonLine } from './log-lines.ts';

export interface RouterOptions {
  readonly plan: LogPlan;
  /** `json` replaces every layout, except in the audit logger's own files. */
  readonly format: 'log4j' | 'json';
  /** Empty for a server that has no `myid`. */
  readonly myid: string;
  readonly startMs: number;
}

/** An appender that writes output, with the filters of all appenders that forward to it. */
interface Leaf {
  readonly chains: readonly (readonly FilterPlan[])[];
  readonly layout: Layout;
  readonly destination: Destination;
}

interface Target {
  readonly levelMin: number;
  readonly chains: Leaf['chains'];
  readonly render: Render;
  readonly destination: Destination;
}

const LEVELS = { debug: Level.DEBUG, info: Level.INFO, warn: Level.WARN, error: Level.ERROR };
/** The line format of ZooKeeper's default configuration (operations.md 6.1 and 6.3). */
const DEFAULT_PATTERN = '%d [myid:%X{myid}] - %-5p [%t:%C{1}@%L] - %m%n';
const AUDIT_PATTERN = '%d %p %c{2}: %m%n';
/** For events that would be lost because an appender is missing or not supported. */
const FALLBACK: Leaf = { chains: [], layout: 'default', destination: 'stdout' };

export class LogRouter {
  /** Every file that the plan's loggers write. */
  readonly files: readonly LogFilePlan[];
  readonly #options: RouterOptions;
  readonly #routes = new Map<string, readonly Target[]>();

  constructor(options: RouterOptions) {
    this.#options = options;
    this.files = logFilesOf(options.plan);
  }

  /** The lines for each destination, in the order of the events. */
  route(events: readonly LogEvent[], wallMs: number): Map<Destination, string[]> {
    const output = new Map<Destination, string[]>();
    for (const event of events) {
      const level = LEVELS[event.level];
      for (const { levelMin, chains, render, destination } of this.#routeOf(event.source)) {
        if (level < levelMin) continue;
        if (!chains.every((filters) => passes(filters, level, event.message))) continue;
        const lines = output.get(destination);
        if (lines === undefined) output.set(destination, [render(event, wallMs)]);
        else lines.push(render(event, wallMs));
      }
    }
    return output;
  }

  #routeOf(source: string): readonly Target[] {
    let route = this.#routes.get(source);
    if (route === undefined) {
      route = this.#makeRoute(source);
      this.#routes.set(source, route);
    }
    return route;
  }

  #makeRoute(source: string): Target[] {
    const { loggers } = this.#options.plan;
    const name = source === AUDIT_SOURCE ? auditLoggerOf(loggers) : loggerNameOf(source);
    const targets: Target[] = [];
    let hasAppender = false;
    let expectsAppender = false;
    for (const owner of lineageOf(name)) {
      const logger = loggers.get(owner);
      if (logger === undefined) continue;
      const leaves = logger.appenders.flatMap(leavesOf);
      targets.push(...leaves.map((leaf) => this.#targetOf(leaf, name, owner)));
      hasAppender ||= logger.appenders.some((appender) => appender !== null);
      expectsAppender ||= owner === ROOT_LOGGER || logger.appenders.length > 0;
      if (!logger.isAdditive) break;
    }
    return expectsAppender && !hasAppender
      ? [this.#targetOf(FALLBACK, name, ROOT_LOGGER)]
      : targets;
  }

  /** `owner` is the logger that the appender is attached to. */
  #targetOf(leaf: Leaf, logger: string, owner: string): Target {
    const { chains, layout, destination } = leaf;
    const { plan, format, myid, startMs } = this.#options;
    const isAuditFile = owner.startsWith(AUDIT_PACKAGE) && typeof destination !== 'string';
    const forcedLevel = isAuditFile ? null : plan.forcedLevel;
    const isJson = layout === 'json' || (format === 'json' && !isAuditFile);
    const pattern = typeof layout === 'string' ? defaultPattern(isAuditFile) : layout;
    const context = { logger, isAudit: logger.startsWith(AUDIT_PACKAGE), myid, startMs };
    const applies = (filter: FilterPlan): boolean => forcedLevel === null || !filter.isThreshold;
    const level = effectiveLevel(plan.loggers, logger, leaf === FALLBACK ? Level.INFO : Level.ALL);
    return {
      levelMin: forcedLevel ?? Math.max(plan.threshold, level),
      chains: chains.map((filters) => filters.filter(applies)),
      render: isJson ? (event, ms) => jsonLine(event, ms, myid) : patternLayout(pattern, context),
      destination,
    };
  }
}

function defaultPattern(isAuditFile: boolean): Pattern {
  const context = { library: 'log4j', zone: '', property: () => '', warn: () => {} } as const;
  return parsePattern(isAuditFile ? AUDIT_PATTERN : DEFAULT_PATTERN, context);
}

function leavesOf(appender: AppenderPlan | null): Leaf[] {
  if (appender === null) return [];
  const { filters } = appender;
  if ('destination' in appender) return [{ ...appender, chains: [filters] }];
  const leaves = appender.targets.flatMap(leavesOf);
  return leaves.map((leaf) => ({ ...leaf, chains: [filters, ...leaf.chains] }));
}

/** The first filter that is not neutral decides. */
function passes(filters: readonly FilterPlan[], level: number, message: string): boolean {
  for (const { levelMin, levelMax, text, onMatch, onMismatch } of filters) {
    const matches = level >= levelMin && level <= levelMax && message.includes(text);
    const verdict = matches ? onMatch : onMismatch;
    if (verdict !== 'neutral') return verdict === 'accept';
  }
  return true;
}
