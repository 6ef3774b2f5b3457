/**
 * BaseLoader: the base of recovery: the newest snapshot that loads whole, seals and all. Each try
 * begins with a fresh state, so that nothing of a broken file survives it. A snapshot of our own is
 * exact, so it must reproduce its digest. One of Apache's may be fuzzy: a mismatch is only logged.
 */

import {
  counterOf,
  DIGEST_VERSION,
  int64Equal,
  int64Hex,
  ZXID_MAX,
  zxidToHex,
} from '@zabra/protocol';
import type { DiskReader } from './disk.ts';
import type { SnapshotDigest } from './snapshot-format.ts';
import { SnapshotReader } from './snapshot-reader.ts';
import { SnapshotSource } from './snapshot-source.ts';
import type { LogLevel, RecoverySink } from './storage-types.ts';
import type { NamedFile } from './survey.ts';

export class BaseLoader {
  readonly #reader: DiskReader;
  readonly #sink: RecoverySink;
  readonly #log: (level: LogLevel, message: string) => void;
  /** Snapshots from this zxid on were written by us. */
  readonly #ownSinceZxid: number;
  /** Not yet tried, newest first. */
  readonly #untried: NamedFile[];
  /** The one that is being loaded, or was. */
  #file: NamedFile | null = null;
  #snapshot: SnapshotReader | null = null;

  constructor(
    reader: DiskReader,
    candidates: readonly NamedFile[],
    ownSinceZxid: number,
    sink: RecoverySink,
    log: (level: LogLevel, message: string) => void,
  ) {
    this.#reader = reader;
    this.#ownSinceZxid = ownSinceZxid;
    this.#sink = sink;
    this.#log = log;
    this.#untried = [...candidates];
  }

  /** The snapshot that is the base, once `step` said `loaded`. */
  get file(): NamedFile {
    return this.#file as NamedFile;
  }

  /** Goes on by about `bytesMax` bytes; `none`: not one of them is whole. */
  step(bytesMax: number): 'more' | 'loaded' | 'none' {
    const snapshot = this.#snapshot ?? this.#openNext();
    if (snapshot === null) return 'none';
    this.#snapshot = snapshot;
    const { name, zxid } = this.file;
    const result = snapshot.step(bytesMax);
    if (result === 'bad') this.#reject(snapshot.error as string);
    if (result !== 'loaded') return 'more';
    const digest = snapshot.tail?.digest ?? null;
    // At the start of an epoch, Apache's digest is that of the last transaction before it.
    const isComparable = zxid >= this.#ownSinceZxid && counterOf(zxid) > 0;
    if (isComparable && digest !== null && !isUnknown(digest) && digest.zxid < zxid) {
      this.#reject(`it holds the state at zxid 0x${zxidToHex(digest.zxid)}`);
      return 'more';
    }
    this.#sink.installBody(zxid, exactFrom(zxid, digest));
    const mismatch = this.#mismatch(digest);
    if (mismatch !== null && zxid >= this.#ownSinceZxid) {
      this.#reject(`it ${mismatch}`);
      return 'more';
    }
    if (mismatch !== null) this.#log('error', `"${name}" ${mismatch}`);
    return 'loaded';
  }

  #reject(reason: string): void {
    this.#log('warn', `Cannot use "${this.file.name}", trying an older one: ${reason}`);
    this.#snapshot = null;
  }

  #openNext(): SnapshotReader | null {
    const file = this.#untried.shift();
    if (file === undefined) return null;
    this.#file = file;
    this.#sink.begin();
    return new SnapshotReader(new SnapshotSource(this.#reader, file.name), this.#sink);
  }

  /** The digest of a fuzzy snapshot is that of a later zxid and says nothing yet. */
  #mismatch(stored: SnapshotDigest | null): string | null {
    const { zxid } = this.file;
    if (stored === null || stored.zxid !== zxid || stored.version !== DIGEST_VERSION) return null;
    const { hi, lo } = this.#sink.digest;
    const isOff = hi === 0 && lo === 0;
    if (isOff || isUnknown(stored) || int64Equal(hi | 0, lo | 0, stored.hi, stored.lo)) return null;
    const found = `0x${int64Hex(hi | 0, lo | 0)}`;
    const wanted = `0x${int64Hex(stored.hi, stored.lo)}`;
    return `gives the digest ${found}, its writer had ${wanted}`;
  }
}

/**
 * From which transaction on digests are those of the state. A file that a server wrote in the midst
 * of its work says how far ahead it was; one of a state that came from an Apache leader does not.
 */
function exactFrom(zxid: number, digest: SnapshotDigest | null): number {
  if (digest === null || zxid === 0) return zxid;
  return isUnknown(digest) ? ZXID_MAX : Math.max(zxid, digest.zxid);
}

/** What Apache writes as long as it has applied nothing, and we in place of what we do not know. */
function isUnknown({ hi, lo }: SnapshotDigest): boolean {
  return hi === 0 && lo === 0;
}
