/**
 * Closes every session after the data has been restored to an earlier point in time (ADR 36).
 * Clients may still rely on locks and watches that were created after that point. Expiring their
 * sessions is the only way to tell them that those locks and watches are gone.
 */

import { JuteWriter, OpCode, writeTxnHeader } from '@zabra/protocol';
import type { ReplicatedState } from './replicated-state.ts';

/** Also deletes their ephemerals, and moves the state to `zxid`. Returns the number of sessions. */
export function endSessions(state: ReplicatedState, zxid: number): number {
  const owners: (readonly [hi: number, lo: number])[] = [];
  const add = (hi: number, lo: number): void => void owners.push([hi, lo]);
  state.database.sessions.forEach(add);
  state.forEachDeadOwner(add);
  const w = new JuteWriter();
  for (const [clientHi, clientLo] of owners) {
    w.reset();
    writeTxnHeader(w, { clientHi, clientLo, cxid: 0, zxid, timeMs: 0, type: OpCode.closeSession });
    state.replay(w.buffer, 0, w.position);
  }
  state.onInstalled(zxid, zxid);
  return owners.length;
}
