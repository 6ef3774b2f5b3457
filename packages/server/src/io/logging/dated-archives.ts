/**
 * DatedArchives manages the archived files of a log that rolls over by time, and deletes the old
 * ones. It finds archives by generating the file names for past periods, never by matching
 * wildcards. It therefore touches only files whose names the configured archive pattern can
 * produce.
 */

import fs from 'node:fs';
import path from 'node:path';
import { type ArchiveNamer, archiveNamer, hasIndex } from '../../config/archive-pattern.ts';
import { orElse } from '../../config/attempt.ts';
import { type Periods, periodStart } from '../../config/log-periods.ts';
import type { TimeRolling } from '../../config/log-plan.ts';
import { DAY_MS } from '../../config/time-zone.ts';

interface Archive {
  readonly file: string;
  readonly index: number;
}

/** Maps a directory, then a file name prefix, to the numbers found after that prefix. */
type Listings = Map<string, Map<string, Set<number>>>;

/** How far beyond the kept periods the first cleanup looks, as in logback. */
const FIRST_LOOKBACK_MS = 32 * DAY_MS;
const FIRST_LOOKBACK_PERIODS_MAX = 336;
/** Bounds the time of one cleanup. Archives beyond it are left alone. */
const SCANNED_PERIODS_MAX = 100_000;
/** Placeholder for the index in a name; no file name can contain it. */
const INDEX_MARK = '\0';

export class DatedArchives {
  readonly nameOf: ArchiveNamer;
  readonly #rolling: TimeRolling;
  readonly #periods: Periods;
  /** The start of the oldest kept period at the last cleanup. */
  #cleanedUpToMs: number | null = null;
  /** No earlier period had an archive at the last cleanup. */
  #oldestArchiveMs = 0;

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

  /** Call this when the period gets an archive. */
  onArchived(ms: number): void {
    this.#oldestArchiveMs = Math.min(this.#oldestArchiveMs, periodStart(this.#periods, ms, 0));
  }

  /** Applies `maxHistory` and `totalSizeCap`. Returns the errors of failed deletions. */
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
    if (periodsMax === 0) return new Set();
    const listings: Listings = new Map();
    const surplus = this.#expired(nowMs, listings);
    // A long history has many periods, so those without archives are examined only when needed.
    if (surplus.size === 0 && totalBytesMax === 0) return surplus;
    const limitMs = surplus.size === 0 ? this.#oldestArchiveMs : 0;
    const kept = new Set<string>();
    let totalBytes = 0;
    for (let age = 0; age <= Math.min(periodsMax, SCANNED_PERIODS_MAX); age++) {
      const startMs = periodStart(this.#periods, nowMs, -age);
      if (age > 0 && startMs < limitMs) break;
      const archives = this.#ofPeriod(startMs, listings);
      if (age === 0 || archives.length > 0) this.#oldestArchiveMs = startMs;
      for (const { file } of archives) {
        if (kept.has(file)) continue;
        kept.add(file);
        // If the date format has no year, an expired period can share its name with a retained one.
        surplus.delete(file);
        // Logback does not count the oldest period.
        if (totalBytesMax === 0 || age === periodsMax) continue;
        totalBytes += orElse(0, () => fs.statSync(file).size);
        if (totalBytes > totalBytesMax) surplus.add(file);
      }
    }
    return surplus;
  }

  /** The archives of the periods that have left `maxHistory` since the last cleanup. */
  #expired(nowMs: number, listings: Listings): Set<string> {
    const { periodsMax } = this.#rolling;
    const expired = new Set<string>();
    const startOf = (age: number): number => periodStart(this.#periods, nowMs, -age);
    if (periodsMax > SCANNED_PERIODS_MAX || startOf(periodsMax) < 0) return expired;
    const oldestMs = this.#cleanedUpToMs ?? startOf(periodsMax + this.#firstLookback(nowMs));
    for (let age = periodsMax + 1; age <= SCANNED_PERIODS_MAX && startOf(age) >= oldestMs; age++) {
      for (const { file } of this.#ofPeriod(startOf(age), listings)) expired.add(file);
    }
    this.#cleanedUpToMs = startOf(periodsMax);
    return expired;
  }

  #firstLookback(nowMs: number): number {
    let count = 0;
    const fits = () => periodStart(this.#periods, nowMs, count + 1) <= nowMs + FIRST_LOOKBACK_MS;
    while (count < FIRST_LOOKBACK_PERIODS_MAX && fits()) count++;
    return Math.max(count, 1);
  }

  /** Lists a period's archives, highest index first. `listings` caches directory contents. */
  #ofPeriod(ms: number, listings: Listings): Archive[] {
    const { archives } = this.#rolling;
    let indexes = [0];
    if (hasIndex(archives)) {
      const [head = ''] = this.nameOf(ms, INDEX_MARK).split(INDEX_MARK);
      const directory = path.dirname(`${head}0`);
      const prefix = head.slice(head.lastIndexOf('/') + 1);
      const numbers = listings.get(directory) ?? numbersIn(directory);
      listings.set(directory, numbers);
      indexes = [...(numbers.get(prefix) ?? [])].toSorted((one, other) => other - one);
    }
    return indexes
      .map((index) => ({ file: this.nameOf(ms, index) + archives.compression, index }))
      .filter(({ file }) => orElse(false, () => isFile(file)));
  }

  /** Removes only empty directories whose path contains the pattern's date or index. */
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

function numbersIn(directory: string): Map<string, Set<number>> {
  const numbers = new Map<string, Set<number>>();
  // Most directories of a long history do not exist, and an exception for each is slow.
  const names = fs.existsSync(directory) ? orElse([], () => fs.readdirSync(directory)) : [];
  for (const name of names) {
    for (const { index, 1: digits } of name.matchAll(/(?=(\d{1,15}))/g)) {
      const prefix = name.slice(0, index);
      numbers.set(prefix, (numbers.get(prefix) ?? new Set<number>()).add(Number(digits)));
    }
  }
  return numbers;
}

function isFile(file: string): boolean {
  return fs.lstatSync(file, { throwIfNoEntry: false })?.isFile() === true;
}
