/**
 * Receives the snapshot that a leader sends after a SNAP packet (quorum-protocol.md 5.4). The data
 * may arrive in chunks of any size, and is loaded into a separate tree. The learner switches to the
 * new tree only after the snapshot's end marker has arrived, so it never uses an incomplete tree.
 */

import { ZXID_MAX } from '@zabra/protocol';
import type { StateLoad } from '../../ops/whole-state.ts';

/** The string "BenWasHere" with its length. */
const SIGNATURE = Uint8Array.of(0, 0, 0, 10, 66, 101, 110, 87, 97, 115, 72, 101, 114, 101);

export class SnapshotIntake {
  readonly zxid: number;
  readonly load: StateLoad;
  /** The size of the snapshot so far. */
  bytes = 0;
  #signatureBytes = 0;
  #error: string | null = null;

  constructor(load: StateLoad, zxid: number) {
    this.zxid = zxid;
    this.load = load;
  }

  /** True when state and signature are complete. */
  get ended(): boolean {
    return this.#signatureBytes === SIGNATURE.length;
  }

  get error(): string | null {
    return this.#error ?? this.load.error;
  }

  /** Returns the number of bytes consumed, which excludes any bytes after the snapshot's end. */
  push(buffer: Uint8Array, start: number, end: number): number {
    let position = start;
    if (!this.load.ended) position += this.load.push(buffer, start, end);
    this.bytes += position - start;
    if (!this.load.ended || this.error !== null) return end - start;
    while (position < end && !this.ended) {
      if (buffer[position] !== SIGNATURE[this.#signatureBytes]) {
        this.#error = 'the snapshot does not end with its signature';
        return end - start;
      }
      position++;
      this.#signatureBytes++;
    }
    return position - start;
  }

  /**
   * Installs the received state. An Apache leader keeps applying transactions while it sends, so
   * its snapshot may be ahead of its zxid by any transactions up to UPTODATE.
   */
  install(isExact: boolean): void {
    this.load.install(this.zxid, isExact ? this.zxid : ZXID_MAX);
  }
}
