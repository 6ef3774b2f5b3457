/**
 * FileDamage: simulates damage to one file on an in-memory disk. The damage is an overlay that
 * leaves the original bytes intact. The simulated server reads the damaged bytes, while the
 * simulator's checkers still see the original bytes.
 */

const UNREADABLE = 'EIO: i/o error, read';

interface Patch {
  readonly start: number;
  readonly end: number;
  /** Null: the range cannot be read. */
  readonly bytes: Uint8Array | null;
}

export class FileDamage {
  /** The file is deleted. As on a real system, a process that has it open can still write. */
  isDeleted = false;
  /** The file is truncated to this size. */
  sizeBytesMax = Number.POSITIVE_INFINITY;
  #patches: readonly Patch[] = [];

  overwrite(start: number, bytes: Uint8Array): void {
    this.#patches = [...this.#patches, { start, end: start + bytes.length, bytes }];
  }

  makeUnreadable(start: number, end: number): void {
    this.#patches = [...this.#patches, { start, end, bytes: null }];
  }

  /** A write replaces damaged bytes. After a truncation it leaves a hole of zeros. */
  onWritten(start: number, end: number): void {
    if (end > this.sizeBytesMax) {
      const hole = new Uint8Array(Math.max(0, start - this.sizeBytesMax));
      this.overwrite(this.sizeBytesMax, hole);
      this.sizeBytesMax = Number.POSITIVE_INFINITY;
    }
    this.#patches = this.#patches
      .flatMap((patch) => [partOf(patch, patch.start, start), partOf(patch, end, patch.end)])
      .filter((patch) => patch.start < patch.end);
  }

  /** Applies the damage to bytes that were read at `position`. Throws if one is unreadable. */
  applyTo(target: Uint8Array, position: number): void {
    for (const patch of this.#patches) {
      const { start, end, bytes } = partOf(patch, position, position + target.length);
      if (start >= end) continue;
      if (bytes === null) throw new Error(UNREADABLE);
      target.set(bytes, start - position);
    }
  }
}

function partOf(patch: Patch, from: number, to: number): Patch {
  const [start, end] = [Math.max(patch.start, from), Math.min(patch.end, to)];
  const bytes = patch.bytes?.subarray(start - patch.start, Math.max(start, end) - patch.start);
  return { start, end, bytes: bytes ?? null };
}
