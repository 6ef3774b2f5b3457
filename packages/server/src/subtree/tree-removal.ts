/**
 * Counts and then deletes a subtree on running Zabra or Apache servers. It deletes only znodes that
 * existed when the count began, so it never deletes more than it has reported. Both passes hold one
 * list of children per level of the tree, and never read data.
 */

import { Perms, retry, type Stat, type ZooKeeperClient } from '@zabra/client';
import { aclKey, SYSTEM_NAME } from './comparison.ts';
import { hasCode } from './failure.ts';
import type { WorkProgress } from './work-progress.ts';

export interface Counted {
  readonly root: string;
  /** Znodes that were created after this zxid are neither counted nor deleted. */
  readonly zxid: bigint;
  readonly znodeCount: number;
  readonly ephemeralCount: number;
  readonly dataBytes: number;
}

export interface Removed {
  /** Excludes znodes that others have deleted, and deletions whose reply was lost. */
  readonly deletedCount: number;
  /** False if clients have created znodes since the count, which are kept with their ancestors. */
  readonly isComplete: boolean;
}

interface Visitor {
  /** Called for each parent before its descendants, with the path of one child. */
  onParent?(path: string, child: string): Promise<void>;
  /** Called for each znode after its descendants. */
  onZnode(path: string, stat: Stat): Promise<void> | void;
}

const READS_IN_FLIGHT = 200;
const BATCH_COUNT_MAX = 500;
/** Far below the servers' request size limit. */
const BATCH_BYTES_MAX = 256 * 1024;
const KNOWN_ACLS_MAX = 1000;
const ATTEMPTS_MAX = 10;

/** Rejects unless this session may list and delete every znode. Changes nothing. */
export async function countSubtree(
  client: ZooKeeperClient,
  root: string,
  progress: WorkProgress,
): Promise<Counted> {
  if (root === '/' || `${root}/`.startsWith(`/${SYSTEM_NAME}/`)) {
    const reason = `the servers need "/" and "/${SYSTEM_NAME}"`;
    throw new Error(`Cannot delete "${root}": ${reason}. Name a znode of an application`);
  }
  const stat = await again(() => client.exists(root));
  if (stat === null) throw new Error(`Cannot delete "${root}": it does not exist`);
  const counted = { root, zxid: client.lastZxid, znodeCount: 0, ephemeralCount: 0, dataBytes: 0 };
  await checkDeletable(client, root);
  const allowed = new Set<string>();
  await walkChildrenFirst(client, root, stat, counted.zxid, {
    onParent: async (path, child) => {
      const acl = (await ifThere(() => client.getACL(path)))?.acl ?? [];
      const isOpen = acl.some(({ scheme, perms }) => scheme === 'world' && perms & Perms.DELETE);
      if (isOpen || allowed.has(aclKey(acl))) return;
      await checkDeletable(client, child);
      if (allowed.size < KNOWN_ACLS_MAX) allowed.add(aclKey(acl));
    },
    onZnode: (_, { dataLength, ephemeralOwner }) => {
      progress.onZnode(dataLength);
      counted.znodeCount++;
      counted.dataBytes += dataLength;
      if (ephemeralOwner !== 0n) counted.ephemeralCount++;
    },
  });
  return counted;
}

export async function removeSubtree(
  client: ZooKeeperClient,
  { root, zxid }: Counted,
  progress: WorkProgress,
): Promise<Removed> {
  let deletedCount = 0;
  let batch: { readonly path: string; readonly dataBytes: number }[] = [];
  let batchBytes = 0;
  const flush = async (): Promise<void> => {
    progress.signal.throwIfAborted();
    const deleted = await deleteAll(client, batch);
    deletedCount += deleted.length;
    for (const { dataBytes } of deleted) progress.onZnode(dataBytes);
    [batch, batchBytes] = [[], 0];
  };
  await walkChildrenFirst(client, root, await again(() => client.exists(root)), zxid, {
    onZnode: async (path, { dataLength }) => {
      const bytes = Buffer.byteLength(path);
      if (batch.length === BATCH_COUNT_MAX || batchBytes + bytes > BATCH_BYTES_MAX) await flush();
      batch.push({ path, dataBytes: dataLength });
      batchBytes += bytes;
    },
  });
  await flush();
  return { deletedCount, isComplete: (await again(() => client.exists(root))) === null };
}

/** Skips znodes that are newer than `zxid`, and those that other clients delete. */
async function walkChildrenFirst(
  client: ZooKeeperClient,
  path: string,
  stat: Stat | null,
  zxid: bigint,
  visitor: Visitor,
): Promise<void> {
  if (stat === null || stat.czxid > zxid) return;
  const names = stat.numChildren === 0 ? [] : await childrenOf(client, path);
  if (names.length > 0) await visitor.onParent?.(path, `${path}/${names[0]}`);
  for (let start = 0; start < names.length; start += READS_IN_FLIGHT) {
    const paths = names.slice(start, start + READS_IN_FLIGHT).map((name) => `${path}/${name}`);
    const stats = await again(() => Promise.all(paths.map((child) => client.exists(child))));
    for (const [index, child] of paths.entries()) {
      await walkChildrenFirst(client, child, stats[index] ?? null, zxid, visitor);
    }
  }
  await visitor.onZnode(path, stat);
}

async function childrenOf(client: ZooKeeperClient, path: string): Promise<readonly string[]> {
  try {
    return (await ifThere(() => client.getChildren(path)))?.children ?? [];
  } catch (cause) {
    if (!hasCode(cause, 'MARSHALLINGERROR')) throw cause;
    const reason = 'the list exceeds the size limit of a reply';
    const remedy = 'Raise jute.maxbuffer on the servers and in CLIENT_JVMFLAGS';
    throw new Error(`Cannot list the children of "${path}": ${reason}. ${remedy}`, { cause });
  }
}

/** Only a server can evaluate an ACL. It checks the ACL first, and cannot delete a znode twice. */
async function checkDeletable(client: ZooKeeperClient, path: string): Promise<void> {
  const deletion = { op: 'delete', path } as const;
  await again(() => client.multi([deletion, deletion])).catch(unlessChanged);
}

/** Returns the znodes that it has deleted. If a client interferes, it deletes them one by one. */
async function deleteAll<T extends { readonly path: string }>(
  client: ZooKeeperClient,
  znodes: readonly T[],
): Promise<readonly T[]> {
  if (znodes.length === 0) return [];
  const deletions = znodes.map(({ path }) => ({ op: 'delete', path }) as const);
  // The request of a very long path would not fit into a multi.
  if (znodes.length > 1 && (await again(() => client.multi(deletions)).catch(unlessChanged))) {
    return znodes;
  }
  const results = await Promise.all(
    znodes.map(({ path }) => again(() => client.delete(path)).then(() => true, unlessChanged)),
  );
  return znodes.filter((_, index) => results[index]);
}

function unlessChanged(error: unknown): false {
  if (hasCode(error, 'NONODE') || hasCode(error, 'NOTEMPTY')) return false;
  throw error;
}

function ifThere<T>(read: () => Promise<T>): Promise<T | null> {
  return again(read).catch((error: unknown) => {
    if (hasCode(error, 'NONODE')) return null;
    throw error;
  });
}

/** Repeats a request after a lost connection. */
function again<T>(request: () => Promise<T>): Promise<T> {
  return retry(request, { idempotent: true, attempts: ATTEMPTS_MAX });
}
