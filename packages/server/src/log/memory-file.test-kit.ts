/** One file of a `MemoryDisk`. A write or a sync costs no more than the bytes written. */

import type { Prng } from '@zabra/protocol';

const SECTOR_BYTES = 512;

export class MemoryFile {
  /** Zero after `#length`. */
  #bytes = new Uint8Array(0);
  #length = 0;
  #syncedLength = 0;
  /** The synced bytes that were overwritten or cut since the last sync, oldest first. */
  #replaced: (readonly [position: number, bytes: Uint8Array])[] = [];

  get content(): Uint8Array {
    return this.#bytes.subarray(0, this.#length);
  }

  get heldBytes(): number {
    return this.#bytes.length;
  }

  resize(length: number): void {
    if (length > this.#bytes.length) {
      const grown = new Uint8Array(Math.max(length, 2 * this.#bytes.length));
      grown.set(this.content);
      this.#bytes = grown;
    }
    this.#remember(length, this.#length);
    this.#bytes.fill(0, length, this.#length);
    this.#length = length;
  }

  write(position: number, bytes: Uint8Array): void {
    this.resize(Math.max(this.#length, position + bytes.length));
    this.#remember(position, position + bytes.length);
    this.#bytes.set(bytes, position);
  }

  sync(): void {
    this.#syncedLength = this.#length;
    this.#replaced = [];
  }

  /** Keeps, loses or tears each sector that no sync has covered. */
  cutPower(prng: Prng): void {
    const { content } = this;
    const synced = this.#bytes.slice(0, this.#syncedLength);
    for (const [position, bytes] of this.#replaced.toReversed()) synced.set(bytes, position);
    const survives = new Uint8Array(this.#sizeAfterCut(prng));
    survives.set(synced.subarray(0, survives.length));
    for (let start = 0; start < survives.length; start += SECTOR_BYTES) {
      const [from, to] = keptPart(prng, start, Math.min(start + SECTOR_BYTES, survives.length));
      survives.set(content.subarray(from, to), from);
    }
    [this.#bytes, this.#length] = [survives, survives.length];
    this.sync();
  }

  #remember(start: number, end: number): void {
    const syncedEnd = Math.min(end, this.#syncedLength);
    if (start < syncedEnd) this.#replaced.push([start, this.#bytes.slice(start, syncedEnd)]);
  }

  #sizeAfterCut(prng: Prng): number {
    const sizes = [this.#syncedLength, this.#length];
    const low = Math.min(...sizes);
    sizes.push(low + prng.below(Math.max(...sizes) - low + 1));
    return prng.pick(sizes);
  }
}

/** The part of a dirty sector that reaches the medium: all, none, its front or its back. */
function keptPart(prng: Prng, start: number, end: number): [number, number] {
  const cut = start + prng.below(end - start + 1);
  return prng.pick<[number, number]>([
    [start, end],
    [start, start],
    [start, cut],
    [cut, end],
  ]);
}
