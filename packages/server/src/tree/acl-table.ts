/**
 * AclTable: stores each distinct ACL once, under a small id that znode records refer to. Two ACLs
 * are equal if they have the same entries in the same order. Ids are local to one server, so the
 * snapshot loader assigns new ids. Based on ZooKeeper's `ReferenceCountedACLCache` (see T22 in
 * storage-and-config.md).
 *
 * ACLs are reference-counted, and an id is freed when no record refers to it. The count includes
 * old versions of records that are retained for snapshots in progress.
 *
 * Invariant: each entry in `#ids` maps to exactly one ACL that is in use. No ACL has the id 0.
 */

import { StringMap } from './string-map.ts';
import { type Acl, assert, OPEN_ACL_UNSAFE } from '@zabra/protocol';

/** The id of the built-in znodes' open ACL, which is never in a snapshot's ACL table. */
export const ACL_ID_OPEN = -1;

export class AclTable {
  /** Maps a list's key to its id. */
  readonly #ids = new StringMap<number>();
  /** Lists by id; undefined for a free slot, or for a list missing from a damaged snapshot. */
  readonly #acls: (readonly Acl[] | undefined)[] = [undefined];
  /** Reference counts by id. */
  readonly #counts: number[] = [0];
  readonly #free: number[] = [];
  /** Caches the last list and its id, because a client's creates pass the same object again. */
  #lastAcl: readonly Acl[] | undefined;
  #lastId = 0;
  #textBytes = 0;
  #entryCount = 0;
  #addedCount = 0;

  /** The number of lists in use. */
  get size(): number {
    return this.#ids.size;
  }

  /** The size of all lists in a snapshot, approximately. */
  get textBytes(): number {
    return this.#textBytes;
  }

  /** The total number of entries in all lists. */
  get entryCount(): number {
    return this.#entryCount;
  }

  /** How many lists have ever been added. */
  get addedCount(): number {
    return this.#addedCount;
  }

  /** Returns undefined if the list was missing from a damaged snapshot. */
  get(id: number): readonly Acl[] | undefined {
    return id === ACL_ID_OPEN ? OPEN_ACL_UNSAFE : this.#acls[id];
  }

  /** Whether a znode has this list, so that another one can share it. */
  has(acl: readonly Acl[]): boolean {
    return this.#ids.has(keyOf(acl));
  }

  /** Returns the list's id and increments its reference count; `release` decrements it. */
  retain(acl: readonly Acl[]): number {
    if (acl !== this.#lastAcl) {
      this.#lastId = this.#idOf(acl);
      this.#lastAcl = acl;
    }
    this.#counts[this.#lastId] = (this.#counts[this.#lastId] as number) + 1;
    return this.#lastId;
  }

  /** Increments the reference count of `id`. */
  retainId(id: number): void {
    if (id !== ACL_ID_OPEN) this.#counts[id] = (this.#counts[id] as number) + 1;
  }

  /** Decrements the reference count of `id`. */
  release(id: number): void {
    if (id === ACL_ID_OPEN) return;
    const count = (this.#counts[id] as number) - 1;
    assert(count >= 0, `Cannot release ACL ${id}: no znode refers to it`);
    this.#counts[id] = count;
    if (count === 0) this.#drop(id);
  }

  /** Allocates an id with no list and no references, for a list that the snapshot lacks. */
  reserve(): number {
    return this.#newId(undefined);
  }

  /** Adds a snapshot's list without a reference; `dropUnused` removes it if no record uses it. */
  load(acl: readonly Acl[]): number {
    return this.#idOf(acl);
  }

  dropUnused(): void {
    for (let id = 1; id < this.#acls.length; id++) {
      if (this.#counts[id] === 0 && this.#acls[id] !== undefined) this.#drop(id);
    }
  }

  /** Visits the lists in ascending id order. The table must not change during the iteration. */
  forEach(visit: (id: number, acl: readonly Acl[]) => void): void {
    for (let id = 1; id < this.#acls.length; id++) {
      const acl = this.#acls[id];
      if (acl !== undefined) visit(id, acl);
    }
  }

  #idOf(acl: readonly Acl[]): number {
    const key = keyOf(acl);
    const known = this.#ids.get(key);
    if (known !== undefined) return known;
    const id = this.#newId(acl);
    this.#ids.set(key, id);
    this.#count(key, acl, 1);
    return id;
  }

  #count(key: string, acl: readonly Acl[], sign: 1 | -1): void {
    // V8 stores a whole string with two bytes per character if one character needs them.
    this.#textBytes += sign * key.length * (/[\u0100-\uffff]/.test(key) ? 2 : 1);
    this.#entryCount += sign * acl.length;
  }

  #newId(acl: readonly Acl[] | undefined): number {
    const id = this.#free.pop() ?? this.#acls.length;
    this.#addedCount++;
    this.#acls[id] = acl;
    this.#counts[id] = 0;
    return id;
  }

  #drop(id: number): void {
    const acl = this.#acls[id];
    if (acl !== undefined) {
      const key = keyOf(acl);
      this.#ids.delete(key);
      this.#count(key, acl, -1);
    }
    this.#acls[id] = undefined;
    this.#free.push(id);
    if (id === this.#lastId) this.#lastAcl = undefined;
  }
}

/** Strings are length-prefixed, so that different lists cannot have the same key. */
function keyOf(acl: readonly Acl[]): string {
  let key = '';
  for (const { perms, scheme, id } of acl) {
    key += `${perms} ${scheme.length} ${scheme} ${id === null ? -1 : id.length} ${id ?? ''} `;
  }
  return key;
}
