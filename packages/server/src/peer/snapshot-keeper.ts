/**
 * Schedules snapshots and purges old ones. A snapshot is written on request, when the storage
 * layer reports that the transaction log has grown enough, or to free a low disk.
 */

import type { ServerContext } from './context/server-context.ts';
import { SnapshotTaker } from './snapshot-taker.ts';

type Server = Pick<
  ServerContext,
  | 'clock'
  | 'config'
  | 'disk'
  | 'loader'
  | 'log'
  | 'nowMs'
  | 'overload'
  | 'ready'
  | 'state'
  | 'stats'
>;

/** Bytes of a snapshot written in one turn. */
const SLICE_BYTES = 128 * 1024;
/** The retry delay after a failed snapshot doubles from the minimum to the maximum. */
const RETRY_MS_MIN = 1000;
const RETRY_MS_MAX = 60_000;

/** Gets the zxid of the snapshot, or -1: it cannot be written, or the server stopped serving. */
type OnSnapshot = (zxid: number) => void;

interface Wish {
  /** The minimum zxid that the snapshot must include. */
  readonly zxid: number;
  readonly whenOver: OnSnapshot;
}

export class SnapshotKeeper {
  readonly #server: Server;
  readonly #taker: SnapshotTaker;
  #purgeAtMs: number;
  #wishes: readonly Wish[] = [];
  #retryAtMs = 0;
  #retryMs = RETRY_MS_MIN;
  #failedCount = 0;

  constructor(server: Server) {
    this.#server = server;
    this.#taker = new SnapshotTaker(server);
    this.#purgeAtMs = server.nowMs();
  }

  /**
   * Requests a snapshot. An existing one that covers the current state is sufficient. The log
   * continues in a new file, because a purge can delete only whole files that a snapshot covers.
   */
  wish(whenOver: OnSnapshot): void {
    const { lastProcessedZxid: zxid } = this.#server.state;
    this.#wishes = [...this.#wishes, { zxid, whenOver }];
    this.#server.ready.wantsTurn = true;
  }

  /** Called every turn. Continues or starts a snapshot, scrubs and purges. */
  tick(isServing: boolean): void {
    const { disk, config, ready } = this.#server;
    if (this.#server.loader.isLoading) return;
    const isFirst = disk.snapshotZxid < 0;
    // Until the server is serving, the state may include uncommitted transactions (scenario S2).
    if (this.#isWanted && (isFirst || isServing)) this.#start(isFirst);
    if (this.#taker.stepWork(SLICE_BYTES)) ready.wantsTurn = true;
    if (disk.failedSnapshotCount !== this.#failedCount) this.#onOutcome();
    if (isServing && disk.scrub(this.#server.nowMs())) ready.wantsTurn = true;
    if (this.#wishes.length > 0) this.#answer(isServing);
    const now = this.#server.nowMs();
    if (config.autopurgeIntervalMs > 0 && now >= this.#purgeAtMs) {
      this.#purgeAtMs = now + config.autopurgeIntervalMs;
      disk.purge(config.autopurgeRetainCount);
    }
    this.#server.overload.purge.tick();
  }

  #start(isFirst: boolean): void {
    if (!isFirst && !this.#mayWrite()) return;
    const { disk, overload } = this.#server;
    if (this.#wishes.length > 0) disk.txnLog.roll();
    overload.purge.onSnapshot();
    this.#taker.start();
    overload.measure();
  }

  /** A snapshot that fills the disk would make the next write to the log fail, which is fatal. */
  #mayWrite(): boolean {
    const server = this.#server;
    const isEarly = server.nowMs() < this.#retryAtMs && this.#wishes.length === 0;
    // After a lack of space, only the message waits: the log would fill the freed space meanwhile.
    if (isEarly && this.#failedCount > 0) return false;
    const { snapshotBytes } = server.state.database;
    const isRepair = server.disk.hasDamagedFiles;
    const lack = server.overload.disk.whyNoSnapshot(snapshotBytes, isRepair ? 'repair' : 'regular');
    server.stats.isSnapshotPostponed = lack !== null;
    if (lack === null) return true;
    if (isEarly) return false;
    server.log('error', 'Storage', `Cannot write a snapshot: ${lack}. It will be tried again`);
    this.#postpone();
    return false;
  }

  #onOutcome(): void {
    this.#failedCount = this.#server.disk.failedSnapshotCount;
    if (this.#failedCount > 0) this.#postpone();
  }

  #postpone(): void {
    const nowMs = this.#server.nowMs();
    if (nowMs > this.#retryAtMs + RETRY_MS_MAX) this.#retryMs = RETRY_MS_MIN;
    this.#retryAtMs = nowMs + this.#retryMs;
    this.#retryMs = Math.min(2 * this.#retryMs, RETRY_MS_MAX);
    this.#answer(false);
  }

  get #isWanted(): boolean {
    const { disk, state, overload } = this.#server;
    // A snapshot would make a state that is in doubt the only one on disk.
    if (state.agreement.isInDoubt) return false;
    if (disk.wantsRepairSnapshot(state.lastProcessedZxid)) return true;
    const isWished = this.#wishes.some(({ zxid }) => disk.snapshotZxid < zxid);
    return disk.wantsSnapshot() || (disk.maySnapshot && (isWished || overload.purge.wantsSnapshot));
  }

  #answer(isServing: boolean): void {
    const { snapshotZxid } = this.#server.disk;
    const isOver = ({ zxid }: Wish): boolean => !isServing || snapshotZxid >= zxid;
    const over = this.#wishes.filter(isOver);
    this.#wishes = this.#wishes.filter((wish) => !isOver(wish));
    for (const { whenOver } of over) whenOver(isServing ? snapshotZxid : -1);
  }
}
