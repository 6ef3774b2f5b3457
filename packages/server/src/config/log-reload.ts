/** Fits a logging configuration that was read again to the log files that a server has open. */

import type { AppenderPlan, LogFilePlan, LoggerPlan, LogPlan } from './log-plan.ts';

/** Every file that the plan's loggers write. */
export function logFilesOf({ loggers }: LogPlan): LogFilePlan[] {
  const filesOf = (appender: AppenderPlan | null): LogFilePlan[] => {
    if (appender === null) return [];
    if ('targets' in appender) return appender.targets.flatMap(filesOf);
    return typeof appender.destination === 'string' ? [] : [appender.destination];
  };
  return [...new Set([...loggers.values()].flatMap(({ appenders }) => appenders.flatMap(filesOf)))];
}

/** Returns `read` if it has the files of `running`, in that order; otherwise only its levels. */
export function withRunningFiles(read: LogPlan, running: LogPlan): LogPlan {
  if (hasSameFiles(read, running)) return read;
  const names = new Set([...running.loggers.keys(), ...read.loggers.keys()]);
  const loggerOf = (name: string): [string, LoggerPlan] => {
    const outputs = running.loggers.get(name) ?? { isAdditive: true, appenders: [] };
    return [name, { ...outputs, level: read.loggers.get(name)?.level ?? null }];
  };
  return { ...read, loggers: new Map([...names].map(loggerOf)) };
}

export function hasSameFiles(a: LogPlan, b: LogPlan): boolean {
  return JSON.stringify(logFilesOf(a)) === JSON.stringify(logFilesOf(b));
}
