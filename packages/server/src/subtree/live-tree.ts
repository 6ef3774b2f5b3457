/**
 * LiveTree: reads the tree of running Zabra or Apache servers over one session. Servers do not
 * report which znodes are containers or have a TTL, so such znodes appear as persistent.
 */

import type { DataResult, Stat, ZooKeeperClient } from '@zabra/client';
import { isZooKeeperError, retry } from '@zabra/client';
import type { TreeSource, Znode } from './znode.ts';

/** With the servers' default maximum data size, the reply stays within the client's limit. */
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

/** The session may read a znode, but not all of its ACL. */
export class HiddenAclError extends Error {}

export class LiveTree implements TreeSource {
  readonly hasSystemZnode = true;
  readonly client: ZooKeeperClient;
  readonly #readsAcls: boolean;
  readonly #attempts: number;
  /** The number of znodes that this session may not read. They are skipped unless ACLs are read. */
  lockedCount = 0;
  firstLocked = '';

  /** `attempts` limits the repetition of a read that fails because of the connection. */
  constructor(client: ZooKeeperClient, readsAcls = true, attempts = 10) {
    this.#attempts = attempts;
    this.client = client;
    this.#readsAcls = readsAcls;
  }

  async read(
    paths: readonly string[],
    nameCountMax = Infinity,
  ): Promise<readonly (Znode | null)[]> {
    const batches: (readonly string[])[] = [];
    for (let at = 0; at < paths.length; at += BATCH_COUNT) {
      batches.push(paths.slice(at, at + BATCH_COUNT));
    }
    const known = (await Promise.all(batches.map((batch) => this.#readData(batch)))).flat();
    let nameCount = 0;
    const overAt = known.findIndex(
      (one) => (nameCount += one?.stat.numChildren ?? 0) > nameCountMax,
    );
    const how = { idempotent: true, attempts: this.#attempts };
    return await Promise.all(
      paths
        .slice(0, overAt < 0 ? paths.length : Math.max(overAt, 1))
        .map((path, index) => retry(() => this.#znode(path, known[index] ?? null), how)),
    );
  }

  async close(): Promise<void> {
    await this.client.close();
  }

  /** Reads the paths in one request, which is many times faster than one request each. */
  async #readData(paths: readonly string[]): Promise<readonly (DataResult | null)[]> {
    const reads = paths.map((path) => ({ op: 'getData', path }) as const);
    // If the reply would be too large, read the znodes one by one, so that each reports its own
    // error.
    const results = await this.client.multiRead(reads).catch(() => []);
    return paths.map((_, index) => {
      const result = results[index];
      return result?.op === 'getData' ? result : null;
    });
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

  /** A placeholder for a znode that its parent lists but this session cannot read. */
  #locked(path: string): Znode {
    if (this.lockedCount++ === 0) this.firstLocked = path;
    return LOCKED;
  }

  async #acl(path: string): Promise<Znode['acl']> {
    const { acl } = await this.client.getACL(path);
    // Servers hide digests from clients that may read a znode but not set its ACL.
    if (acl.some(({ scheme, id }) => scheme === 'digest' && id?.endsWith(':x') === true)) {
      const reason = 'the server hides the password hashes in the ACL';
      const remedy = 'Use --auth to log in as a user with the permission "a" (admin)';
      throw new HiddenAclError(`Cannot read the ACL of "${path}": ${reason}. ${remedy}`);
    }
    return acl;
  }
}

function factsOf(stat: Stat): Pick<Znode, 'kind' | 'ttlMs' | 'counter' | 'version' | 'mtimeMs'> {
  const { version, mtimeMs, cversion, numChildren } = stat;
  // The cversion that clients see also counts deletions, but sequence numbers count only creations.
  const kind = stat.ephemeralOwner === 0n ? 'persistent' : 'ephemeral';
  return { kind, ttlMs: 0, counter: ((cversion + numChildren) >>> 0) / 2, version, mtimeMs };
}
