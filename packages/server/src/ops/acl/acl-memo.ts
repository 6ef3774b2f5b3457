/**
 * Decodes ACLs and caches the most recently decoded ACL, because nearly all creates from a client
 * carry the same ACL. If the input starts with the cached bytes, the cached list is returned
 * without decoding. This is safe because no encoded ACL is a prefix of another. The returned lists
 * are shared and must not be modified.
 */

import {
  type Acl,
  bytesEqual,
  copyBytes,
  EMPTY_BYTES,
  type JuteReader,
  type JuteWriter,
  readAclVector,
  writeAclVector,
} from '@zabra/protocol';

/** Bounds the memory that the cache retains. */
const MEMO_BYTES_MAX = 8192;
const ACL_BYTES_MIN = 12;

/** Skips a vector without decoding it. Returns the number of entries, or -1 for null. */
export function skipAcl(r: JuteReader): number {
  const count = r.count(ACL_BYTES_MIN);
  for (let index = 0; index < count && !r.failed; index++) {
    r.int();
    r.range();
    r.range();
  }
  return count;
}

export class AclMemo {
  #bytes: Uint8Array = EMPTY_BYTES;
  #acl: readonly Acl[] = [];

  /** As `readAclVector`. */
  read(r: JuteReader): readonly Acl[] | null {
    const known = this.#bytes;
    const start = r.position;
    const end = start + known.length;
    if (
      known.length > 0 &&
      end <= r.end &&
      bytesEqual(r.buffer, start, end, known, 0, known.length)
    ) {
      r.position = end;
      return this.#acl;
    }
    const acl = readAclVector(r);
    if (acl === null || r.failed || r.position - start > MEMO_BYTES_MAX) return acl;
    this.#bytes = copyBytes(r.buffer, start, r.position);
    this.#acl = acl;
    return acl;
  }

  /** Like `writeAclVector`, but copies the cached bytes if this is the list that was just read. */
  write(w: JuteWriter, acl: readonly Acl[]): void {
    if (acl === this.#acl) w.raw(this.#bytes, 0, this.#bytes.length);
    else writeAclVector(w, acl);
  }
}
