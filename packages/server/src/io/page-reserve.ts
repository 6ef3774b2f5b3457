/**
 * PageReserve: prepares zeroed buffers on the thread pool before the tree needs them. The first
 * write to each page of new memory causes a page fault, and these faults would take about a fifth
 * of the main thread's time while a large snapshot loads. Reading /dev/zero into the buffers moves
 * the faults to another thread.
 */

import { Buffer } from 'node:buffer';
import fs from 'node:fs/promises';

/** The number of buffers that one read fills. At most twice as many are held. */
const BATCH_COUNT = 16;
/** The reserve starts after this many allocations, because a smaller tree would not benefit. */
const TAKEN_COUNT_MIN = 128;

export class PageReserve {
  readonly #bufferBytes: number;
  readonly #zeroPath: string;
  readonly #prepared: ArrayBuffer[] = [];
  #takenCount = 0;
  /** The refill in progress, if any. It never rejects. */
  refilling: Promise<void> | null = null;

  constructor(bufferBytes: number, zeroPath = '/dev/zero') {
    this.#bufferBytes = bufferBytes;
    this.#zeroPath = zeroPath;
  }

  /** Equivalent to `new ArrayBuffer(bytes)`. */
  readonly take = (bytes: number): ArrayBuffer => {
    if (bytes !== this.#bufferBytes) return new ArrayBuffer(bytes);
    if (++this.#takenCount >= TAKEN_COUNT_MIN && this.#prepared.length <= BATCH_COUNT) {
      // After a failure, `refilling` stays set, and the main thread allocates all buffers.
      this.refilling ??= this.#refill().catch(() => {});
    }
    return this.#prepared.pop() ?? new ArrayBuffer(bytes);
  };

  async #refill(): Promise<void> {
    const file = await fs.open(this.#zeroPath);
    try {
      // In a chroot, the path might be an ordinary file with other contents.
      if (!(await file.stat()).isCharacterDevice()) return;
      const bytes = this.#bufferBytes;
      const buffers = Array.from({ length: BATCH_COUNT }, () => Buffer.allocUnsafeSlow(bytes));
      const { bytesRead } = await file.readv(buffers);
      // A buffer that was not filled contains old data.
      if (bytesRead < BATCH_COUNT * bytes) return;
      for (const { buffer } of buffers) this.#prepared.push(buffer);
      this.refilling = null;
    } finally {
      await file.close();
    }
  }
}
