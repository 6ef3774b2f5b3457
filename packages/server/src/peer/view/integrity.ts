/**
 * Reports on the integrity of a server's own data: damaged files, divergence from other members,
 * and the results of the scrub (the background verification of its files).
 */

import { zxidToHex } from '@zabra/protocol';
import { listAside } from '../../log/set-aside.ts';
import type { ServerContext } from '../context/server-context.ts';

type Server = Pick<ServerContext, 'config' | 'storage' | 'nowMs' | 'reader' | 'state' | 'stats'>;

/** Without autopurge the directories are large, so they are not listed for each request. */
const LISTING_MS = 60_000;

export class IntegrityView {
  readonly #server: Server;
  #aside = { bytes: 0, repairCount: -1, untilMs: 0 };

  constructor(server: Server) {
    this.#server = server;
  }

  /** Why the history on disk is unusable; null if it is usable. */
  get damage(): string | null {
    return this.#server.storage.damage?.reason ?? null;
  }

  /** Why the data may differ from the other members'; null if there is no sign of divergence. */
  get divergence(): string | null {
    const { isMismatching, mismatchingSinceZxid, isDisputed } = this.#server.state.agreement;
    if (isDisputed)
      return "This server's digest differs from another member's, and either may be wrong";
    if (!isMismatching) return null;
    return `Digests have not matched since zxid 0x${zxidToHex(mismatchingSinceZxid)}`;
  }

  /** The history is unusable, or the scrub has found damage that is not repaired yet. */
  get isDamaged(): boolean {
    return this.damage !== null || this.#server.storage.hasDamagedFiles;
  }

  /** The last snapshot that was due could not be written. */
  get isSnapshotFailing(): boolean {
    const { storage, stats } = this.#server;
    return storage.failedSnapshotCount > 0 || stats.isSnapshotPostponed;
  }

  get repairCount(): number {
    const { storage } = this.#server;
    return storage.repairCount + storage.scrubStats.repairCount;
  }

  get scrub(): ServerContext['storage']['scrubStats'] {
    return this.#server.storage.scrubStats;
  }

  get isScrubOn(): boolean {
    return this.#server.config.scrubIntervalMs > 0;
  }

  get setAsideBytes(): number {
    const [nowMs, { repairCount }] = [this.#server.nowMs(), this];
    if (nowMs >= this.#aside.untilMs || repairCount !== this.#aside.repairCount) {
      const bytes = this.#measureAside();
      this.#aside = { bytes, repairCount, untilMs: nowMs + LISTING_MS };
    }
    return this.#aside.bytes;
  }

  /** The scrub reports a directory that cannot be read. The other metrics must not fail with it. */
  #measureAside(): number {
    try {
      return listAside(this.#server.reader).reduce((sum, file) => sum + file.bytes, 0);
    } catch (error) {
      if (!(error instanceof Error && 'code' in error)) throw error;
      return this.#aside.bytes;
    }
  }
}
