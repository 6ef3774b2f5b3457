/**
 * Determines whether two sessions are connected to the same ensemble. The check works even if the
 * sessions use different addresses, and while other clients are writing.
 */

import { randomUUID } from 'node:crypto';
import type { ZooKeeperClient } from '@zabra/client';
import { hasCode } from '../../subtree/failure.ts';

/**
 * `path` is where the second session is about to write. Ensembles that look alike, such as one and
 * its restored backup, are distinguished by creating an ephemeral there. Returns null if that probe
 * is needed but `mayWrite` is false.
 */
export async function isSameEnsemble(
  first: ZooKeeperClient,
  second: ZooKeeperClient,
  path: string,
  mayWrite: boolean,
): Promise<boolean | null> {
  const [before, between, after] = [await rootOf(first), await rootOf(second), await rootOf(first)];
  const isKnown = before !== null && between !== null && after !== null;
  if (isKnown && (between < before || between > after)) return false;
  if (!mayWrite) return null;
  const probe = await createProbe(second, path);
  try {
    await first.sync();
    return (await first.exists(probe)) !== null;
  } catch (error) {
    // NOAUTH implies that the znode exists.
    if (hasCode(error, 'NOAUTH')) return true;
    throw error;
  } finally {
    // If this fails, the ephemeral is deleted with the session.
    await second.delete(probe).catch(() => {});
  }
}

/** The root's pzxid, which never decreases within one history; null if it may not be read. */
async function rootOf(client: ZooKeeperClient): Promise<bigint | null> {
  await client.sync();
  const stat = await client.exists('/').catch((error: unknown) => {
    if (hasCode(error, 'NOAUTH')) return null;
    throw error;
  });
  return stat?.pzxid ?? null;
}

/** Creates the probe below the deepest existing znode of the path. */
async function createProbe(client: ZooKeeperClient, path: string): Promise<string> {
  for (let parent = path === '/' ? '' : path; ; parent = parent.slice(0, parent.lastIndexOf('/'))) {
    try {
      return await client.create(`${parent}/zabra-probe-${randomUUID()}`, '', { ephemeral: true });
    } catch (error) {
      if (parent === '' || !hasCode(error, 'NONODE')) throw error;
    }
  }
}
