/**
 * RollingFile manages one log file and its archives, and rolls the file over by size, by time or by
 * both. Its disk operations block, so the server uses it only in the thread of `LogWriter`. A file
 * is replaced or deleted only when the configured retention requires it. If any step of a rollover
 * fails, the current log file keeps growing instead.
 */

import fs from 'node:fs';
import path from 'node:path';
import { archiveNamer, hasIndex } from '../../config/archive-pattern.ts';
import { orElse } from '../../config/attempt.ts';
import { hasEntry } from '../../config/log-flags.ts';
import type { LogFilePlan, TimeRolling, WindowRolling } from '../../config/log-plan.ts';
import { makeDirectory, syncPath } from '../../config/make-directory.ts';
import { ActiveFile, type Divert } from './active-file.ts';
import { DatedArchives } from './dated-archives.ts';
import { compressFile } from './log-compression.ts';

export interface RollingSurroundings {
  readonly divert: Divert;
  /** Whether any appender is writing this file. */
  readonly isActive: (file: string) => boolean;
  /** Called while a compression advances, which a write or `close` may be waiting for. */
  readonly onProgress?: () => void;
}

/** The delay before a failed rollover is retried. */
export const RETRY_MS = 60_000;

export class RollingFile {
  readonly #plan: LogFilePlan;
  readonly #surroundings: RollingSurroundings;
  readonly #dated: DatedArchives | null = null;
  #active: ActiveFile;
  /** A timestamp within the period that the active file belongs to. */
  #periodMs: number;
  #nextPeriodMs = Infinity;
  /** The index of the active file within its period. */
  #index = 0;
  #nextSizeCheckMs = 0;
  #retryMs = 0;
  /** Compression and cleanup; never rejects. */
  #background: Promise<void> = Promise.resolve();

  constructor(plan: LogFilePlan, nowMs: number, surroundings: RollingSurroundings) {
    this.#plan = plan;
    this.#surroundings = surroundings;
    this.#periodMs = nowMs;
    const { path: file, rolling } = plan;
    if (rolling?.kind === 'time' && rolling.archives.periods !== null) {
      this.#dated = new DatedArchives(rolling, rolling.archives.periods);
      // After a restart the file belongs to the period in which it was last written.
      const isOld = file !== null && plan.appends;
      this.#enterPeriod(isOld ? orElse(nowMs, () => Math.floor(fs.statSync(file).mtimeMs)) : nowMs);
      if (rolling.cleansOnStart) this.#cleanLater(nowMs);
    }
    this.#active = new ActiveFile(this.#activePath(), surroundings.divert);
    this.#active.open(!plan.appends);
  }

  get path(): string {
    return this.#active.path;
  }

