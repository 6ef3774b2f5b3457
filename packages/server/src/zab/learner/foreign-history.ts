/**
 * Checks whether a learner can safely synchronize with a leader by DIFF or TRUNC. Both methods
 * assume that the two servers have the same transactions up to some zxid. However, two logs can
 * have different transactions under the same zxids, for example after a restore from a backup. In
 * that case, the learner must ask the leader for a snapshot instead.
 */

import { EMPTY_BYTES, PacketType, zxidToHex } from '@zabra/protocol';
import { isOneHistory, matchPointIn } from '../match-point.ts';
import type { Packet } from '../packet.ts';
import type { CommitHost, StorageHost } from '../zab-host.ts';
import type { HistoryGuardHost } from './learner-host.ts';

type ForeignHistoryHost = StorageHost &
  Pick<CommitHost, 'committedLog'> &
  Pick<HistoryGuardHost, 'writtenSince'>;

/** Returns why our history is not part of the leader's despite compatible zxids, or null. */
export function whyForeign(host: ForeignHistoryHost, packet: Packet): string | null {
  const { type, buffer, start, end } = packet;
  const { storage, committedLog } = host;
  const { lastLoggedZxid, committedZxid } = storage;
  const isCut = type === PacketType.TRUNC;
  if (isCut && packet.zxid < Math.min(committedZxid, lastLoggedZxid)) {
    return `it asks to undo committed transactions, up to zxid 0x${zxidToHex(committedZxid)}`;
  }
  if (isCut && storage.mayHaveRunStandalone && packet.zxid < lastLoggedZxid) {
    return 'it asks to undo transactions that a standalone server may have acknowledged';
  }
  const zxid = isCut ? packet.zxid : lastLoggedZxid;
  const told = start < 0 ? EMPTY_BYTES : buffer.subarray(start, end);
  const own = matchPointIn(committedLog, zxid);
  if (!isOneHistory(own, told)) return `its transaction ${zxidToHex(zxid)} differs from ours`;
  // A copy of a member's files, such as a backup, does not record what was committed.
  const isKnown = storage.historyId !== 0 || (own !== null && told.length > 0);
  const isAllUndone = isCut && !isKnown && host.writtenSince > Math.max(zxid, 0);
  return isAllUndone ? 'it asks to undo all client writes' : null;
}
