/**
 * Holds the znodes that were loaded from an export file, as written by `zabra tree export`. The
 * file may list a path without listing its ancestors. When the data and ACLs together exceed a few
 * MiB, they are moved to a temporary file (see `spool.ts`). Memory use therefore depends only on
 * the number of znodes.
 */

import { OPEN_ACL_UNSAFE } from '@zabra/client';
import { validatePath } from '@zabra/protocol';
import { aclOfWord } from './acl-text.ts';
import type { Value } from './entry-text.ts';
import { Field, PathIndex } from './path-index.ts';
import { Spool } from './spool.ts';
import type { Subtree, TreeSource, Znode } from './znode.ts';

const FIELDS: readonly string[] = ['data', 'acl', 'kind'];
const COUNTER_MAX = 2 ** 31 - 1;
const UINT32_SPAN = 2 ** 32;
const NEWLINE = 0x0a;

/** A record consists of these fields as a line of JSON, followed by the data. */
type Facts = Partial<Pick<Znode, 'acl' | 'kind' | 'ttlMs' | 'isDataOmitted'>> & { data?: null };

const DEFAULTS = {
  acl: [],
  kind: 'persistent',
  ttlMs: 0,
  version: 0,
  mtimeMs: 0,
  isDataOmitted: false,
} as const;

export class WrittenTree implements TreeSource {
  readonly hasSystemZnode = false;
  readonly #index = new PathIndex();
  readonly #spool = new Spool();
  /** The file has an export header, so an ACL is omitted if and only if it is the open ACL. */
  isExport = false;

  get isEmpty(): boolean {
    return this.#index.count === 1 && this.#spool.size === 0;
  }

  /** Whether an added entry is the sequence counter of a znode that has its own entry. */
  isCounterOfListed(path: string): boolean {
    if (!isCounterPath(path)) return false;
    return this.#index.get(this.#index.find(path.slice(0, -1), true), Field.RECORD_BYTES) > 0;
  }

  /** Returns what is wrong with the entry, or null. */
  add(path: string, value: Value): string | null {
    const isCounter = isCounterPath(path);
    const reason = validatePath(isCounter ? path.slice(0, -1) : path);
    if (reason !== null) return `"${path}" is not a path: ${reason}`;
    const index = this.#index;
    const id = index.find(isCounter ? path.slice(0, -1) : path, true);
    if (isCounter) {
      const counter = Number(/^\d{1,10}$/.exec(typeof value === 'string' ? value : '')?.[0]);
      if (!(counter <= COUNTER_MAX)) {
        return `after "${path}" expected the next sequence number, at most ${COUNTER_MAX}`;
      }
      index.set(id, Field.COUNTER, counter);
      return null;
    }
    if (index.get(id, Field.RECORD_BYTES) > 0) return `"${path}" occurs twice`;
    let record: Buffer;
    try {
      record = recordOf(value);
    } catch (error) {
      return `in "${path}", ${(error as Error).message}`;
    }
    index.set(id, Field.RECORD_BYTES, record.length);
    index.set(id, Field.POSITION_HI, Math.floor(this.#spool.size / UINT32_SPAN));
    index.set(id, Field.POSITION_LO, this.#spool.size % UINT32_SPAN);
    this.#spool.append(record);
    return null;
  }

  read(paths: readonly string[]): Promise<readonly (Znode | null)[]> {
    return Promise.resolve(paths.map((path) => this.#znode(path)));
  }

  bytesOf(path: string): number {
    const id = this.#index.find(path);
    return id < 0 ? 0 : this.#index.get(id, Field.RECORD_BYTES);
  }

  close(): Promise<void> {
    this.#spool.close();
    return Promise.resolve();
  }

  #znode(path: string): Znode | null {
    const index = this.#index;
    const id = index.find(path);
    if (id < 0) return null;
    const children = index.childNames(id);
    const counter = index.get(id, Field.COUNTER);
    const length = index.get(id, Field.RECORD_BYTES);
    if (length === 0) return { ...DEFAULTS, data: null, isDataOmitted: true, children, counter };
    const hi = index.get(id, Field.POSITION_HI);
    const record = this.#spool.read(hi * UINT32_SPAN + index.get(id, Field.POSITION_LO), length);
    const end = record.indexOf(NEWLINE);
    return {
      ...DEFAULTS,
      data: record.subarray(end + 1),
      ...(JSON.parse(record.toString('utf8', 0, end)) as Facts),
      children,
      counter: Math.max(counter, children.length),
    };
  }
}

function recordOf(value: Value): Buffer {
  const fields: ReadonlyMap<string, unknown> =
    value instanceof Map ? value : new Map([['data', value]]);
  const unknown = [...fields.keys()].find((name) => !FIELDS.includes(name));
  if (unknown !== undefined) {
    throw new Error(`"${unknown}" is an unknown field, expected ${FIELDS.join(', ')}`);
  }
  const data = fields.get('data');
  const facts: Facts = {
    ...(fields.has('acl') ? { acl: aclOf(fields.get('acl')) } : {}),
    ...(fields.has('kind') ? kindOf(fields.get('kind')) : {}),
    ...(data === undefined ? { isDataOmitted: true } : {}),
    ...(data === undefined || data === null ? { data: null } : {}),
  };
  const head = `${JSON.stringify(facts)}\n`;
  if (data === undefined || data === null) return Buffer.from(head);
  if (data instanceof Uint8Array) return Buffer.concat([Buffer.from(head), data]);
  if (typeof data !== 'string') {
    throw new Error('the data is a list or a map. Put it in quotes, or after "|"');
  }
  if (/\p{Cs}/u.test(data)) throw new Error('the data has an unpaired UTF-16 surrogate');
  return Buffer.from(head + data);
}

function aclOf(field: unknown): Znode['acl'] {
  const words = Array.isArray(field) ? field.map(String) : [String(field)];
  if (words.length === 0) throw new Error('the ACL is empty');
  return words.map(aclOfWord);
}

function kindOf(word: unknown): Facts {
  const ttl = /^ttl (\d{1,13})$/.exec(String(word))?.[1];
  if (ttl !== undefined) return { kind: 'ttl', ttlMs: Number(ttl) };
  if (word === 'persistent' || word === 'container') return { kind: word };
  throw new Error(`the kind is "${String(word)}", expected persistent, container or "ttl ‹ms›"`);
}

/**
 * Fills in the open ACLs that an export omits, for comparisons. A copy instead leaves the target's
 * ACL unchanged in that case, so it never removes protection.
 */
export function withOpenAcls(subtree: Subtree): Subtree {
  const { tree, root } = subtree;
  if (!(tree instanceof WrittenTree && tree.isExport)) return subtree;
  const open = (znode: Znode | null): Znode | null =>
    znode?.acl.length === 0 && !znode.isDataOmitted ? { ...znode, acl: OPEN_ACL_UNSAFE } : znode;
  const read: TreeSource['read'] = async (paths) => (await tree.read(paths)).map(open);
  const bytesOf = (path: string): number => tree.bytesOf(path);
  return { tree: { hasSystemZnode: false, read, bytesOf, close: () => tree.close() }, root };
}

/** An entry such as `/a/` holds the sequence counter of `/a`. */
function isCounterPath(path: string): boolean {
  return path.length > 1 && path.endsWith('/');
}
