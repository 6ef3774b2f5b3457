/**
 * Predicts whether a request will be cheap, without executing it. The prediction only affects the
 * order in which connections are served, so it may be wrong, for example for a malformed request.
 */

import { JuteReader, OpCode } from '@zabra/protocol';
import { ENTRY_WORK, LIGHT_READ_BYTES } from '../../ops/base/tuning.ts';
import type { NodeStore } from '../../tree/node-store.ts';
import type { ClientConnection } from './client-connection.ts';

/** Reads that may visit many znodes. */
export const SCANS: ReadonlySet<number> = new Set([
  OpCode.getChildren,
  OpCode.getChildren2,
  OpCode.getAllChildrenNumber,
  OpCode.getEphemerals,
  OpCode.multiRead,
  OpCode.filteredList,
  OpCode.filteredListWithStatsAndData,
]);

const r = new JuteReader();

/** Whether the next request that the connection would process is small and has a small reply. */
export function hasLightRequest({ queue, reader }: ClientConnection, nodes: NodeStore): boolean {
  const queued = queue.peek();
  if (queued?.isResting === true) {
    r.reset(queued.buffer, queued.start, queued.end);
    return isLight(queued.opcode, queued.frameBytes, nodes);
  }
  reader.peek(r);
  const frameBytes = r.int();
  r.int(); // The xid.
  return isLight(r.int(), frameBytes, nodes);
}

function isLight(opcode: number, frameBytes: number, nodes: NodeStore): boolean {
  if (frameBytes > LIGHT_READ_BYTES) return false;
  const isList = opcode === OpCode.getChildren || opcode === OpCode.getChildren2;
  if (!isList && opcode !== OpCode.getData) return !SCANS.has(opcode);
  const ref = nodes.find(r.string() ?? '');
  if (ref === 0) return true;
  if (isList) return nodes.childCount(ref) * ENTRY_WORK <= LIGHT_READ_BYTES;
  return nodes.dataBytes(ref) <= LIGHT_READ_BYTES;
}
