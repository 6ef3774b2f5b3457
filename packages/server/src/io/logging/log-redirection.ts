/**
 * LogRedirection writes log lines to standard output or standard error when that stream is
 * redirected to a file. If a write fails, for example because the disk is full, the lines are
 * dropped. The number of dropped lines is reported once writes succeed again.
 */

import fs from 'node:fs';
import { orElse } from '../../config/attempt.ts';
import { endsMidLine } from './active-file.ts';
import { lineCountOf } from './log-pipe.ts';

export class LogRedirection {
  readonly #fd: number;
  readonly #name: string;
  readonly #report: ((text: string) => void) | undefined;
  #droppedLineCount = 0;
  #reason = '';
  /** A full disk has cut off the last line, possibly in an earlier run. */
  #isMidLine: boolean;

  /** Without `report`, losses are reported in the file itself. */
  constructor(fd: number, name: string, report?: (text: string) => void) {
    this.#fd = fd;
    this.#name = name;
    this.#report = report;
    this.#isMidLine = endsMidLine(`/dev/fd/${fd}`);
  }

  write(text: string): void {
    const wasFailing = this.#droppedLineCount > 0;
    const isReady = this.#report !== undefined || this.#reportDropped();
    const rest = isReady ? this.#append(text) : text;
    if (rest === '') return void this.#reportDropped();
    this.#droppedLineCount += Math.max(1, lineCountOf(rest));
    if (wasFailing) return;
    this.#report?.(`Cannot write ${this.#name}: ${this.#reason}. Dropping log lines\n`);
  }

  notify(text: string): void {
    this.write(text);
  }

  flush(): void {
    this.#reportDropped();
  }

  /** Reports the number of dropped lines. Returns false if the report could not be written. */
  #reportDropped(): boolean {
    const count = this.#droppedLineCount;
    if (count === 0) return true;
    const text = `Dropped ${count} log lines (cannot write ${this.#name}): ${this.#reason}\n`;
    if (this.#report !== undefined) this.#report(text);
    else if (this.#append(text) !== '') return false;
    this.#droppedLineCount = 0;
    return true;
  }

  /** Returns the lines that were not written whole. */
  #append(text: string): string {
    const bytes = Buffer.from(text);
    let count = 0;
    try {
      // The operator may have made room by emptying the file.
      const isCut = this.#isMidLine && orElse(0, () => fs.fstatSync(this.#fd).size) > 0;
      if (isCut) fs.writeSync(this.#fd, '\n');
      this.#isMidLine = false;
      while (count < bytes.length) count += fs.writeSync(this.#fd, bytes, count);
      return '';
    } catch (error) {
      const lineStart = bytes.subarray(0, count).lastIndexOf('\n') + 1;
      this.#isMidLine ||= lineStart < count;
      this.#reason = (error as Error).message;
      return bytes.toString('utf8', lineStart);
    }
  }
}
