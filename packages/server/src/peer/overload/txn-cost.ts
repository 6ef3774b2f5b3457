/**
 * Computes the cost of a transaction, which is an upper estimate of the bytes that the transaction
 * adds to memory or to the log. This code runs for every transaction, so it reads only lengths and
 * counts.
 */

import { OpCode, TXN_HEADER_BYTES } from '@zabra/protocol';
import { txnType } from '../../log/log-entry.ts';
import { ACL_ENTRY_BYTES, BLOCK_FACTOR, ZNODE_BYTES } from '../../ops/base/tuning.ts';
import { isCreate } from '../../ops/context/multi-reply.ts';
import type { Proposal } from '../../zab/proposal.ts';

export function costOf({ buffer, start, end }: Proposal): number {
  const type = txnType(buffer, start);
  let at = start + TXN_HEADER_BYTES;
  let cost = (end - start) * BLOCK_FACTOR;
  if (type !== OpCode.multi) return cost + partCost(type, buffer, at);
  // The number of parts, then the type and the bytes of each.
  const count = sizeAt(buffer, at);
  at += 4;
  for (let part = 0; part < count && at < end; part++) {
    cost += partCost(sizeAt(buffer, at), buffer, at + 8);
    at = afterField(buffer, at + 4);
  }
  return cost;
}

/** A single ACL entry is nearly always shared with other znodes, and is not counted. */
function partCost(type: number, buffer: Uint8Array, at: number): number {
  if (!isCreate(type) && type !== OpCode.setACL) return ZNODE_BYTES;
  const afterPath = afterField(buffer, at);
  const entryCount = sizeAt(buffer, isCreate(type) ? afterField(buffer, afterPath) : afterPath);
  return ZNODE_BYTES + (entryCount > 1 ? entryCount * ACL_ENTRY_BYTES : 0);
}

function afterField(buffer: Uint8Array, at: number): number {
  return at + 4 + sizeAt(buffer, at);
}

/** A length or a count; 0 for null. */
function sizeAt(buffer: Uint8Array, at: number): number {
  const high = ((buffer[at] as number) << 24) | ((buffer[at + 1] as number) << 16);
  return Math.max(0, high | ((buffer[at + 2] as number) << 8) | (buffer[at + 3] as number));
}
