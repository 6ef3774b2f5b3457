/**
 * Simulates a directory. It tracks both the current mapping from names to files and the mapping
 * that would survive a power failure. Until the directory is synced, each create, rename and
 * removal may be lost independently. A rename is atomic. File contents are in `disk-file`.
 */

import type { Prng } from '@zabra/protocol';
import { type CutCounts, DiskFile } from './disk-file.ts';

interface Change {
  /** The name that is removed, or null. */
  readonly from: string | null;
  /** The name that is added, or null. */
  readonly to: string | null;
  readonly file: DiskFile | null;
}

export class DiskNames {
  /** In insertion order, which is deterministic because it depends only on the requests. */
  readonly files = new Map<string, DiskFile>();
  #durable = new Map<string, DiskFile>();
  #unsynced: Change[] = [];

  /** The files that would remain after a power cut that loses all unsynced changes. */
  get durableFiles(): ReadonlyMap<string, DiskFile> {
    return this.#durable;
  }

  /** Creates a file. An existing file is truncated in place, or replaced if it is damaged. */
  create(name: string): DiskFile {
    const found = this.files.get(name);
    if (found !== undefined && found.damage === null) {
      found.truncate(0);
      return found;
    }
    const file = new DiskFile();
    this.#change({ from: null, to: name, file });
    return file;
  }

  rename(from: string, to: string): void {
    const file = this.files.get(from);
    if (file !== undefined) this.#change({ from, to, file });
  }

  remove(name: string): void {
    if (this.files.has(name)) this.#change({ from: name, to: null, file: null });
  }

  /** Adds the file immediately and durably. */
  put(name: string, file: DiskFile): void {
    this.files.set(name, file);
    this.#durable.set(name, file);
  }

  /** Removes the file immediately and durably. */
  drop(name: string): void {
    this.files.delete(name);
    this.#durable.delete(name);
  }

  sync(): void {
    if (this.#unsynced.length === 0) return;
    this.#unsynced = [];
    this.#durable = new Map(this.files);
  }

  /** Power failure: unsynced file contents and then unsynced name changes are kept or lost. */
  cutPower(prng: Prng, counts: CutCounts): void {
    const files = new Set([...this.files.values(), ...this.#durable.values()]);
    for (const file of files) file.cutPower(prng, counts);
    for (const change of this.#unsynced) {
      if (prng.chance(1, 2)) carryOut(this.#durable, change);
    }
    this.#unsynced = [];
    this.files.clear();
    for (const [name, file] of this.#durable) this.files.set(name, file);
  }

  #change(change: Change): void {
    this.#unsynced.push(change);
    carryOut(this.files, change);
  }
}

function carryOut(files: Map<string, DiskFile>, { from, to, file }: Change): void {
  if (from !== null) files.delete(from);
  if (to !== null && file !== null) files.set(to, file);
}
