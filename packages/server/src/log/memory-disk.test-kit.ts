/**
 * MemoryDisk: the disk of all unit tests and of the fuzzer. Requests wait until the test completes
 * them. Each runs in steps, and a crash stops in the middle of one, then keeps, loses or tears
 * every sector and name that no sync has covered.
 */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import path from 'node:path';
import type { Prng } from '@zabra/protocol';
import { decompressors } from '../io/disk/decompressors.ts';
import type {
  CreateFile,
  DiskDirectory,
  DiskReader,
  DiskRequest,
  ReplaceFile,
  WriteFile,
} from './disk.ts';
import { MemoryFile } from './memory-file.test-kit.ts';

interface Channel {
  readonly preallocates: boolean;
  files: Map<string, MemoryFile>;
  durableFiles: Map<string, MemoryFile>;
  /** Undone or done, one by one, by a crash. */
  nameChanges: ((files: Map<string, MemoryFile>) => void)[];
  queue: DiskRequest[];
}

export class MemoryDisk implements DiskReader {
  readonly decompressors = decompressors;
  readonly #channels: Record<DiskDirectory, Channel>;
  /** Kinds and names of all requests that were carried out, for assertions. */
  readonly done: string[] = [];
  /** Names of requests submitted so far. */
  submittedCount = 0;
  /** Names of files that it does not give back. */
  readonly unreadable = new Set<string>();

  /** Receives every request that `complete` carries out. */
  tap: { onStored(request: DiskRequest): void } | null = null;
  /** While true, `complete` leaves the requests of that directory waiting. */
  isLogStuck = false;
  isSnapStuck = false;

  /** Without `preallocates`, files have only the bytes that were written to them. */
  constructor({ preallocates = true } = {}) {
    this.#channels = { log: newChannel(preallocates), snap: newChannel(preallocates) };
  }