  /** Calls must not overlap. */
  async write(lines: readonly string[], nowMs: number): Promise<void> {
    const { rolling } = this.#plan;
    if (rolling === null) return this.#active.write(lines.join(''));
    this.#active.ensureOpen();
    const rollsAfterWrite = rolling.kind === 'window' && rolling.rollsAfterWrite;
    const bytesMax = rolling.size?.bytesMax ?? Infinity;
    if (nowMs >= this.#nextPeriodMs) await this.#roll(rolling, nowMs);
    let pending = '';
    let pendingBytes = 0;
    for (const line of lines) {
      if (!rollsAfterWrite && this.#isFull(nowMs)) await this.#roll(rolling, nowMs);
      pending += line;
      pendingBytes += Buffer.byteLength(line);
      if (this.#active.sizeBytes + pendingBytes < bytesMax) continue;
      this.#active.write(pending);
      [pending, pendingBytes] = ['', 0];
      if (rollsAfterWrite && this.#isFull(nowMs)) await this.#roll(rolling, nowMs);
    }
    this.#active.write(pending);
  }

  /** Reopens the file by name, creating a new one if it was moved away. */
  reopen(): void {
    this.#active.open();
  }

  /** Waits for compression and cleanup, and closes the file. A later write opens it again. */
  async close(): Promise<void> {
    await this.#background;
    this.#active.close();
  }

  #isFull(nowMs: number): boolean {
    const size = this.#plan.rolling?.size ?? null;
    if (size === null || isBefore(nowMs, this.#nextSizeCheckMs, size.checkMs)) return false;
    this.#nextSizeCheckMs = nowMs + size.checkMs;
    return this.#active.sizeBytes >= size.bytesMax && this.#active.measure() >= size.bytesMax;
  }

  #activePath(): string {
    return this.#plan.path ?? this.#dated?.nameOf(this.#periodMs, this.#index) ?? '';
  }

  #enterPeriod(ms: number): void {
    if (this.#dated === null) return;
    this.#periodMs = ms;
    this.#nextPeriodMs = this.#dated.nextPeriodMs(ms);
    // With no file name configured and no compression, the last archive is the active file.
    const continues = this.#plan.path === null && this.#plan.rolling?.archives.compression === '';
    this.#index = Math.max(0, this.#dated.highestIndex(ms) + (continues ? 0 : 1));
  }

  async #roll(rolling: WindowRolling | TimeRolling, nowMs: number): Promise<void> {
    if (isBefore(nowMs, this.#retryMs, RETRY_MS)) return;
    if (this.#plan.path !== null && !this.#active.isRegular && hasEntry(this.path)) return;
    // The previous archive must have its final name before any name changes again.
    await this.#background;
    try {
      if (rolling.kind === 'window') this.#rollWindow(rolling);
      else if (this.#dated !== null) this.#rollDated(rolling, this.#dated, nowMs);
    } catch (error) {
      this.#retryMs = nowMs + RETRY_MS;
      this.#report(`Cannot roll the log file "${this.path}"`, error, 'The file keeps growing');
    }
    if (this.#activePath() !== this.path) {
      this.#active.close();
      this.#active = new ActiveFile(this.#activePath(), this.#surroundings.divert);
    }
    this.#active.open();
  }

  #rollWindow({ archives, indexMin, indexMax }: WindowRolling): void {
    if (!hasEntry(this.path)) return;
    if (indexMax < indexMin) return fs.truncateSync(this.path);
    const stemOf = archiveNamer(archives);
    const nameOf = (index: number): string => stemOf(0, index) + archives.compression;
    // Shift only up to the first gap, so that repeated failures delete no further archives.
    let last = indexMin;
    for (; hasEntry(nameOf(last)); last++) {
      if (this.#surroundings.isActive(nameOf(last))) {
        throw new Error(`the archive "${nameOf(last)}" is an active log file`);
      }
      if (last === indexMax) break;
    }
    for (let index = last; index > indexMin; index--) move(nameOf(index - 1), nameOf(index));
    const stem = stemOf(0, indexMin);
    if (archives.compression === '') move(this.path, stem);
    else this.#compressLater(freeName(stem, ''), nameOf(indexMin));
  }

  #rollDated({ archives }: TimeRolling, dated: DatedArchives, nowMs: number): void {
    const isNewPeriod = nowMs >= this.#nextPeriodMs;
    if (isNewPeriod && dated.nameOf(nowMs, 0) === dated.nameOf(this.#periodMs, 0)) {
      // Do not roll over in the hour that repeats when daylight saving time ends.
      this.#nextPeriodMs = dated.nextPeriodMs(nowMs);
      return;
    }
    const { compression } = archives;
    const stem = dated.nameOf(this.#periodMs, this.#index);
    const isInPlace = this.#plan.path === null;
    if (hasEntry(this.path) && !(isInPlace && compression === '')) {
      const target = freeName(stem, compression);
      if (compression === '') move(this.path, target);
      else this.#compressLater(isInPlace ? stem : freeName(stem, ''), target);
      if (target !== stem + compression) {
        const taken = `The log archive "${stem}${compression}" already exists`;
        this.#surroundings.divert(`${taken}; the new archive is named "${target}"\n`);
      }
    }
    dated.onArchived(this.#periodMs);
    if (isNewPeriod) this.#enterPeriod(nowMs);
    else if (hasIndex(archives)) this.#index++;
    this.#cleanLater(nowMs);
  }

  /** Moves the active file to `plain`, and compresses it to `target` in the background. */
  #compressLater(plain: string, target: string): void {
    if (plain !== this.path) move(this.path, plain);
    const { onProgress } = this.#surroundings;
    this.#background = compressFile(plain, target, onProgress).catch((error: unknown) => {
      const consequence = 'It will not be deleted automatically: compress or delete it by hand';
      this.#report(`Cannot compress the log archive "${plain}"`, error, consequence);
    });
  }

  #cleanLater(nowMs: number): void {
    const report = (error: unknown): void => {
      this.#report(`Cannot delete an old archive of "${this.path}"`, error, 'Delete it by hand');
    };
    this.#background = this.#background
      .then(() => this.#dated?.clean(nowMs, this.#surroundings.isActive).forEach(report))
      .catch(report);
  }

  #report(what: string, error: unknown, consequence: string): void {
    this.#surroundings.divert(`${what}: ${(error as Error).message}. ${consequence}\n`);
  }
}

/** A clock that is set back does not prolong the wait. */
function isBefore(nowMs: number, deadlineMs: number, waitMs: number): boolean {
  return nowMs < deadlineMs && nowMs >= deadlineMs - waitMs;
}

/** Returns the first unused name of `stem`, `stem_1`, `stem_2` and so on, plus the suffix. */
function freeName(stem: string, suffix: string): string {
  let name = stem + suffix;
  for (let count = 1; hasEntry(name); count++) name = `${stem}_${count}${suffix}`;
  return name;
}

/** Replaces `target`, which may be on another file system. */
function move(source: string, target: string): void {
  makeDirectory(path.dirname(target));
  try {
    fs.renameSync(source, target);
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'EXDEV') throw error;
    const partial = `${target}.zabra-partial`;
    fs.copyFileSync(source, partial);
    syncPath(partial);
    fs.renameSync(partial, target);
    syncPath(path.dirname(target));
    try {
      fs.unlinkSync(source);
    } catch (failure) {
      // Remove the copy: it would count as an archive, and each retry would evict a real one.
      fs.unlinkSync(target);
      throw failure;
    }
  }
}
