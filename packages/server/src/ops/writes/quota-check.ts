/**
 * Checks whether a write would exceed a quota (client-protocol.md 14). Zabra counts all earlier
 * writes towards the quota, including those that are not committed yet. Apache ZooKeeper counts
 * only committed writes. The quota's limits are read from the committed tree.
 */

import { ErrorCode } from '@zabra/protocol';
import type { PrepareContext } from '../context/prepare-context.ts';
import { QUOTA_NONE } from '../quota/quota-text.ts';

const COUNT = { unit: 'count', limitName: 'CountLimit', hardKey: 'countHardLimit' } as const;
const BYTES = { unit: 'bytes', limitName: 'ByteLimit', hardKey: 'byteHardLimit' } as const;

/** Returns OK or QUOTAEXCEEDED. Every exceeded limit is reported, even if it is not enforced. */
export function checkQuota(p: PrepareContext, path: string, count: number, bytes: number): number {
  const { database } = p;
  if (database.quota.isIdle || (count === 0 && bytes === 0)) return ErrorCode.OK;
  const quota = database.quota.quotaOf(path);
  const found = quota === '' ? null : database.quota.read(quota);
  if (found === null) return ErrorCode.OK;
  const pending = p.pending.usage.of(quota);
  const growth = { count, bytes };
  for (const { unit, limitName, hardKey } of [COUNT, BYTES]) {
    if (growth[unit] === 0) continue;
    const used = found.used[unit] + pending[unit] + growth[unit];
    const isHard = isAbove(used, found.limits[hardKey]);
    if (!isHard && !isAbove(used, found.limits[unit])) continue;
    const name = `${isHard ? 'hard' : 'soft'}${limitName}`;
    const limit = found.limits[isHard ? hardKey : unit];
    const refuses = isHard && database.options.enforceQuota;
    const remark = isHard && !refuses ? '. The write is accepted because enforceQuota is off' : '';
    // Apache's text, which log monitors match.
    const message = `Quota exceeded: ${quota} [current ${unit}=${used}, ${name}=${limit}]${remark}`;
    database.onLimit?.(name, quota, message);
    if (!refuses) continue;
    database.onQuotaRefusal?.(quota);
    return ErrorCode.QUOTAEXCEEDED;
  }
  return ErrorCode.OK;
}

function isAbove(used: number, limit: number): boolean {
  return limit > QUOTA_NONE && used > limit;
}