  /** Everything in the directories becomes durable content; null: the directory stays empty. */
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
    const other = new MemoryDisk(this.#channels.log);
    for (const directory of ['log', 'snap'] as const) {
      for (const [name, file] of this.#channels[directory].files)
        other.put(directory, name, file.content);
    }
    return other;
  }

  /** The memory of all files. */
  get heldBytes(): number {
    const files = Object.values(this.#channels).flatMap((channel) => [...channel.files.values()]);
    return files.reduce((sum, { heldBytes }) => sum + heldBytes, 0);
  }

  put(directory: DiskDirectory, name: string, bytes: Uint8Array): void {
    const file = new MemoryFile();
    file.write(0, bytes);
    file.sync();
    this.#channels[directory].files.set(name, file);
    this.#channels[directory].durableFiles.set(name, file);
  }

  delete(directory: DiskDirectory, name: string): void {
    this.#channels[directory].files.delete(name);
    this.#channels[directory].durableFiles.delete(name);
  }

  /** A copy, to be changed and put back. */
  bytes(directory: DiskDirectory, name: string): Uint8Array {
    const file = this.#channels[directory].files.get(name);
    assert.ok(file !== undefined, `no file "${name}"`);
    return file.content.slice();
  }

  list(directory: DiskDirectory): string[] {
    return [...this.#channels[directory].files.keys()];
  }

  sizeBytes(directory: DiskDirectory, name: string): number {
    return this.#channels[directory].files.get(name)?.content.length ?? -1;
  }

  read(
    directory: DiskDirectory,
    name: string,
    position: number,
    target: Uint8Array,
    offset: number,
    length: number,
  ): number {
    assert.ok(length <= 1 << 20, 'no read exceeds 1 MiB');
    if (this.unreadable.has(name)) throw new Error('EIO: i/o error, read');
    const content = this.#channels[directory].files.get(name)?.content ?? new Uint8Array(0);
    const part = content.subarray(position, Math.min(position + length, content.length));
    target.set(part, offset);
    return part.length;
  }

  submit(request: DiskRequest): void {
    this.submittedCount++;
    this.#channels[request.directory].queue.push(request);
  }

  get pendingCount(): number {
    return this.#channels.log.queue.length + this.#channels.snap.queue.length;
  }

  /** Carries out the next request of one of the directories; its token, or 0 when none waits. */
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

  #carryOut(request: DiskRequest): void {
    for (const step of stepsOf(request, this.#channels[request.directory])) step();
    if (request.kind !== 'read') return;
    const { directory, name, position, target } = request;
    request.bytesRead = this.read(directory, name, position, target, 0, target.length);
  }

  /** The power goes while the requests are under way. */
  cutPower(prng: Prng): void {
    this.killProcess(prng);
    for (const channel of Object.values(this.#channels)) {
      for (const change of channel.nameChanges) if (prng.chance(1, 2)) change(channel.durableFiles);
      channel.files = new Map(channel.durableFiles);
      for (const file of channel.files.values()) file.cutPower(prng);
      channel.nameChanges = [];
    }
  }

  /**
   * The process goes: what the system was told stays. Some requests were carried out and nobody has
   * heard of it any more, the next one in part.
   */
  killProcess(prng: Prng): void {
    for (const channel of Object.values(this.#channels)) {
      const wholeCount = prng.below(channel.queue.length + 1);
      channel.queue.slice(0, wholeCount).forEach((request) => {
        for (const step of stepsOf(request, channel)) step();
      });
      const request = channel.queue[wholeCount];
      const steps = request === undefined ? [] : stepsOf(request, channel);
      for (const step of steps.slice(0, prng.below(steps.length + 1))) step();
      channel.queue = [];
    }
  }
}

function newChannel(preallocates: boolean): Channel {
  return { preallocates, files: new Map(), durableFiles: new Map(), nameChanges: [], queue: [] };
}

function stepsOf(request: DiskRequest, channel: Channel): (() => void)[] {
  const steps = new Steps(channel);
  switch (request.kind) {
    case 'create':
      return steps.create(request);
    case 'write':
      return steps.write(request);
    case 'replace':
      return steps.replace(request);
    case 'finish':
      return [steps.sync(request.name), steps.rename(request.name, request.to), steps.syncNames()];
    case 'truncate':
      return [steps.resize(request.name, request.bytes), steps.sync(request.name)];
    case 'remove':
      return [...request.names.map((name) => steps.unlink(name)), steps.syncNames()];
    case 'sync':
      return [steps.sync(request.name)];
    case 'read':
      return [];
  }
}

/** What requests are made of; each step is a function, to be called or not. */
class Steps {
  readonly #channel: Channel;

  constructor(channel: Channel) {
    this.#channel = channel;
  }

  create({ name, bytes, preallocateBytes }: CreateFile): (() => void)[] {
    const grow = this.resize(
      name,
      Math.max(bytes.length, this.#channel.preallocates ? preallocateBytes : 0),
    );
    return [this.make(name), grow, this.put(name, 0, bytes), this.sync(name), this.syncNames()];
  }

  write({ name, position, pieces, sync, growToBytes }: WriteFile): (() => void)[] {
    const steps = [
      () => {
        const file = this.#file(name);
        if (this.#channel.preallocates) file.resize(Math.max(growToBytes, file.content.length));
      },
    ];
    let at = position;
    for (const piece of pieces) {
      steps.push(this.put(name, at, piece));
      at += piece.length;
    }
    return sync ? [...steps, this.sync(name)] : steps;
  }

  replace({ name, bytes }: ReplaceFile): (() => void)[] {
    const temporary = `${name}.tmp`;
    const put = this.put(temporary, 0, bytes);
    const rename = this.rename(temporary, name);
    return [this.make(temporary), put, this.sync(temporary), rename, this.syncNames()];
  }

  make(name: string): () => void {
    return () => {
      const made = this.#channel.files.get(name) ?? new MemoryFile();
      made.resize(0);
      this.#change((files) => files.set(name, made));
    };
  }

  put(name: string, position: number, bytes: Uint8Array): () => void {
    return () => this.#file(name).write(position, bytes);
  }

  resize(name: string, bytes: number): () => void {
    return () => this.#file(name).resize(bytes);
  }

  sync(name: string): () => void {
    return () => this.#file(name).sync();
  }

  rename(from: string, to: string): () => void {
    return () => {
      const moved = this.#file(from);
      this.#change((files) => {
        files.delete(from);
        files.set(to, moved);
      });
    };
  }

  unlink(name: string): () => void {
    return () => this.#change((files) => files.delete(name));
  }

  syncNames(): () => void {
    return () => {
      this.#channel.durableFiles = new Map(this.#channel.files);
      this.#channel.nameChanges = [];
    };
  }

  #file(name: string): MemoryFile {
    const file = this.#channel.files.get(name);
    assert.ok(file !== undefined, `no file "${name}"`);
    return file;
  }

  #change(change: (files: Map<string, MemoryFile>) => void): void {
    change(this.#channel.files);
    this.#channel.nameChanges.push(change);
  }
}
