/**
 * LiveTree: the tree of running servers, Apache's or ours, read over one session. Servers do not
 * tell clients which znodes are containers or have a time to live: here these are persistent.
 */

import type { DataResult, Stat, ZooKeeperClient } from '@zabra/client';
import { isZooKeeperError, retry } from '@zabra/client';
import type { TreeSource, Znode } from './znode.ts';

/** With data as long as servers take by default, an answer is shorter than clients take. */
const BATCH_COUNT = 50;

const LOCKED: Znode = {
  data: null,
  acl: [],
  kind: 'persistent',
  ttlMs: 0,
  counter: 0,
  version: 0,
  mtimeMs: 0,
  children: [],
  isDataOmitted: false,
};

export class LiveTree implements TreeSource {
  readonly hasSystemZnode = true;
  readonly client: ZooKeeperClient;
  readonly #readsAcls: boolean;
  /** What this session may not read; where ACLs are not read either, it is looked over. */
  lockedCount = 0;
  firstLocked = '';

  constructor(client: ZooKeeperClient, readsAcls = true) {
    this.client = client;
    this.#readsAcls = readsAcls;
  }

  async read(paths: readonly string[]): Promise<readonly (Znode | null)[]> {
    const batches: (readonly string[])[] = [];
    for (let at = 0; at < paths.length; at += BATCH_COUNT) {
      batches.push(paths.slice(at, at + BATCH_COUNT));
    }
    return (await Promise.all(batches.map((batch) => this.#readBatch(batch)))).flat();
  }

  async close(): Promise<void> {
    await this.client.close();
  }

  /** In one request: that is many times as fast as one for each. */
  async #readBatch(paths: readonly string[]): Promise<readonly (Znode | null)[]> {
    const reads = paths.map((path) => ({ op: 'getData', path }) as const);
    // What is too much for one answer is read one by one, and says itself what is wrong with it.
    const results = await this.client.multiRead(reads).catch(() => []);
    return await Promise.all(
      paths.map((path, index) => {
        const result = results[index];
        const known = result?.op === 'getData' ? result : null;
        return retry(() => this.#znode(path, known), { idempotent: true });
      }),
    );
  }

  async #znode(path: string, known: DataResult | null): Promise<Znode | null> {
    try {
      const [{ data, stat }, acl] = await Promise.all([
        known ?? this.client.getData(path),
        this.#readsAcls ? this.#acl(path) : [],
      ]);
      const hasChildren = stat.numChildren > 0;
      const { children } = hasChildren ? await this.client.getChildren(path) : { children: [] };
      return { data, acl, children, ...factsOf(stat), czxid: stat.czxid, isDataOmitted: false };
    } catch (error) {
      if (!isZooKeeperError(error)) throw error;
      if (error.code === 'NONODE') return null;
      if (error.code === 'NOAUTH' && !this.#readsAcls) return this.#locked(path);
      throw error;
    }
  }

  /** Its parent says that it is there, and nobody says more. */
  #locked(path: string): Znode {
    if (this.lockedCount++ === 0) this.firstLocked = path;
    return LOCKED;
  }

  async #acl(path: string): Promise<Znode['acl']> {
    const { acl } = await this.client.getACL(path);
    // Servers hide digests from who may read a znode and not set its ACL.
    if (acl.some(({ scheme, id }) => scheme === 'digest' && id?.endsWith(':x') === true)) {
      const wanted = 'wanted the permission "a" on it, see --auth';
      throw new Error(
        `Cannot read the ACL of "${path}": the server hides its passwords, ${wanted}`,
      );
    }
    return acl;
  }
}

function factsOf(stat: Stat): Pick<Znode, 'kind' | 'ttlMs' | 'counter' | 'version' | 'mtimeMs'> {
  const { version, mtimeMs, cversion, numChildren } = stat;
  // What clients see counts deletions as well; sequential names count what was created.
  const kind = stat.ephemeralOwner === 0n ? 'persistent' : 'ephemeral';
  return { kind, ttlMs: 0, counter: ((cversion + numChildren) >>> 0) / 2, version, mtimeMs };
}
