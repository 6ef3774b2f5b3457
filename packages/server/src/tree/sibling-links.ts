/**
 * Maintains the children of a znode as a doubly linked list of records, in insertion order. The
 * first child's `prev` is the last child, so appending and removing take constant time.
 */

import { FIRST_CHILD, NEXT, PARENT, PREV } from './record-layout.ts';
import type { ZnodeRecords } from './znode-records.ts';

/** `child` must be a new record, whose links are 0. */
export function linkChild(records: ZnodeRecords, parent: number, child: number): void {
  const first = records.word(parent, FIRST_CHILD);
  records.setWord(child, PARENT, parent);
  if (first === 0) {
    records.setWord(parent, FIRST_CHILD, child);
    records.setWord(child, PREV, child);
    return;
  }
  const last = records.word(first, PREV);
  records.setWord(last, NEXT, child);
  records.setWord(child, PREV, last);
  records.setWord(first, PREV, child);
}

/** Does nothing for a record without a parent. */
export function unlinkChild(records: ZnodeRecords, child: number): void {
  const parent = records.word(child, PARENT);
  if (parent === 0) return;
  const first = records.word(parent, FIRST_CHILD);
  const prev = records.word(child, PREV);
  const next = records.word(child, NEXT);
  if (first === child) {
    records.setWord(parent, FIRST_CHILD, next);
    if (next !== 0) records.setWord(next, PREV, prev);
    return;
  }
  records.setWord(prev, NEXT, next);
  records.setWord(next === 0 ? first : next, PREV, prev);
}

/** Updates the links to a record that has moved from `from` to `to`. It must have a parent. */
export function replaceLinks(records: ZnodeRecords, from: number, to: number): void {
  const parent = records.word(to, PARENT);
  const next = records.word(to, NEXT);
  if (records.word(parent, FIRST_CHILD) === from) records.setWord(parent, FIRST_CHILD, to);
  else records.setWord(records.word(to, PREV), NEXT, to);
  records.setWord(next === 0 ? records.word(parent, FIRST_CHILD) : next, PREV, to);
  for (let at = records.word(to, FIRST_CHILD); at !== 0; at = records.word(at, NEXT)) {
    records.setWord(at, PARENT, to);
  }
}

/**
 * Returns the record after the subtree of `ref` in pre-order, or 0 if that is outside the subtree
 * of `top`. A `top` of 0 means the whole tree.
 */
export function successor(records: ZnodeRecords, ref: number, top: number): number {
  for (let at = ref; at !== top; at = records.word(at, PARENT)) {
    const next = records.word(at, NEXT);
    if (next !== 0) return next;
  }
  return 0;
}
