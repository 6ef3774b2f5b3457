/**
 * Recognizes that this member was restored from a backup while the others ran on. A restore skips
 * many epochs, so the running leader rejects this member until an operator intervenes.
 */

import { EPOCH_LEAP } from '../../log/epoch-files.ts';
import type { Vote } from '../../zab/vote.ts';
import type { ServerContext } from '../context/server-context.ts';

/** A leader without data steps down for a restored member, so the first attempts prove nothing. */
const ATTEMPTS_MIN = 3;
const RETRY_MS = 30_000;
const REPORT_MS = 600_000;

export class PartialRestore {
  #attemptCount = 0;
  #reportAtMs = 0;

  /** The least pause before the next election. */
  get delayMs(): number {
    return this.#attemptCount >= ATTEMPTS_MIN ? RETRY_MS : 0;
  }

  onElected(
    server: Pick<ServerContext, 'config' | 'storage' | 'log' | 'nowMs'>,
    { leader, peerEpoch }: Vote,
  ): void {
    const { currentEpoch } = server.storage;
    const isAlone = leader !== server.config.sid && currentEpoch - peerEpoch >= EPOCH_LEAP / 2;
    this.#attemptCount = isAlone ? this.#attemptCount + 1 : 0;
    if (this.delayMs === 0 || server.nowMs() < this.#reportAtMs) return;
    this.#reportAtMs = server.nowMs() + REPORT_MS;
    server.log(
      'error',
      'QuorumPeer',
      `Cannot join the ensemble: this server's data was restored into epoch ${currentEpoch}, and ` +
        `the other members still run in epoch ${peerEpoch}. To keep their data, stop this server ` +
        'and move its "version-2" directories away. To return to the backup, stop all members ' +
        'and run "zabra snapshot restore" on each',
    );
  }
}
