/**
 * AnswerStats: the per-connection reply statistics that `cons` reports and `crst` resets. They are
 * plain numbers because the hot path updates them (operations.md 1.4; ZooKeeper's
 * `ServerCnxn.updateStatsForResponse`).
 */

import { OpCode } from '@zabra/protocol';

/** The value before the first reply and after a reset. */
const NOTHING_YET = -1;
const RESET = -2;

export class AnswerStats {
  /** Opcode of the last answer. */
  #lastOp: number = NOTHING_YET;
  /** The client's last non-negative xid; -1 after a reset. */
  lastCxid = 0;
  /** The zxid of the last reply; -1 after a reset. */
  lastZxid = 0;
  /** The time of the last reply, on the monotonic clock. */
  lastMs = 0;
  lastLatencyMs = 0;
  #minLatencyMs = 0;
  maxLatencyMs = 0;
  #totalLatencyMs = 0;
  #count = 0;

  get lastOpText(): string {
    if (this.#lastOp === NOTHING_YET) return 'null';
    return LAST_OPS.get(this.#lastOp) ?? 'NA';
  }

  /** Starts at 0, so it is a true minimum only after a reset, as in ZooKeeper. */
  get minLatencyMs(): number {
    return this.#minLatencyMs === Number.POSITIVE_INFINITY ? 0 : this.#minLatencyMs;
  }

  get averageLatencyMs(): number {
    return this.#count === 0 ? 0 : Math.floor(this.#totalLatencyMs / this.#count);
  }

  onAnswered(opcode: number, cxid: number, zxid: number, nowMs: number, elapsedMs: number): void {
    this.#lastOp = opcode;
    // Pings and similar requests have negative xids, which are not recorded.
    if (cxid >= 0) this.lastCxid = cxid;
    this.lastZxid = zxid;
    this.lastMs = nowMs;
    this.lastLatencyMs = elapsedMs;
    if (elapsedMs < this.#minLatencyMs) this.#minLatencyMs = elapsedMs;
    if (elapsedMs > this.maxLatencyMs) this.maxLatencyMs = elapsedMs;
    this.#totalLatencyMs += elapsedMs;
    this.#count++;
  }

  reset(): void {
    this.#lastOp = RESET;
    this.lastCxid = -1;
    this.lastZxid = -1;
    this.lastMs = 0;
    this.lastLatencyMs = 0;
    this.#minLatencyMs = Number.POSITIVE_INFINITY;
    this.maxLatencyMs = 0;
    this.#totalLatencyMs = 0;
    this.#count = 0;
  }
}

const LAST_OPS: ReadonlyMap<number, string> = new Map([
  [OpCode.ping, 'PING'],
  [OpCode.createSession, 'SESS'],
  [OpCode.multi, 'MULT'],
  [OpCode.multiRead, 'MLTR'],
  [OpCode.create, 'CREA'],
  [OpCode.create2, 'CREA'],
  [OpCode.createTTL, 'CREA'],
  [OpCode.createContainer, 'CREA'],
  [OpCode.delete, 'DELE'],
  [OpCode.deleteContainer, 'DELE'],
  [OpCode.setData, 'SETD'],
  [OpCode.reconfig, 'RECO'],
  [OpCode.setACL, 'SETA'],
  [OpCode.closeSession, 'CLOS'],
  [OpCode.sync, 'SYNC'],
  [OpCode.check, 'CHEC'],
  [OpCode.exists, 'EXIS'],
  [OpCode.getData, 'GETD'],
  [OpCode.setWatches, 'SETW'],
  // This spelling is intentional.
  [OpCode.setWatches2, 'STW2'],
  [OpCode.addWatch, 'ADDW'],
  [OpCode.getACL, 'GETA'],
  [OpCode.getChildren, 'GETC'],
  [OpCode.getChildren2, 'GETC'],
  [OpCode.getAllChildrenNumber, 'GETACN'],
  [OpCode.checkWatches, 'CHKW'],
  [OpCode.removeWatches, 'REMW'],
  [OpCode.whoAmI, 'HOMI'],
  [OpCode.getEphemerals, 'GETE'],
]);
