/**
 * Refuses the classes of writes for which the ensemble has no room (ADR 49). The server that a
 * client is connected to refuses without a transaction. The leader checks again, because only it
 * knows the writes in flight.
 */

import { ErrorCode, OpCode } from '@zabra/protocol';
import type { Database } from '../../ops/context/database.ts';
import { Demand, demandOf, partCountOf } from '../../ops/demand.ts';
import { DryRun } from '../../ops/dry-run.ts';
import type { PendingChanges } from '../../ops/base/pending-changes.ts';
import type { ReplicatedState } from '../../ops/replicated-state.ts';
import type { OpRequest } from '../../ops/base/request.ts';
import { PATIENCE_MS } from '../../ops/base/tuning.ts';
import type { Proposal } from '../../zab/proposal.ts';
import { Allowance } from './allowance.ts';
import type { DiskWatch } from './disk-watch.ts';
import type { Ledger } from './ledger.ts';
import { Level, type OverloadLog, PRESSURE, refusalsAt, UPDATES } from './pressure.ts';
import { costOf } from './txn-cost.ts';

export class WriteGate {
  /** The classes of writes (`Demand`) that the leader or standalone server refuses. */
  refusals = 0;
  refusedCount = 0;
  /** The total cost of the applied transactions. */
  appliedCost = 0;
  readonly #allowance = new Allowance();
  readonly #database: Database;
  readonly #dryRun: DryRun;
  readonly #ledger: Ledger;
  readonly #disk: DiskWatch;
  readonly #log: OverloadLog;
  /** Like `appliedCost`, but includes what this server has proposed. */
  #orderedCost = 0;
  /** Beyond these costs, the writes in flight would use up the room, or the followers' logs. */
  #costMax = Number.POSITIVE_INFINITY;
  #logCostMax = Number.POSITIVE_INFINITY;
  /** How many refused writes have passed since the disk last made progress, and when. */
  #passCount = 0;
  #passedMs = Number.NEGATIVE_INFINITY;
  #snapshotBytes = 0;

  constructor(state: ReplicatedState, ledger: Ledger, disk: DiskWatch, log: OverloadLog) {
    this.#database = state.database;
    this.#dryRun = new DryRun(state.database, state.operations);
    this.#ledger = ledger;
    this.#disk = disk;
    this.#log = log;
  }

  /** If false, only the leader checks writes. */
  get isRefusing(): boolean {
    return this.refusals !== 0 || this.#orderedCost > this.#costMax;
  }

  /** The level of the fullest disk that matters: our own, or one for which the leader refuses. */
  get #diskLevel(): number {
    const { largeUpdate, smallUpdate, deletion } = PRESSURE;
    const row = [deletion, smallUpdate, largeUpdate].find(({ demand }) => this.refusals & demand);
    return Math.max(this.#disk.level, row?.disk ?? Level.AMPLE);
  }

