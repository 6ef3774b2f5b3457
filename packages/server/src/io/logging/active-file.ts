/**
 * ActiveFile is the log file that is currently being written. Lines that cannot be written to the
 * file go to standard error instead, and every later write tries the file again.
 */

import fs from 'node:fs';
import path from 'node:path';
import { orElse } from '../../config/attempt.ts';
import { makeDirectory } from '../../config/make-directory.ts';

/** Writes to standard error. */
export type Divert = (text: string) => void;

const LINE_FEED = 0x0a;

export class ActiveFile {
  readonly path: string;
  /** The last known size of the file. */
  sizeBytes = 0;
  /** False for a device or a pipe, which must not be renamed. */
  isRegular = false;
  readonly #divert: Divert;
  #fd = -1;
  #isFailing = false;
  /** A full disk has cut off the last line, possibly in an earlier run. */
  #isMidLine: boolean;

  constructor(file: string, divert: Divert) {
    this.path = file;
    this.#divert = divert;
    this.#isMidLine = endsMidLine(file);
  }

  /** Opens the file, or reopens it after it was moved. `empties` truncates a regular file. */
  open(empties = false): void {
    this.close();
    try {
      this.#fd = openLog(this.path);
      this.isRegular =
        fs.fstatSync(this.#fd).isFile() && !/^\/(?:dev\/(?!shm\/)|proc\/)/.test(this.path);
      if (empties && this.isRegular) fs.ftruncateSync(this.#fd);
      this.measure();
    } catch (error) {
      this.#fail(error as Error);
    }
  }

  ensureOpen(): void {
    if (this.#fd < 0) this.open();
  }

  close(): void {
    if (this.#fd >= 0) orElse(undefined, () => fs.closeSync(this.#fd));
    this.#fd = -1;
    this.sizeBytes = 0;
    this.isRegular = false;
  }

  /** Rereads the size, because another program may have truncated the file. */
  measure(): number {
    this.sizeBytes = orElse(0, () => fs.fstatSync(this.#fd).size);
    return this.sizeBytes;
  }

  write(text: string): void {
    if (text === '') return;
    this.ensureOpen();
    if (this.#fd < 0) return this.#divert(text);
    const bytes = Buffer.from(text);
    let count = 0;
    try {
      // Terminate a partial last line, unless the layout writes no line feeds at all.
      const isCut = this.#isMidLine && bytes.includes(LINE_FEED) && this.measure() > 0;
      if (isCut) this.sizeBytes += fs.writeSync(this.#fd, '\n');
      this.#isMidLine = false;
      while (count < bytes.length) count += fs.writeSync(this.#fd, bytes, count);
      if (this.#isFailing) this.#divert(`Resumed writing to the log file "${this.path}"\n`);
      this.#isFailing = false;
    } catch (error) {
      const lineStart = bytes.subarray(0, count).lastIndexOf(LINE_FEED) + 1;
      this.#isMidLine ||= lineStart < count;
      this.#fail(error as Error);
      this.#divert(bytes.toString('utf8', lineStart));
    }
    this.sizeBytes += count;
  }

  #fail({ message }: Error): void {
    if (this.#isFailing) return;
    this.#isFailing = true;
    this.#divert(
      `Cannot write the log file "${this.path}": ${message}. Its lines go to standard error ` +
        'until it can be written\n',
    );
  }
}

/** Whether a regular file has text after its last line feed; false if it cannot be read. */
export function endsMidLine(file: string): boolean {
  return orElse(false, () => {
    const stats = fs.statSync(file);
    if (!stats.isFile() || stats.size === 0) return false;
    const last = Buffer.of(LINE_FEED);
    const fd = fs.openSync(file, 'r');
    try {
      fs.readSync(fd, last, 0, 1, stats.size - 1);
    } finally {
      fs.closeSync(fd);
    }
    return last[0] !== LINE_FEED;
  });
}

/** Creates the file and its directories if needed; throws the system's error. */
export function openLog(file: string): number {
  makeDirectory(path.dirname(file));
  return fs.openSync(file, 'a');
}
