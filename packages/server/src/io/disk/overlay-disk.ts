/**
 * OverlayDisk implements the `log/disk` interface for a dry run. Requests are applied in memory on
 * top of real files: reads see every change, but the files are not modified. OverlayDisk is meant
 * for the small changes that recovery makes; logs and snapshots are never written through it.
 *
 * A written file is held as bytes in memory. A truncated or renamed file is held as a reference to
 * the first N bytes of the real file.
 */

import { assert, EMPTY_BYTES, unreachable } from '@zabra/protocol';
import type { DiskDirectory, DiskReader, DiskRequest, WriteFile } from '../../log/disk.ts';

/** Maximum size of a file that is written to. */
const WRITTEN_BYTES_MAX = 1 << 20;

/** The content is `bytes` or, if `base` is set, the first `length` bytes of that real file. */
interface Overlaid {
  readonly bytes: Uint8Array;
  readonly base: string | null;
  readonly length: number;
}

/** Changed files by name; null marks a removed file. */
type Overlay = Map<string, Overlaid | null>;

export class OverlayDisk implements DiskReader {
  readonly decompressors: DiskReader['decompressors'];
  readonly #base: DiskReader;
  readonly #overlays: Readonly<Record<DiskDirectory, Overlay>>;
  readonly #done: { readonly token: number; readonly error: string | null }[] = [];
  /** Requests that changed something, in order. */
  readonly changes: DiskRequest[] = [];

  /** `isOneDirectory`: logs and snapshots share a directory. */
  constructor(base: DiskReader, isOneDirectory: boolean) {
    this.#base = base;
    this.decompressors = base.decompressors;
    const log: Overlay = new Map();
    this.#overlays = { log, snap: isOneDirectory ? log : new Map<string, Overlaid | null>() };
  }

  submit(request: DiskRequest): void {
    const { token } = request;
    const missing = this.#missingFile(request);
    const error = missing === null ? null : `Cannot ${request.kind} "${missing}": no such file`;
    if (error === null) this.#carryOut(request);
    this.#done.push({ token, error });
  }

  /** Completes the requests submitted since the last call; returns false if there were none. */
  complete(onDone: (token: number, error: string | null) => void): boolean {
    const done = this.#done.splice(0);
    for (const { token, error } of done) onDone(token, error);
    return done.length > 0;
  }

  list(directory: DiskDirectory): string[] {
    const overlay = this.#overlays[directory];
    const untouched = this.#base.list(directory).filter((name) => !overlay.has(name));
    const present = [...overlay].flatMap(([name, file]) => (file === null ? [] : [name]));
    return [...untouched, ...present];
  }

  sizeBytes(directory: DiskDirectory, name: string): number {
    const file = this.#overlays[directory].get(name);
    if (file === undefined) return this.#base.sizeBytes(directory, name);
    return file === null ? -1 : file.length;
  }

  read(directory: DiskDirectory, name: string, position: number, target: Uint8Array): number {
    const file = this.#overlays[directory].get(name);
    if (file === undefined) {
      return this.#base.read(directory, name, position, target);
    }
    assert(file !== null, `Cannot read "${name}": it was removed`);
    const count = Math.max(0, Math.min(target.length, file.length - position));
    if (file.base !== null) {
      return this.#base.read(directory, file.base, position, target.subarray(0, count));
    }
    target.set(file.bytes.subarray(position, position + count));
    return count;
  }

  #missingFile(request: DiskRequest): string | null {
    const { kind, directory } = request;
    if (kind === 'create' || kind === 'replace' || kind === 'remove') return null;
    return this.sizeBytes(directory, request.name) < 0 ? request.name : null;
  }

  #carryOut(request: DiskRequest): void {
    const { directory } = request;
    const overlay = this.#overlays[directory];
    switch (request.kind) {
      case 'sync':
        return;
      case 'read':
        request.bytesRead = this.read(directory, request.name, request.position, request.target);
        return;
      case 'remove':
        return this.#remove(directory, request.names, request);
      case 'truncate':
        overlay.set(request.name, this.#cut(directory, request.name, request.bytes));
        break;
      case 'finish':
        overlay.set(request.to, this.#find(directory, request.name));
        overlay.set(request.name, null);
        break;
      case 'replace':
        overlay.set(request.name, inMemory(request.bytes));
        break;
      case 'create':
        overlay.set(request.name, inMemory(padded(request.bytes, request.preallocateBytes)));
        break;
      case 'write':
        overlay.set(request.name, this.#write(request));
        break;
      default:
        unreachable(request);
    }
    this.changes.push(request);
  }

  #remove(directory: DiskDirectory, names: readonly string[], request: DiskRequest): void {
    const present = names.filter((name) => this.sizeBytes(directory, name) >= 0);
    for (const name of present) this.#overlays[directory].set(name, null);
    if (present.length > 0) this.changes.push(request);
  }

  #find(directory: DiskDirectory, name: string): Overlaid {
    const file = this.#overlays[directory].get(name);
    if (file !== undefined && file !== null) return file;
    return { bytes: EMPTY_BYTES, base: name, length: this.sizeBytes(directory, name) };
  }

  #cut(directory: DiskDirectory, name: string, length: number): Overlaid {
    const file = this.#find(directory, name);
    if (file.base === null) return inMemory(file.bytes.slice(0, length));
    return { ...file, length: Math.min(file.length, length) };
  }

  #write({ directory, name, position, pieces, growToBytes }: WriteFile): Overlaid {
    const old = Math.max(0, this.sizeBytes(directory, name));
    const end = pieces.reduce((sum, piece) => sum + piece.length, position);
    const bytes = new Uint8Array(Math.max(old, end, growToBytes));
    assert(bytes.length <= WRITTEN_BYTES_MAX, `The file "${name}" is too large for a dry run`);
    if (old > 0) this.read(directory, name, 0, bytes.subarray(0, old));
    let at = position;
    for (const piece of pieces) {
      bytes.set(piece, at);
      at += piece.length;
    }
    return inMemory(bytes);
  }
}

function inMemory(bytes: Uint8Array): Overlaid {
  return { bytes: bytes.slice(), base: null, length: bytes.length };
}

function padded(bytes: Uint8Array, length: number): Uint8Array {
  const whole = new Uint8Array(Math.max(bytes.length, length));
  whole.set(bytes);
  return whole;
}
