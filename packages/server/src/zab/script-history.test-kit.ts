/**
 * Simulates the log files that a leader reads to synchronize a learner. The test decides when each
 * read completes.
 */

import { txn } from './script-host.test-kit.ts';
import type { HistoryStream } from './zab-storage.ts';

export class ScriptHistory implements HistoryStream {
  state: HistoryStream['state'] = 'searching';
  failure = '';
  matchPoint: Uint8Array | null = null;
  zxid = -1;
  buffer = new Uint8Array(0);
  start = 0;
  end = 0;
  reached = -1;
  forkZxid = -1;
  syncedZxid = Number.POSITIVE_INFINITY;
  /** The zxids that have been read from the files and are available to `next`. */
  readonly read: number[] = [];

  acceptFork(): void {
    this.state = 'found';
  }

  reach(zxid: number): boolean {
    this.reached = zxid;
    return zxid <= this.syncedZxid;
  }

  next(): boolean {
    const zxid = this.state === 'found' ? this.read.shift() : undefined;
    if (zxid === undefined) return false;
    Object.assign(this, txn(zxid, 'old'));
    return true;
  }

  fail(why: string): void {
    this.state = 'failed';
    this.failure = why;
  }

  close(): void {
    this.state = 'closed';
  }
}
