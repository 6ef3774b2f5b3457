/**
 * AclWeight: estimates how much the ACLs of one request would add to the log and to memory. The
 * stored ACLs can be a thousand times larger than the ACLs in the request. The reason is that each
 * `auth` entry expands to one entry per identity of the client, and each entry is a separate object
 * in memory.
 */

import { type Id, type JuteReader, readAclVector } from '@zabra/protocol';
import { AclFixUp, ENTRY_BYTES_MIN, isWorldOnly } from './acl/acl-fix-up.ts';
import { AUTH_SCHEME } from './identity/auth.ts';
import { ACL_TEXT_COPIES, type Database } from './context/database.ts';
import { ACL_ENTRY_BYTES } from './base/tuning.ts';

/** Longer lists count as new without a lookup, which would have to expand them. */
const SHARED_ENTRIES_MAX = 32;

export class AclWeight {
  /** The bytes that the expansion of `auth` entries adds to the transaction. */
  expansionBytes = 0;
  /** The number of entries in lists that no znode uses yet. */
  newEntryCount = 0;
  memoryBytes = 0;
  readonly #database: Database;
  readonly #identities: readonly Id[];
  /** The size of one expanded `auth` entry. */
  readonly #authBytes: number;

  constructor(database: Database, identities: readonly Id[]) {
    this.#database = database;
    this.#identities = identities.filter(({ scheme }) => {
      return database.providers.find(scheme)?.isAuthenticating === true;
    });
    this.#authBytes = this.#identities.reduce((sum, { scheme, id }) => {
      return sum + ENTRY_BYTES_MIN + scheme.length + id.length;
    }, 0);
  }

  /** Reads one ACL of the request. */
  add(r: JuteReader): void {
    const start = r.position;
    const acl = readAclVector(r) ?? [];
    if (isWorldOnly(acl)) return;
    const authCount = acl.filter(({ scheme }) => scheme === AUTH_SCHEME).length;
    const entryCount = acl.length + authCount * (this.#identities.length - 1);
    const expansionBytes = authCount * this.#authBytes;
    this.expansionBytes += expansionBytes;
    if (entryCount <= SHARED_ENTRIES_MAX) {
      const fixUp = new AclFixUp(this.#database.providers, Number.POSITIVE_INFINITY);
      fixUp.run(acl, this.#identities);
      if (this.#database.tree.acls.has(fixUp.acl)) return;
    }
    const textBytes = r.position - start + expansionBytes;
    this.newEntryCount += entryCount;
    this.memoryBytes += entryCount * ACL_ENTRY_BYTES + textBytes * ACL_TEXT_COPIES;
  }
}
