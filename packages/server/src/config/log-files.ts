/**
 * LogFiles tracks the files that the appenders of a logging configuration write, so that appenders
 * do not overwrite each other's output. Two appenders that name the same file share it. If two
 * different log files would be rolled over to the same archive names, rollover is disabled for the
 * second file.
 */

import fs from 'node:fs';
import path from 'node:path';
import { type ArchivePattern, archiveNamer } from './archive-pattern.ts';
import { orElse } from './attempt.ts';
import type { LogElement } from './log-element.ts';
import type { Layout, LogFilePlan } from './log-plan.ts';

export class LogFiles {
  readonly #plans: LogFilePlan[] = [];

  add(plan: LogFilePlan, appender: LogElement): LogFilePlan {
    const earlier = this.#plans.find((other) => {
      if (other.path !== null && plan.path !== null) {
        return realName(other.path) === realName(plan.path);
      }
      return other.path === plan.path && sharesArchives(other, plan);
    });
    if (earlier !== undefined) {
      appender.warn('another appender writes the same file; using the settings of that appender');
      return earlier;
    }
    const collides = plan.path !== null && this.#plans.some((other) => sharesArchives(other, plan));
    if (collides) {
      appender.warn('another appender has the same archive names, so this file is not rolled');
    }
    const added = collides ? { ...plan, rolling: null } : plan;
    this.#plans.push(added);
    return added;
  }
}

function sharesArchives({ rolling: one }: LogFilePlan, { rolling: other }: LogFilePlan): boolean {
  return one !== null && other !== null && sampleName(one.archives) === sampleName(other.archives);
}

function sampleName(archives: ArchivePattern): string {
  return realName(archiveNamer(archives)(0, 1) + archives.compression);
}

/** Resolves symbolic links in the part of the path that exists. */
export function realName(file: string): string {
  const parent = path.dirname(file);
  const real = orElse(null, () => fs.realpathSync(file));
  return real ?? (parent === file ? file : path.join(realName(parent), path.basename(file)));
}

/** Chooses a replacement for a layout or an encoder whose class is not supported. */
export function substituteLayout(element: LogElement, className: string): Layout {
  const isJson = /json|logstash|\becs/i.test(className);
  const format = isJson ? "the server's JSON format" : 'the default format';
  element.ignore(`the class "${className}" is not supported; using ${format}`);
  return isJson ? 'json' : 'default';
}
