/**
 * MemoryDisk: an in-memory disk for the unit tests and the fuzzer. A disk request stays pending
 * until the test completes it. Files, directories and crashes are modeled by the same code as in
 * the simulator.
 */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import path from 'node:path';
import type { Prng } from '@zabra/protocol';
import { decompressors } from '../io/disk/decompressors.ts';
import type { DiskDirectory, DiskReader, DiskRequest } from './disk.ts';
import { DiskFile } from './in-memory/disk-file.ts';
import { DiskNames } from './in-memory/disk-names.ts';
import { missingFile, type Step, stepsOf, take } from './in-memory/disk-steps.ts';
import { FileDamage } from './in-memory/file-damage.ts';

interface Channel {
  readonly names: DiskNames;
  queue: DiskRequest[];
}

export class MemoryDisk implements DiskReader {
  readonly decompressors = decompressors;
  readonly #channels: Record<DiskDirectory, Channel> = {
    log: { names: new DiskNames(), queue: [] },
    snap: { names: new DiskNames(), queue: [] },
  };
  readonly #preallocates: boolean;
  /** Kinds and names of all requests that were carried out, for assertions. */
  readonly done: string[] = [];
  /** The number of requests submitted so far. */
  submittedCount = 0;
  /** The names of files whose reads fail with EIO. */
  readonly unreadable = new Set<string>();

  /** Receives every request that `complete` carries out. */
  tap: { onStored(request: DiskRequest): void } | null = null;
  /** While true, `complete` leaves the requests of that directory waiting. */
  isLogStuck = false;
  isSnapStuck = false;

  /** Without `preallocates`, files have only the bytes that were written to them. */
  constructor({ preallocates = true } = {}) {
    this.#preallocates = preallocates;
  }

  /** Loads real directories as durable contents. A null path leaves that directory empty. */
  static fromDirectories(logPath: string | null, snapPath: string | null): MemoryDisk {
    const disk = new MemoryDisk();
    const paths: [DiskDirectory, string | null][] = [
      ['log', logPath],
      ['snap', snapPath],
    ];
    for (const [directory, from] of paths) {
      if (from === null) continue;
      for (const name of fs.readdirSync(from)) {
        disk.put(directory, name, fs.readFileSync(path.join(from, name)));
      }
    }
    return disk;
  }

  /** A disk with the same files, for the next process. */
  copy(): MemoryDisk {
    const other = new MemoryDisk({ preallocates: this.#preallocates });
    for (const directory of ['log', 'snap'] as const) {
      for (const [name, file] of this.#channels[directory].names.files)
        other.put(directory, name, file.content());
    }
    return other;
  }

  /** The memory that all files occupy. */
  get heldBytes(): number {
    const files = Object.values(this.#channels).flatMap(({ names }) => [...names.files.values()]);
    return files.reduce((sum, { heldBytes }) => sum + heldBytes, 0);
  }

  put(directory: DiskDirectory, name: string, bytes: Uint8Array): void {
    const file = new DiskFile();
    file.write(0, bytes);
    file.sync();
    this.#channels[directory].names.put(name, file);
  }

  delete(directory: DiskDirectory, name: string): void {
    this.#channels[directory].names.drop(name);
  }

  /** Returns a copy of the file's contents, which a test can modify and write back. */
  bytes(directory: DiskDirectory, name: string): Uint8Array {
    return this.#existingFile(directory, name).content().slice();
  }

  /** The damage that reads of the file see. It lasts until the damaged bytes are overwritten. */
  damage(directory: DiskDirectory, name: string): FileDamage {
    const file = this.#existingFile(directory, name);
    file.damage ??= new FileDamage();
    return file.damage;
  }

  list(directory: DiskDirectory): string[] {
    return [...this.#channels[directory].names.files.keys()];
  }

  sizeBytes(directory: DiskDirectory, name: string): number {
    return this.#channels[directory].names.files.get(name)?.sizeBytes ?? -1;
  }

  read(directory: DiskDirectory, name: string, position: number, target: Uint8Array): number {
    assert.ok(target.length <= 1 << 20, 'no read exceeds 1 MiB');
    if (this.unreadable.has(name)) throw new Error('EIO: i/o error, read');
    return this.#channels[directory].names.files.get(name)?.read(position, target) ?? 0;
  }

  submit(request: DiskRequest): void {
    this.submittedCount++;
    this.#channels[request.directory].queue.push(request);
  }

  get pendingCount(): number {
    return this.#channels.log.queue.length + this.#channels.snap.queue.length;
  }

  /** Executes the next request of a random directory. Returns its token, or 0 if none is queued. */
  completeOne(prng: Prng): number {
    const busy = [this.#channels.log, this.#channels.snap].filter(({ queue }) => queue.length > 0);
    if (busy.length === 0) return 0;
    const channel = prng.pick(busy);
    const request = channel.queue.shift() as DiskRequest;
    this.#carryOut(request);
    const name = 'name' in request ? request.name : request.names.join(' ');
    this.done.push(`${request.kind} ${name}`);
    return request.token;
  }

  /** Whether `complete` has something to do. */
  get isBusy(): boolean {
    return this.#running.some(({ queue }) => queue.length > 0);
  }

  /** Carries out all requests that are not stuck, in order, and returns their tokens. */
  complete(): number[] {
    const due = this.#running.flatMap(({ queue }) => queue.splice(0));
    for (const request of due.sort((a, b) => a.token - b.token)) {
      this.#carryOut(request);
      this.tap?.onStored(request);
    }
    return due.map(({ token }) => token);
  }

  get #running(): Channel[] {
    const { log, snap } = this.#channels;
    return [...(this.isLogStuck ? [] : [log]), ...(this.isSnapStuck ? [] : [snap])];
  }

  #existingFile(directory: DiskDirectory, name: string): DiskFile {
    const file = this.#channels[directory].names.files.get(name);
    assert.ok(file !== undefined, `no file "${name}"`);
    return file;
  }

  #carryOut(request: DiskRequest): void {
    this.#apply(request, this.#stepsOf(request));
    if (request.kind !== 'read') return;
    const { directory, name, position, target } = request;
    request.bytesRead = this.read(directory, name, position, target);
  }

  #stepsOf(request: DiskRequest): Step[] {
    if (request.kind === 'read') return [];
    const missing = missingFile(this.#channels[request.directory].names, request);
    assert.ok(missing === null, `no file "${missing}"`);
    return stepsOf(request).filter(({ kind }) => this.#preallocates || kind !== 'grow');
  }

  #apply({ directory }: DiskRequest, steps: readonly Step[]): void {
    for (const step of steps) take(this.#channels[directory].names, step);
  }

  /** Simulates a power failure while requests are in flight. */
  cutPower(prng: Prng): void {
    this.killProcess(prng);
    const counts = { sectorsKept: 0, sectorsLost: 0, sectorsTorn: 0 };
    for (const { names } of Object.values(this.#channels)) names.cutPower(prng, counts);
  }

  /**
   * Simulates a process kill, which leaves the page cache intact. Some queued requests are executed
   * without reporting their completion, and the next one is executed partially.
   */
  killProcess(prng: Prng): void {
    for (const channel of Object.values(this.#channels)) {
      const wholeCount = prng.below(channel.queue.length + 1);
      for (const [index, request] of channel.queue.slice(0, wholeCount + 1).entries()) {
        const steps = this.#stepsOf(request);
        const stepCount = index < wholeCount ? steps.length : prng.below(steps.length + 1);
        this.#apply(request, steps.slice(0, stepCount));
      }
      channel.queue = [];
    }
  }
}
