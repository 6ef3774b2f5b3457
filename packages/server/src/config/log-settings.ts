/**
 * Loads this server's logging configuration from a `logback.xml` or, if there is none, from a
 * `log4j.properties`. Without either file, the server logs to standard output. A problem in these
 * files causes a warning, and prevents startup only if it would lose audit lines.
 */

import fs from 'node:fs';
import path from 'node:path';
import process from 'node:process';
import { orElse } from './attempt.ts';
import { auditFiles, whyAuditIsHidden } from './audit-level.ts';
import { ConfigError } from './config-error.ts';
import type { ConfigValues } from './config-values.ts';
import { BUILT_IN } from './java-properties.ts';
import type { LogSurroundings } from './log-element.ts';
import { hasEntry } from './log-flags.ts';
import { DEFAULT_LOG_PLAN, type LogPlan, levelNamed, unreadableText } from './log-plan.ts';
import { log4jPlan } from './log4j-file.ts';
import { logbackPlan, pathOfUrl } from './logback-file.ts';
import { isZone } from './time-zone.ts';

const READERS = [
  ['logback.configurationFile', logbackPlan],
  ['log4j.configuration', log4jPlan],
] as const;

export function logSettings(values: ConfigValues): LogPlan {
  const warnings: string[] = [];
  const plan = readPlan(values, warnings);
  const isAudited = values.get('audit.enable');
  const level = values.has('zabra.logLevel') ? levelNamed(values.get('zabra.logLevel')) : undefined;
  const forcedLevel = level ?? null;
  const hidden = isAudited ? whyAuditIsHidden({ ...plan, forcedLevel }) : null;
  if (hidden !== null) throw new ConfigError(hidden);
  for (const warning of warnings) values.warn(warning);
  const requiredFiles = isAudited ? auditFiles(plan) : [];
  return { ...plan, forcedLevel, requiredFiles, warnings };
}

export function logConfigFiles(values: ConfigValues): string[] {
  const places = READERS.map(([key]) => values.get(key)).filter((place) => place !== '');
  return places.map((place) => locate(place, values.configFile));
}

/** Uses the first file that has an appender, or else the levels of the first readable file. */
function readPlan(values: ConfigValues, warnings: string[]): LogPlan {
  const plans: LogPlan[] = [];
  const faults: string[] = [];
  for (const key of ['log4j.configurationFile', 'log4j2.configurationFile']) {
    if (values.property(key) === undefined) continue;
    warnings.push(`Logging configuration: ignoring -D${key}: Log4j 2 is not supported`);
  }
  for (const [key, read] of READERS) {
    if (values.get(key) === '') continue;
    const file = locate(values.get(key), values.configFile);
    if (plans.some(hasAppender)) {
      warnings.push(`Logging configuration: ignoring "${file}": logback.xml takes precedence`);
      continue;
    }
    const xml = path.join(path.dirname(file), 'log4j.xml');
    if (path.basename(file) === 'log4j.properties' && hasEntry(xml)) {
      warnings.push(`Logging configuration: ignoring "${xml}": its format is not supported`);
    }
    try {
      const plan = read(file, surroundingsOf(values, warnings));
      warnings.push(...plan.warnings);
      faults.push(...(plan.faults ?? []));
      plans.push(plan);
    } catch (error) {
      const fault = unreadableText(file, error as Error);
      warnings.push(fault);
      faults.push(fault);
    }
  }
  return { ...(plans.find(hasAppender) ?? plans[0] ?? DEFAULT_LOG_PLAN), faults };
}

function hasAppender({ loggers }: LogPlan): boolean {
  return [...loggers.values()].some(({ appenders }) => appenders.some((one) => one !== null));
}

/** A plain name may be on ZooKeeper's class path, which starts with the directory of zoo.cfg. */
function locate(place: string, configFile: string | null): string {
  const file = pathOfUrl(place);
  if (configFile === null || fs.existsSync(file)) return file;
  const beside = path.resolve(path.dirname(configFile), file);
  return fs.existsSync(beside) ? beside : file;
}

function surroundingsOf(values: ConfigValues, warnings: string[]): LogSurroundings {
  const zone = values.property('user.timezone') ?? '';
  if (!isZone(zone)) warnings.push(`Logging configuration: user.timezone "${zone}" is unknown`);
  return {
    property: (name) => values.property(name),
    builtIn: (name) => orElse(undefined, () => BUILT_IN.get(name)?.()),
    environment: (name) => (Object.hasOwn(process.env, name) ? process.env[name] : undefined),
    zone: isZone(zone) ? zone : '',
    nowMs: Date.now(),
  };
}
