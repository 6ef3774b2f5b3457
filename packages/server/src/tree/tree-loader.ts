/**
 * TreeLoader: builds a tree and a session table from the body of a snapshot
 * (storage-and-config.md 5.1, items 2 to 5). It accepts chunks of any size, buffers at most one
 * incomplete record, and stops at the end of the body. The body has three sections:
 *
 *   sessions  int count, then for each: long session ID, int timeout in ms
 *   ACLs      int count, then for each: long ACL ID, vector of ACL entries
 *   znodes    for each: ustring path, buffer data, long ACL ID, StatPersisted
 *
 * The path "/" marks the end of the znodes. ACL IDs are valid only within one snapshot, so the
 * loader assigns new ones. A znode whose ACL is missing from the snapshot is still loaded, with an
 * unknown ACL.
 */

import {
  copyInto,
  EMPTY_BYTES,
  JuteReader,
  readAclVector,
  utf8Decode,
  zxidFrom,
} from '@zabra/protocol';
import { ACL_ID_OPEN } from './acl-table.ts';
import type { DataTree } from './data-tree.ts';
import { LongMap } from './long-map.ts';
import type { SessionTable } from './session-table.ts';
import { INCOMPLETE, INVALID, ItemSizes, NODE_TAIL_BYTES } from './snapshot-items.ts';

const SLASH = 0x2f;
const EMPTY_VIEW = new DataView(EMPTY_BYTES.buffer);
const HELD_BYTES_MIN = 4096;

const Phase = { SESSION_COUNT: 0, SESSIONS: 1, ACL_COUNT: 2, ACLS: 3, NODES: 4, END: 5 } as const;
type Phase = (typeof Phase)[keyof typeof Phase];

export class TreeLoader {
  readonly #tree: DataTree;
  readonly #sessions: SessionTable;
  readonly #sizes: ItemSizes;
  readonly #reader: JuteReader;
  #phase: Phase = Phase.SESSION_COUNT;
  /** The number of sessions or ACLs still to be read. */
  #left = 0;
  #error: string | null = null;
  /** Maps the file's ACL ids to local ones. */
  readonly #aclIds = new LongMap<number>();
  /** The last znode. In depth-first order, the next one is a child of it or of an ancestor. */
  #last = 0;
  /** True while the order has been depth-first, so that no path had to be looked up. */
  #isBulk = true;
  /** The oldest znode that is not built in, or 0. */
  #oldest = 0;
  #oldestZxid = Number.POSITIVE_INFINITY;
  /** The buffered start of an incomplete record. */
  #held: Uint8Array = EMPTY_BYTES;
  #heldView: DataView = EMPTY_VIEW;
  #heldBytes = 0;

  /** `recordBytesMax` bounds each path, buffer and text, as `jute.maxbuffer` does. */
  constructor(tree: DataTree, sessions: SessionTable, recordBytesMax: number) {
    tree.empty();
    tree.nodes.beginBulk();
    sessions.clear();
    this.#tree = tree;
    this.#sessions = sessions;
    this.#sizes = new ItemSizes(recordBytesMax);
    this.#reader = new JuteReader(recordBytesMax);
  }

  /** True once the terminator was read: tree and sessions are complete. */
  get ended(): boolean {
    return this.#phase === Phase.END;
  }

  /** The oldest znode that is not built in, or 0 if there is none. */
  get oldest(): number {
    return this.#oldest;
  }

  /** Why the body is invalid, or null. After an error, the tree and sessions must be discarded. */
  get error(): string | null {
    return this.#error;
  }

  /** Returns the number of bytes consumed: all, unless the body ends earlier or is invalid. */
  push(buffer: Uint8Array, start: number, end: number): number {
    let position = start;
    if (this.#heldBytes > 0) position = this.#completeHeld(buffer, start, end);
    const view = new DataView(buffer.buffer, buffer.byteOffset, buffer.byteLength);
    while (this.#isReading()) {
      const bytes = this.#itemBytes(view, position, end);
      if (bytes === INCOMPLETE) {
        this.#hold(buffer, position, end);
        return end - start;
      }
      this.#take(buffer, view, position, bytes);
      if (bytes !== INVALID) position += bytes;
    }
    return position - start;
  }

  #isReading(): boolean {
    return this.#error === null && this.#phase !== Phase.END;
  }

