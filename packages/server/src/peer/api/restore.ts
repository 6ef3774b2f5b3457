/** Defines the input and the result of the AdminServer's `restore` command. */

import type { StateLoad } from '../../ops/whole-state.ts';

/** A snapshot that was read completely. The server installs or abandons `load`. */
export interface RestoreUpload {
  readonly load: StateLoad;
  /** The last zxid in the snapshot. */
  readonly zxid: number;
  readonly sizeBytes: number;
  /** A hash of the file, by which members recognize the same snapshot. */
  readonly fingerprint: string;
}

export interface RestoreResult {
  /**
   * - `waiting`: nothing has changed, because other voters have not received the snapshot yet.
   * - `conflict`: as `waiting`, but some of them are down or have received a different snapshot.
   * - `skipped`: this member has no vote, and gets the restored data from its leader.
   */
  readonly state: 'restored' | 'waiting' | 'conflict' | 'skipped' | 'failed';
  /** The sids of the voters that must still receive the snapshot. */
  readonly waitingFor: readonly number[];
  /** Null unless the state is `conflict` or `failed`. */
  readonly error: string | null;
}
