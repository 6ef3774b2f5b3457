/**
 * Starts a snapshot of the server's state, advances it with the other background work of the
 * storage, and logs how long it took. `snapshot-scheduler.ts` decides when to take one.
 */

import { ZXID_NONE, zxidToHex } from '@zabra/protocol';
import { snapshotName } from '../log/file-names.ts';
import type { ServerContext } from './context/server-context.ts';

type Server = Pick<ServerContext, 'clock' | 'config' | 'storage' | 'log' | 'state' | 'stats'>;

export class SnapshotTaker {
  readonly #server: Server;
  /** Zxid of the snapshot being written; ZXID_NONE once it is complete. */
  #zxid: number = ZXID_NONE;
  #startedAtMs = 0;

  constructor(server: Server) {
    this.#server = server;
  }

  /** Begins a snapshot of the state as it is now, which must hold nothing uncommitted (S2). */
  start(): void {
    const { config, state, storage } = this.#server;
    const { lastProcessedZxid } = state;
    if (!storage.maySnapshot) return;
    this.#zxid = lastProcessedZxid;
    this.#startedAtMs = this.#server.clock.nowMs;
    const digest = config.digestEnabled ? state.digest() : null;
    const file = `${config.dataDir}/${snapshotName(lastProcessedZxid)}`;
    this.#server.log(
      'info',
      'FileTxnSnapLog',
      `Snapshotting: 0x${zxidToHex(lastProcessedZxid)} to ${file}`,
    );
    storage.startSnapshot(state.openStream(), lastProcessedZxid, digest);
  }

  /** Advances background disk work; true if it needs another turn soon. */
  stepWork(bytesMax: number): boolean {
    this.#server.state.database.tree.nodes.retention.reclaim();
    const isMoreWanted = this.#server.storage.stepWork(bytesMax);
    if (this.#zxid !== ZXID_NONE && this.#server.storage.snapshotZxid === this.#zxid) {
      this.#zxid = ZXID_NONE;
      const tookMs = Math.round(this.#server.clock.nowMs - this.#startedAtMs);
      this.#server.stats.snapshotTimeMs.add(tookMs);
      this.#server.log('info', 'ZooKeeperServer', `Snapshot taken in ${tookMs} ms`);
    }
    return isMoreWanted;
  }
}
