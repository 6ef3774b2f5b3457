/**
 * Finds out for a dry run whether the ensemble would accept a reconfiguration from this session.
 * Only the servers know their settings and their super user, so it sends requests that must fail,
 * and examines their errors.
 */

import { isZooKeeperError, type ZooKeeperClient } from '@zabra/client';
import { CONFIG_PATH } from '@zabra/protocol';
import type { EnsembleConfig } from '../../zab/ensemble-config.ts';
import { linesOf } from './config-edits.ts';

/** A version is 0 or a zxid, whose epoch is at least 1. */
const IMPOSSIBLE_VERSION = 1n;

/** Rejects with the error that a real change would get. */
export async function probePermission(
  client: ZooKeeperClient,
  config: EnsembleConfig,
  signal: AbortSignal,
): Promise<void> {
  const expected = (error: unknown): void => {
    const code = isZooKeeperError(error) ? error.code : '';
    if (code !== 'BADVERSION' && code !== 'RECONFIGINPROGRESS') throw error;
  };
  const members = linesOf(config);
  await client.reconfig({ members, version: IMPOSSIBLE_VERSION, signal }).catch(expected);
  // A reconfiguration checks the ACL last, and setData first. No znode has version 0 twice.
  const write = { op: 'setData', path: CONFIG_PATH, data: null, version: 0 } as const;
  await client.multi([write, write], { signal }).catch(expected);
}
