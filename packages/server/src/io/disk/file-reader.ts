/**
 * FileReader: the synchronous, bounded reads of `log/disk` on real files. Recovery reads one file
 * from end to end in slices, so the file read last stays open; whoever changes names in a
 * directory calls `forget`, because an open file keeps its contents under a name that is gone.
 */

import fs from 'node:fs';
import { type FileHandle, open, stat } from 'node:fs/promises';
import path from 'node:path';
import { assert } from '@zabra/protocol';
import type { DiskDirectory, DiskReader, ReadFile } from '../../log/disk.ts';
import { decompressors } from './decompressors.ts';
import { isUnsupported, makeStage } from './direct-file.ts';

const { O_DIRECT, O_RDONLY } = fs.constants;

/** Most bytes of one read: a longer one would hold up the loop on a slow disk. */
const READ_BYTES_MAX = 1 << 20;

export class FileReader implements DiskReader {
  readonly decompressors = decompressors;
  readonly #paths: Readonly<Record<DiskDirectory, string>>;
  #openDirectory: DiskDirectory | null = null;
  #openName = '';
  /** Invariant: -1 exactly when no file is open. */
  #fd = -1;

  constructor(paths: Readonly<Record<DiskDirectory, string>>) {
    this.#paths = paths;
  }

  list(directory: DiskDirectory): string[] {
    const entries = fs.readdirSync(this.#paths[directory], { withFileTypes: true });
    return entries.filter((entry) => !entry.isDirectory()).map((entry) => entry.name);
  }

  sizeBytes(directory: DiskDirectory, name: string): number {
    return fs.statSync(this.#path(directory, name), { throwIfNoEntry: false })?.size ?? -1;
  }

  read(
    directory: DiskDirectory,
    name: string,
    position: number,
    target: Uint8Array,
    offset: number,
    length: number,
  ): number {
    assert(length <= READ_BYTES_MAX, `Cannot read ${length} bytes at once`);
    // A reader that starts over expects the file that has the name now.
    const isOpen = position > 0 && this.#openDirectory === directory && this.#openName === name;
    if (!isOpen) {
      this.close();
      this.#fd = fs.openSync(this.#path(directory, name), 'r');
      this.#openDirectory = directory;
      this.#openName = name;
    }
    let done = 0;
    while (done < length) {
      const got = fs.readSync(this.#fd, target, offset + done, length - done, position + done);
      if (got === 0) break;
      done += got;
    }
    return done;
  }

  /** Names of the directory have changed. */
  forget(directory: DiskDirectory): void {
    if (this.#openDirectory === directory) this.close();
  }

  close(): void {
    if (this.#fd >= 0) fs.closeSync(this.#fd);
    this.#fd = -1;
    this.#openDirectory = null;
  }

  #path(directory: DiskDirectory, name: string): string {
    return path.join(this.#paths[directory], name);
  }
}

/**
 * Carries out the reads that a serving machine asks for, beside the two channels. One is under way
 * at a time, so that they take no more than one thread of the pool, where the syncs of the log have
 * to find another. Each opens its file anew: names may come and go between two reads.
 */
export class FileReads {
  readonly #paths: Readonly<Record<DiskDirectory, string>>;
  readonly #onDone: (token: number, error: string | null) => void;
  #running = Promise.resolve();
  /** Aligned memory for reads that bypass the page cache; made for the first one. */
  #stage: Uint8Array | null = null;

  constructor(
    paths: Readonly<Record<DiskDirectory, string>>,
    onDone: (token: number, error: string | null) => void,
  ) {
    this.#paths = paths;
    this.#onDone = onDone;
  }

  submit(request: ReadFile): void {
    assert(request.target.length <= READ_BYTES_MAX, 'No read exceeds 1 MiB');
    this.#running = this.#runAfter(this.#running, request);
  }

  /** Waits for all that was submitted. */
  async close(): Promise<void> {
    await this.#running;
  }

  async #runAfter(running: Promise<void>, request: ReadFile): Promise<void> {
    await running;
    this.#onDone(request.token, await this.#attempt(request));
  }

  async #attempt(request: ReadFile): Promise<string | null> {
    const { directory, name } = request;
    const where = path.join(this.#paths[directory], name);
    try {
      if (request.isUncached && (await this.#readDirectly(where, request))) return null;
      const file = await open(where);
      await fill(file, request).finally(() => file.close());
      return null;
    } catch (error) {
      return `Cannot read "${name}" in the ${directory} directory: ${(error as Error).message}`;
    }
  }

  /** False where the file system has no such reads. */
  async #readDirectly(where: string, request: ReadFile): Promise<boolean> {
    this.#stage ??= makeStage();
    if (this.#stage === null) return false;
    const { target, position } = request;
    try {
      const file = await open(where, O_RDONLY | O_DIRECT);
      const read = file.read(this.#stage, 0, target.length, position);
      const { bytesRead } = await read.finally(() => file.close());
      // A short read is the end of the file or an error; the usual way tells which.
      if (bytesRead < target.length && position + bytesRead < (await stat(where)).size)
        return false;
      target.set(this.#stage.subarray(0, bytesRead));
      request.bytesRead = bytesRead;
      return true;
    } catch (error) {
      if (isUnsupported(error)) return false;
      throw error;
    }
  }
}

/** The system may give fewer bytes than it is asked for, before the end of the file too. */
async function fill(file: FileHandle, request: ReadFile): Promise<void> {
  const { target, position } = request;
  let done = 0;
  while (done < target.length) {
    const { bytesRead } = await file.read(target, done, target.length - done, position + done);
    if (bytesRead === 0) break;
    done += bytesRead;
  }
  request.bytesRead = done;
}
