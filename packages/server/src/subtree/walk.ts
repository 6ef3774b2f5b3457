/**
 * Traverses one tree, or several trees side by side, for the `zabra tree` commands. It visits
 * parents before their children, and children in name order. Reads are batched, so that one round
 * trip fetches several hundred znodes.
 */

import { pathAt, type Subtree, type Znode } from './znode.ts';

export interface Visit {
  /** The path relative to the roots; empty for the roots themselves. */
  readonly path: string;
  /** The znode at this path in each tree. */
  readonly found: readonly (Znode | null)[];
}

interface Step {
  readonly path: string;
  /** A bit for each tree that contains the path. */
  readonly sides: number;
  /** Null until it was read. */
  found: readonly (Znode | null)[] | null;
  next: Step | Siblings | null;
}

/** Children that have not been visited yet. Until then, only their names are stored. */
interface Siblings {
  readonly parent: string;
  readonly names: readonly string[];
  readonly sides: Uint8Array;
  at: number;
  readonly next: Step | Siblings | null;
}

const READ_MIN = 16;
const READ_MAX = 1024;
/** The target data size of one round of reads, estimated from the previous round. */
const ROUND_BYTES = 4 << 20;
/** The children that one round lists. Their names stay in memory until they are visited. */
const ROUND_NAMES = 1 << 15;

/**
 * `childrenOf` returns the children to visit, in any order. If `beforeFirst` is given, each round
 * reads the other subtrees, calls it, and then reads the first subtree.
 */
export async function* walk(
  subtrees: readonly Subtree[],
  childrenOf: (visit: Visit) => readonly string[],
  signal?: AbortSignal,
  beforeFirst?: () => Promise<unknown>,
): AsyncGenerator<Visit, void, void> {
  const sides = 2 ** subtrees.length - 1;
  let first: Step | null = { path: '', sides, found: null, next: null };
  let count = READ_MIN;
  while (first !== null) {
    signal?.throwIfAborted();
    const steps = unread(first, count, subtrees);
    const bytes = await readAll(subtrees, steps, beforeFirst);
    count = bytes > ROUND_BYTES ? Math.max(READ_MIN, count >> 2) : Math.min(READ_MAX, count * 2);
    for (const step of steps)
      if (step.found !== null) insertChildren(step, childrenOf(step as Visit));
    while (first !== null && first.found !== null) {
      const visit = first as Visit & Step;
      first = stepAfter(first);
      // Unlink the visit, so that a reference to it does not keep all later visits in memory.
      visit.next = null;
      yield visit;
    }
  }
}

/** All children of all trees. */
export function everyChild({ found }: Visit): readonly string[] {
  const lists = found.flatMap((znode) => (znode === null ? [] : [znode.children]));
  return lists.length === 1 ? (lists[0] ?? []) : [...new Set(lists.flat())];
}

function unread(first: Step, count: number, subtrees: readonly Subtree[]): Step[] {
  const steps: Step[] = [];
  let step: Step | null = first;
  let bytes = 0;
  for (; step !== null && steps.length < count && bytes < ROUND_BYTES; step = stepAfter(step)) {
    if (step.found !== null) continue;
    steps.push(step);
    for (const { tree, root } of subtrees) bytes += tree.bytesOf?.(pathAt(root, step.path)) ?? 0;
  }
  return steps;
}

function stepAfter(step: Step): Step | null {
  for (let next = step.next; next !== null && 'names' in next; next = step.next) {
    const { parent, names, at, sides } = next;
    if (at === names.length) step.next = next.next;
    else {
      next.at++;
      step.next = { path: `${parent}/${names[at]}`, sides: sides[at] ?? 0, found: null, next };
    }
  }
  return step.next as Step | null;
}

/** Returns the number of data bytes read. The last steps may stay unread. */
async function readAll(
  subtrees: readonly Subtree[],
  steps: readonly Step[],
  beforeFirst?: () => Promise<unknown>,
): Promise<number> {
  let [bytes, readCount] = [0, steps.length];
  const read = async ({ tree, root }: Subtree, side: number) => {
    const there = steps.filter(({ sides: bits }) => (bits & (1 << side)) !== 0);
    const znodes = await tree.read(
      there.map(({ path }) => pathAt(root, path)),
      ROUND_NAMES,
    );
    const left = there[znodes.length];
    if (left !== undefined) readCount = Math.min(readCount, steps.indexOf(left));
    for (const znode of znodes) bytes += znode?.data?.length ?? 0;
    return new Map(there.map((step, index) => [step, znodes[index] ?? null]));
  };
  const others = subtrees.slice(1).map((subtree, index) => read(subtree, index + 1));
  const readFirst = () => read(subtrees[0] as Subtree, 0);
  const first = beforeFirst ? Promise.all(others).then(beforeFirst).then(readFirst) : readFirst();
  const sides = await Promise.all([first, ...others]);
  for (const step of steps.slice(0, readCount))
    step.found = sides.map((side) => side.get(step) ?? null);
  return bytes;
}

function insertChildren(step: Step, children: readonly string[]): void {
  if (children.length === 0) return;
  const names = children.toSorted();
  const sides = new Uint8Array(names.length);
  for (const [side, znode] of (step.found ?? []).entries()) {
    if (znode === null) continue;
    const present = znode.children === children ? null : new Set(znode.children);
    for (const [at, name] of names.entries())
      if (present?.has(name) ?? true) sides[at] = (sides[at] ?? 0) | (1 << side);
  }
  step.next = { parent: step.path, names, sides, at: 0, next: step.next };
}

/** Tracks ancestors, for a walk that acts on a znode after its last descendant. */
export class Ancestors<T extends { readonly path: string }> {
  readonly #open: T[] = [];

  /** The parent of the next znode. */
  get parent(): T | undefined {
    return this.#open.at(-1);
  }

  /** Ordered from the root down. */
  get all(): readonly T[] {
    return this.#open;
  }

  enter(znode: T): void {
    this.#open.push(znode);
  }

  /** Yields the ancestors that the walk leaves at `path`, deepest first. Null ends the walk. */
  *left(path: string | null): Generator<T, void, void> {
    for (let last = this.parent; last !== undefined; last = this.parent) {
      if (path?.startsWith(`${last.path}/`) === true) return;
      this.#open.pop();
      yield last;
    }
  }
}
