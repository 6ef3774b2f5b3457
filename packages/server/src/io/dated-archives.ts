/**
 * DatedArchives: the archives of a log that rolls by time, and their retention. Files are found by
 * producing the names of past periods, never by matching wildcards, so a file that the pattern
 * could not have produced is never touched.
 */

import fs from 'node:fs';
import path from 'node:path';
import { type ArchiveNamer, archiveNamer, hasIndex } from '../config/archive-pattern.ts';
import { orElse } from '../config/attempt.ts';
import { type Periods, periodStart } from '../config/log-periods.ts';
import type { TimeRolling } from '../config/log-plan.ts';
import { DAY_MS } from '../config/time-zone.ts';

interface Archive {
  readonly file: string;
  readonly index: number;
}

/** How far beyond the kept periods the first cleanup looks, as in logback. */
const FIRST_LOOKBACK_MS = 32 * DAY_MS;
const FIRST_LOOKBACK_PERIODS_MAX = 336;
/** Bounds the time of one cleanup. Archives beyond it are left alone. */
const SCANNED_PERIODS_MAX = 100_000;
/** Stands for the index in a name; no file name can contain it. */
const INDEX_MARK = '\0';

export class DatedArchives {
  readonly nameOf: ArchiveNamer;
  readonly #rolling: TimeRolling;
  readonly #periods: Periods;
  /** The start of the oldest kept period at the last cleanup. */
  #cleanedUpToMs: number | null = null;

  constructor(rolling: TimeRolling, periods: Periods) {
    this.nameOf = archiveNamer(rolling.archives);
    this.#rolling = rolling;
    this.#periods = periods;
  }

  nextPeriodMs(ms: number): number {
    return periodStart(this.#periods, ms, 1);
  }

  /** -1 if the period has no archive. */
  highestIndex(ms: number): number {
    return this.#ofPeriod(ms, new Map())[0]?.index ?? -1;
  }

  /** Applies `maxHistory` and `totalSizeCap`. Returns the errors of files that stay. */
  clean(nowMs: number, isActive: (file: string) => boolean): Error[] {
    const errors: Error[] = [];
    for (const file of this.#surplus(nowMs)) {
      try {
        if (isActive(file)) continue;
        fs.unlinkSync(file);
        this.#removeEmptyDirectories(path.dirname(file));
      } catch (error) {
        errors.push(error as Error);
      }
    }
    return errors;
  }

  #surplus(nowMs: number): Set<string> {
    const { periodsMax, totalBytesMax } = this.#rolling;
    const surplus = new Set<string>();
    if (periodsMax === 0) return surplus;
    const listings = new Map<string, string[]>();
    const startOf = (age: number): number => periodStart(this.#periods, nowMs, -age);
    // A format without the year gives an expired period the name of one that is kept.
    const kept = new Set<string>();
    let totalBytes = 0;
    for (let age = 0; age <= periodsMax; age++) {
      if (age > SCANNED_PERIODS_MAX || startOf(age) < 0) return surplus;
      for (const { file } of this.#ofPeriod(startOf(age), listings)) {
        if (kept.has(file)) continue;
        kept.add(file);
        // Logback does not count the oldest period.
        if (totalBytesMax === 0 || age === periodsMax) continue;
        totalBytes += orElse(0, () => fs.statSync(file).size);
        if (totalBytes > totalBytesMax) surplus.add(file);
      }
    }
    const oldestMs = this.#cleanedUpToMs ?? startOf(periodsMax + this.#firstLookback(nowMs));
    for (let age = periodsMax + 1; age <= SCANNED_PERIODS_MAX && startOf(age) >= oldestMs; age++) {
      const files = this.#ofPeriod(startOf(age), listings).map(({ file }) => file);
      for (const file of files) if (!kept.has(file)) surplus.add(file);
    }
    this.#cleanedUpToMs = startOf(periodsMax);
    return surplus;
  }

  #firstLookback(nowMs: number): number {
    let count = 0;
    const fits = () => periodStart(this.#periods, nowMs, count + 1) <= nowMs + FIRST_LOOKBACK_MS;
    while (count < FIRST_LOOKBACK_PERIODS_MAX && fits()) count++;
    return Math.max(count, 1);
  }

  /** The highest index first. `listings` caches the contents of directories. */
  #ofPeriod(ms: number, listings: Map<string, string[]>): Archive[] {
    const { archives } = this.#rolling;
    let indexes = [0];
    if (hasIndex(archives)) {
      const [head = ''] = this.nameOf(ms, INDEX_MARK).split(INDEX_MARK);
      const directory = path.dirname(`${head}0`);
      const prefix = head.slice(head.lastIndexOf('/') + 1);
      const names = listings.get(directory) ?? orElse([], () => fs.readdirSync(directory));
      listings.set(directory, names);
      const found = names
        .filter((name) => name.startsWith(prefix))
        .flatMap((name) => /^\d{1,15}/.exec(name.slice(prefix.length)) ?? []);
      indexes = [...new Set(found.map(Number))].toSorted((one, other) => other - one);
    }
    return indexes
      .map((index) => ({ file: this.nameOf(ms, index) + archives.compression, index }))
      .filter(({ file }) => orElse(false, () => isFile(file)));
  }

  /** Only directories that the pattern names by date or index. */
  #removeEmptyDirectories(directory: string): void {
    const { parts } = this.#rolling.archives;
    const variable = parts.findIndex((part) => typeof part !== 'string');
    const fixed = path.dirname(path.normalize(`${parts.slice(0, variable).join('')}0`));
    for (let one = directory; one.length > fixed.length; one = path.dirname(one)) {
      if (fs.readdirSync(one).length > 0) return;
      fs.rmdirSync(one);
    }
  }
}

function isFile(file: string): boolean {
  return fs.lstatSync(file, { throwIfNoEntry: false })?.isFile() === true;
}
