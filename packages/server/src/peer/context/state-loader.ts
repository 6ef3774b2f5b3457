/**
 * Loads the replicated state from disk, one slice per turn, and logs the outcome. A server loads at
 * startup, and again whenever its state in memory must be made to match the disk.
 */

import { int64Decimal, ZXID_NONE, zxidToHex } from '@zabra/protocol';
import { IF_FILE_COPY } from '../../log/remedies.ts';
import type { Storage } from '../../log/storage.ts';
import type { ReplicatedState } from '../../ops/replicated-state.ts';
import type { CommittedLog } from '../../zab/committed-log.ts';
import type { LogLevel, Ready } from '../api/ready.ts';
import type { ServerStats } from './server-stats.ts';
import { StateRecovery } from './state-recovery.ts';

/** The parts of `ServerContext` that a load uses. */
interface Server {
  readonly state: ReplicatedState;
  readonly committedLog: CommittedLog;
  readonly storage: Storage;
  readonly stats: ServerStats;
  readonly clock: { readonly nowMs: number };
  readonly ready: Pick<Ready, 'wantsTurn'>;
  log(level: LogLevel, source: string, message: string): void;
}

export class StateLoader {
  readonly #server: Server;
  /** Called when the current load completes; null if none is in progress. */
  #afterLoad: (() => void) | null = null;
  /** The load in progress, its start time, and when its snapshot was loaded (-1 before). */
  #recovery: StateRecovery | null = null;
  #loadAtMs = 0;
  #snapshotLoadedAtMs = -1;

  constructor(server: Server) {
    this.#server = server;
  }

  /** Reloads the state from disk in slices, then calls `then`. Only the last callback is kept. */
  reload(then: () => void): void {
    const isInProgress = this.#afterLoad !== null;
    this.#afterLoad = then;
    if (isInProgress) return;
    const { state, committedLog, storage, clock, ready } = this.#server;
    this.#recovery = new StateRecovery(state, committedLog);
    this.#loadAtMs = clock.nowMs;
    this.#snapshotLoadedAtMs = -1;
    storage.recover(this.#recovery);
    ready.wantsTurn = true;
  }

  get isLoading(): boolean {
    return this.#afterLoad !== null;
  }

  /** Loads one slice, if a load is in progress. */
  step(bytesMax: number): void {
    if (this.#afterLoad === null) return;
    const { state, storage, clock, ready } = this.#server;
    const step = storage.step(bytesMax);
    if (step === 'more') ready.wantsTurn = true;
    const isSnapshotNew = this.#snapshotLoadedAtMs < 0 && this.#recovery?.hasSnapshot === true;
    if (isSnapshotNew) this.#snapshotLoadedAtMs = clock.nowMs;
    if (step !== 'done') return;
    this.#countLoad();
    // A server that has no history and may not create one has no zxid, not even 0.
    if (storage.lastLoggedZxid === ZXID_NONE) state.lastProcessedZxid = ZXID_NONE;
    state.assumeExact();
    this.#reportMismatches();
    this.#reportDamage();
    const then = this.#afterLoad;
    this.#afterLoad = null;
    then();
  }

  #countLoad(): void {
    const { stats, clock } = this.#server;
    const snapshotAtMs = Math.max(this.#snapshotLoadedAtMs, this.#loadAtMs);
    stats.snapshotLoadMs.add(Math.round(snapshotAtMs - this.#loadAtMs));
    const [txnsMs, count] = [Math.round(clock.nowMs - snapshotAtMs), this.#recovery?.txnCount ?? 0];
    stats.txnsLoadMs.add(txnsMs);
    stats.txnsLoaded.add(count);
    this.#recovery = null;
    const { hi, lo } = this.#server.state.digest();
    const end = `highest zxid is 0x${zxidToHex(Math.max(0, this.#server.state.lastProcessedZxid))}`;
    const tookMs = Math.round(clock.nowMs - this.#loadAtMs);
    this.#server.log('info', 'FileTxnSnapLog', `${count} txns loaded in ${txnsMs} ms`);
    this.#server.log(
      'info',
      'ZKDatabase',
      `Snapshot loaded in ${tookMs} ms, ${end}, digest is ${int64Decimal(hi | 0, lo | 0)}`,
    );
  }

  #reportDamage(): void {
    const { damage } = this.#server.storage;
    if (damage === null) return;
    const next = 'This server will not serve clients or lead until a leader sends it intact data';
    const text = `This server's data is damaged. ${damage.reason}. ${next}. ${IF_FILE_COPY}`;
    this.#server.log('error', 'Storage', text);
  }

  /** Logs digest mismatches found during the load: the tree differs from the proposer's. */
  #reportMismatches(): void {
    const { digestMismatchCount: count, digestMismatchZxid } = this.#server.state;
    if (count === 0 || this.#server.storage.damage !== null) return;
    const first = `${count} in total, starting at 0x${zxidToHex(digestMismatchZxid)}`;
    this.#server.log('error', 'DataTree', `Digests are not matching after transactions: ${first}`);
  }
}
