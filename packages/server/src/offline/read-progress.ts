/** Reports progress on standard error while a command reads large snapshots and logs. */

import process from 'node:process';
import { sizeText } from '../host/amount-text.ts';
import type { DiskReader } from '../log/disk.ts';

const FIRST_MS = 2000;
const AGAIN_MS = 5000;

export class ReadProgress {
  #dueMs = performance.now() + FIRST_MS;
  #bytes = 0;

  /** Wraps a reader so that its reads count towards the progress. */
  readonly watch = (reader: DiskReader): DiskReader => ({
    decompressors: reader.decompressors,
    list: (directory) => reader.list(directory),
    sizeBytes: (directory, name) => reader.sizeBytes(directory, name),
    read: (directory, name, ...range) => {
      const count = reader.read(directory, name, ...range);
      this.#onRead(name, count);
      return count;
    },
  });

  #onRead(name: string, count: number): void {
    this.#bytes += count;
    if (performance.now() < this.#dueMs) return;
    this.#dueMs = performance.now() + AGAIN_MS;
    process.stderr.write(`Read ${sizeText(this.#bytes)} so far, now reading "${name}"\n`);
  }
}
