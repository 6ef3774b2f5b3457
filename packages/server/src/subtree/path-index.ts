/**
 * PathIndex holds the znode paths of a `zabra tree export` file in memory, so that a znode's entry
 * and children can be looked up. To cope with large files, it uses typed arrays outside the
 * JavaScript heap, at about 50 bytes per znode.
 */

import { crc32 } from '@zabra/protocol';

export const Field = {
  PARENT: 0,
  FIRST_CHILD: 1,
  NEXT_SIBLING: 2,
  NEXT_IN_BUCKET: 3,
  /** The end offset in the name buffer. A name starts where that of the previous number ends. */
  NAME_END: 4,
  /** This field and the following ones belong to the user of the index. */
  COUNTER: 5,
  RECORD_BYTES: 6,
  POSITION_HI: 7,
  POSITION_LO: 8,
} as const;

const FIELD_COUNT = 9;
const PAGE_BITS = 14;
const PAGE_MASK = (1 << PAGE_BITS) - 1;

export class PathIndex {
  count = 0;
  readonly #pages: Uint32Array[] = [];
  #names = Buffer.allocUnsafe(1 << 16);
  #buckets = new Uint32Array(1 << 10);
  /** Caches the last parent. Paths arrive in traversal order, so most share it. */
  #last = { path: '', id: 0 };

  constructor() {
    this.#allocate();
  }

  get(id: number, field: number): number {
    return this.#pages[id >>> PAGE_BITS]?.[(id & PAGE_MASK) * FIELD_COUNT + field] as number;
  }

  set(id: number, field: number, value: number): void {
    (this.#pages[id >>> PAGE_BITS] as Uint32Array)[(id & PAGE_MASK) * FIELD_COUNT + field] = value;
  }

  /** -1 if the path is not there; with `adds`, it and its ancestors are added instead. */
  find(path: string, adds = false): number {
    if (path === '/') return 0;
    const slash = path.lastIndexOf('/');
    const parentPath = path.slice(0, slash);
    if (parentPath !== this.#last.path) {
      let id = 0;
      for (const name of parentPath.split('/').slice(1)) {
        id = this.#child(id, name, adds);
        if (id < 0) return id;
      }
      this.#last = { path: parentPath, id };
    }
    return this.#child(this.#last.id, path.slice(slash + 1), adds);
  }

  childNames(id: number): string[] {
    const names: string[] = [];
    for (let at = this.get(id, Field.FIRST_CHILD); at > 0; at = this.get(at, Field.NEXT_SIBLING)) {
      names.push(this.#names.toString('utf8', ...this.#nameRange(at)));
    }
    return names.toReversed();
  }

  #child(parent: number, text: string, adds: boolean): number {
    const name = Buffer.from(text);
    const bucket = this.#bucketOf(parent, name, 0, name.length);
    for (let id = this.#buckets[bucket] ?? 0; id > 0; id = this.get(id, Field.NEXT_IN_BUCKET)) {
      if (this.get(id, Field.PARENT) !== parent) continue;
      if (name.compare(this.#names, ...this.#nameRange(id)) === 0) return id;
    }
    return adds ? this.#add(parent, name) : -1;
  }

  #add(parent: number, name: Buffer): number {
    const id = this.#allocate();
    const start = this.get(id - 1, Field.NAME_END);
    if (start + name.length > this.#names.length) {
      const names = Buffer.allocUnsafe(2 * (start + name.length));
      this.#names.copy(names, 0, 0, start);
      this.#names = names;
    }
    this.#names.set(name, start);
    this.set(id, Field.NAME_END, start + name.length);
    this.set(id, Field.PARENT, parent);
    this.set(id, Field.NEXT_SIBLING, this.get(parent, Field.FIRST_CHILD));
    this.set(parent, Field.FIRST_CHILD, id);
    if (id >= this.#buckets.length) {
      this.#buckets = new Uint32Array(2 * id);
      for (let other = 1; other < id; other++) this.#link(other);
    }
    this.#link(id);
    return id;
  }

  #link(id: number): void {
    const bucket = this.#bucketOf(this.get(id, Field.PARENT), this.#names, ...this.#nameRange(id));
    this.set(id, Field.NEXT_IN_BUCKET, this.#buckets[bucket] ?? 0);
    this.#buckets[bucket] = id;
  }

  #bucketOf(parent: number, bytes: Uint8Array, start: number, end: number): number {
    const hash = crc32(bytes, start, end) + Math.imul(parent, 0x9e3779b1);
    return hash & (this.#buckets.length - 1);
  }

  #nameRange(id: number): [start: number, end: number] {
    return [this.get(id - 1, Field.NAME_END), this.get(id, Field.NAME_END)];
  }

  #allocate(): number {
    if ((this.count & PAGE_MASK) === 0) this.#pages.push(new Uint32Array(FIELD_COUNT << PAGE_BITS));
    return this.count++;
  }
}