  /** Appends to the buffered bytes until they form a record. Returns the position after it. */
  #completeHeld(buffer: Uint8Array, start: number, end: number): number {
    let position = start;
    while (position < end && this.#heldBytes > 0) {
      const more = Math.min(end - position, Math.max(this.#heldBytes, HELD_BYTES_MIN));
      this.#hold(buffer, position, position + more);
      position += more;
      const bytes = this.#itemBytes(this.#heldView, 0, this.#heldBytes);
      if (bytes === INCOMPLETE) continue;
      // The record ends within the added bytes, so the rest is left in the input buffer.
      if (bytes !== INVALID) position -= this.#heldBytes - bytes;
      this.#heldBytes = 0;
      this.#take(this.#held, this.#heldView, 0, bytes);
    }
    return position;
  }

  #hold(buffer: Uint8Array, start: number, end: number): void {
    const bytes = this.#heldBytes + end - start;
    if (bytes > this.#held.length) {
      const grown = new Uint8Array(Math.max(HELD_BYTES_MIN, this.#held.length * 2, bytes));
      copyInto(grown, 0, this.#held, 0, this.#heldBytes);
      this.#held = grown;
      this.#heldView = new DataView(grown.buffer);
    }
    copyInto(this.#held, this.#heldBytes, buffer, start, end);
    this.#heldBytes = bytes;
  }

  #itemBytes(view: DataView, start: number, end: number): number {
    switch (this.#phase) {
      case Phase.SESSIONS:
        return this.#sizes.session(start, end);
      case Phase.ACLS:
        return this.#sizes.acl(view, start, end);
      case Phase.NODES:
        return this.#sizes.node(view, start, end);
      default:
        return this.#sizes.count(start, end);
    }
  }

  #take(buffer: Uint8Array, view: DataView, start: number, bytes: number): void {
    if (bytes === INVALID) {
      this.#error = this.#sizes.error;
      return;
    }
    switch (this.#phase) {
      case Phase.SESSION_COUNT:
        this.#expect(view.getInt32(start), Phase.SESSIONS, Phase.ACL_COUNT);
        return;
      case Phase.SESSIONS:
        this.#sessions.put(
          view.getInt32(start),
          view.getInt32(start + 4),
          view.getInt32(start + 8),
        );
        this.#countDown(Phase.ACL_COUNT);
        return;
      case Phase.ACL_COUNT:
        this.#expect(view.getInt32(start), Phase.ACLS, Phase.NODES);
        return;
      case Phase.ACLS:
        this.#takeAcl(buffer, view, start, start + bytes);
        this.#countDown(Phase.NODES);
        return;
      default:
        this.#takeNode(buffer, view, start);
    }
  }

  /** As in Java, a negative count is treated as zero. */
  #expect(count: number, phase: Phase, otherwise: Phase): void {
    this.#left = Math.max(count, 0);
    this.#phase = this.#left > 0 ? phase : otherwise;
  }

  #countDown(next: Phase): void {
    this.#left--;
    if (this.#left === 0) this.#phase = next;
  }

  #takeAcl(buffer: Uint8Array, view: DataView, start: number, end: number): void {
    const acl = readAclVector(this.#reader.reset(buffer, start + 8, end));
    if (acl === null || this.#reader.failed) {
      this.#error = 'An ACL in the snapshot is null';
      return;
    }
    const id = this.#tree.acls.load(acl);
    this.#aclIds.put(view.getInt32(start), view.getInt32(start + 4), id);
  }

  #takeNode(buffer: Uint8Array, view: DataView, start: number): void {
    const pathStart = start + 4;
    const pathEnd = pathStart + view.getInt32(start);
    if (pathEnd - pathStart === 1 && buffer[pathStart] === SLASH) {
      this.#end();
      return;
    }
    const dataLength = view.getInt32(pathEnd);
    const dataStart = pathEnd + 4;
    const aclStart = dataStart + Math.max(dataLength, 0);
    const statStart = aclStart + NODE_TAIL_BYTES.aclId;
    const { nodes } = this.#tree;
    const parent = this.#findParent(buffer, pathStart, pathEnd);
    if (this.#error !== null) return;
    const isChecked = !this.#isBulk || parent === 0;
    if (isChecked && nodes.findBytes(buffer, pathStart, pathEnd) !== 0) {
      this.#fail(buffer, pathStart, pathEnd, 'appears twice');
      return;
    }
    const ref = this.#tree.loadNode(
      parent,
      buffer,
      pathStart,
      pathEnd,
      dataStart,
      dataLength,
      this.#aclIdOf(view.getInt32(aclStart), view.getInt32(aclStart + 4)),
      view,
      statStart,
    );
    this.#last = ref;
    const czxid = zxidFrom(view.getInt32(statStart), view.getInt32(statStart + 4));
    if (czxid <= 0 || czxid >= this.#oldestZxid) return;
    this.#oldest = ref;
    this.#oldestZxid = czxid;
  }

  /** Returns 0 for the root. Sets `#error` if the parent has not been loaded. */
  #findParent(buffer: Uint8Array, start: number, end: number): number {
    if (end === start) return 0;
    let slash = end - 1;
    while (slash >= start && buffer[slash] !== SLASH) slash--;
    if (slash < start) {
      this.#fail(buffer, start, end, 'has no "/"');
      return 0;
    }
    const { nodes } = this.#tree;
    for (let at = this.#last; at !== 0; at = nodes.parent(at)) {
      if (nodes.isAt(at, buffer, start, slash)) return at;
    }
    if (!this.#endBulk()) return 0;
    const parent = nodes.findBytes(buffer, start, slash);
    if (parent === 0) this.#fail(buffer, start, end, 'comes before its parent');
    return parent;
  }

  /** Returns false, and sets `#error`, if a path has appeared twice. */
  #endBulk(): boolean {
    const { nodes } = this.#tree;
    const duplicate = this.#isBulk ? nodes.endBulk() : 0;
    this.#isBulk = false;
    if (duplicate !== 0) this.#error = `Znode "${nodes.path(duplicate)}" appears twice`;
    return duplicate === 0;
  }

  #end(): void {
    if (!this.#endBulk()) return;
    if (this.#tree.nodes.root === 0) {
      this.#error = 'The root is missing';
      return;
    }
    this.#tree.acls.dropUnused();
    this.#phase = Phase.END;
    this.#held = EMPTY_BYTES;
    this.#heldView = EMPTY_VIEW;
  }

  #fail(buffer: Uint8Array, start: number, end: number, reason: string): void {
    this.#error = `Znode "${utf8Decode(buffer, start, end)}" ${reason}`;
  }

  #aclIdOf(hi: number, lo: number): number {
    if (hi === -1 && lo === -1) return ACL_ID_OPEN;
    const known = this.#aclIds.get(hi, lo);
    if (known !== undefined) return known;
    const id = this.#tree.acls.reserve();
    this.#aclIds.put(hi, lo, id);
    return id;
  }
}
