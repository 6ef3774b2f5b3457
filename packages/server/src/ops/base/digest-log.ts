/**
 * DigestLog: records the tree digest after every 128th zxid. The four-letter word `hash` prints
 * these digests, so that operators can compare servers (storage-and-config.md 7, operations.md 1.4;
 * ZooKeeper's `DataTree.digestLog`).
 */

import { int64Decimal, zxidToHex } from '@zabra/protocol';

const INTERVAL = 128;
const ENTRIES_MAX = 1024;

export interface ZxidDigest {
  readonly zxid: number;
  readonly hi: number;
  readonly lo: number;
}

export class DigestLog {
  #entries: ZxidDigest[] = [];

  /** Takes the tree digest after that transaction. The tree must not include later changes. */
  onApplied(zxid: number, hi: number, lo: number): void {
    if (zxid % INTERVAL !== 0) return;
    this.#entries.push({ zxid, hi, lo });
    if (this.#entries.length > ENTRIES_MAX) this.#entries.shift();
  }

  /** Called when the tree is replaced. */
  clear(): void {
    this.#entries = [];
  }

  /** The entries, oldest first. */
  get entries(): readonly ZxidDigest[] {
    return this.#entries;
  }

  /** Formats one line per entry; empty if there are none. */
  text(): string {
    return this.#entries
      .map(({ zxid, hi, lo }) => `${zxidToHex(zxid)}: ${int64Decimal(hi | 0, lo | 0)}\n`)
      .join('');
  }
}