  /** Adds what a leader or standalone server that is short of room refuses for its allowance. */
  withRationed(refusals: number): number {
    return refusals === 0 ? 0 : refusals | (this.#allowance.isSpent ? Demand.LASTING : 0);
  }

  onMeasured(): void {
    const { snapshotBytes } = this.#database;
    const { reserveBytes, freeBytes, isWritingSnapshot } = this.#disk;
    const isProgress = isWritingSnapshot || snapshotBytes < this.#snapshotBytes;
    if (isProgress || this.refusals === 0) this.#passCount = 0;
    this.#snapshotBytes = snapshotBytes;
    const isInUse = this.#diskLevel >= Level.TIGHT;
    this.#allowance.onMeasured(isInUse ? Math.min(reserveBytes, freeBytes) : reserveBytes, isInUse);
  }

  onOrdered(proposal: Proposal): void {
    this.#orderedCost = Math.max(this.#orderedCost, this.appliedCost) + costOf(proposal);
  }

  onApplied(proposal: Proposal): void {
    this.appliedCost += costOf(proposal);
  }

  /** A role begins, and nothing that this server proposed earlier is in flight. */
  reset(): void {
    this.#orderedCost = 0;
    this.#costMax = this.#logCostMax = Number.POSITIVE_INFINITY;
  }

  /** `who` names the members that are short of space, for the log. */
  decide(refusals: number, who: string, costMax: number, logCostMax = Infinity): void {
    const wasRefusing = this.refusals !== 0;
    if ((refusals & ~this.refusals & Demand.DELETION) !== 0) {
      this.#log('error', `Refusing deletes as well: ${who}. Free some disk space`);
    }
    this.refusals = refusals;
    [this.#costMax, this.#logCostMax] = [costMax, logCostMax];
    if (wasRefusing === (refusals !== 0)) return;
    const refusing = `Refusing writes that grow the data: ${who}. Clients get SYSTEMERROR`;
    if (wasRefusing) this.#log('info', 'Accepting all writes again');
    else this.#log('error', `${refusing}. Reads still work`);
  }

  /** Returns null if the address may open a session now. */
  whyNoSession(host: string, isLogged: boolean): string | null {
    const { level: memory, nowMs } = this.#ledger;
    const disk = isLogged ? this.#diskLevel : Level.AMPLE;
    const why = this.#allowance.whyRefused(host, { memory, disk }, nowMs);
    if (why === null && isLogged) this.#allowance.onLogged(0);
    return why;
  }

  /** Checks a write on the server that its client is connected to. */
  refusesEarly(request: OpRequest, host: string): boolean {
    const isRefused =
      request.opcode === OpCode.reconfig
        ? this.#allowance.isSpent && this.whyNoSession(host, true) !== null
        : (this.#earlyDemandOf(request) & this.refusals) !== 0 && !this.#passes();
    if (isRefused) this.refusedCount++;
    return isRefused;
  }

  /** Once the allowance is spent, a delete that would fail counts as an update of the log. */
  #earlyDemandOf(request: OpRequest): number {
    const demand = demandOf(this.#database, request, null);
    const isChecked = demand === Demand.DELETION && this.#allowance.isSpent;
    return isChecked && !this.#dryRun.succeeds(request) ? Demand.BULKY : demand;
  }

  /**
   * A purge needs new snapshots, and each needs a new zxid. A few refused writes therefore reach
   * the leader, which logs their refusal. They become rare if no snapshot follows.
   */
  #passes(): boolean {
    const { nowMs } = this.#ledger;
    const { retainCount } = this.#disk;
    const pauseMs = PATIENCE_MS * 2 ** Math.max(0, this.#passCount - retainCount - 1);
    if (retainCount === 0 || nowMs < this.#passedMs + pauseMs) return false;
    this.#passedMs = nowMs;
    this.#passCount++;
    return true;
  }

  /** The outcome of a write that was logged while `isRefusing`. */
  onOutcome(code: number, requestBytes: number): void {
    const isFailure = code !== ErrorCode.OK && code !== ErrorCode.SYSTEMERROR;
    if (isFailure) this.#allowance.onLogged(requestBytes);
  }

  /** The leader's check, which includes the writes in flight. */
  refuses(request: OpRequest, pending: PendingChanges): boolean {
    const bytes = request.end - request.start;
    const ofLogs = this.#orderedCost + bytes > this.#logCostMax ? UPDATES | Demand.GROWING : 0;
    const znodeCount = pending.size + partCountOf(this.#database, request);
    const cost = this.#orderedCost + this.#ledger.operationGrowthWith(znodeCount);
    const ofCost = cost > this.#costMax ? Demand.GROWING : 0;
    if ((this.refusals | ofLogs | ofCost) === 0) return false;
    const disk = this.#disk.levelAfter(bytes);
    const memory = this.#ledger.levelAfter(cost - this.appliedCost);
    const refusals = this.refusals | refusalsAt({ disk, memory }) | ofCost | ofLogs;
    const demand = demandOf(this.#database, request, pending);
    const isRefused = (demand & this.withRationed(refusals)) !== 0;
    if (isRefused) this.refusedCount++;
    else if ((demand & Demand.LASTING) !== 0) this.#allowance.onLogged(bytes);
    return isRefused;
  }
}
