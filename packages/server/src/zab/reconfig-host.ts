/**
 * ReconfigHost: the interface through which the leader and learner roles access ensemble
 * configurations (quorum-protocol.md 15.4 and 15.5). Transactions are opaque to this module, so the
 * host identifies the transactions that propose a configuration. The host also stores the last seen
 * and last committed configurations, and reports when a change ends the current role.
 * `ZabHost.verifiers` and `ensemble` are updated immediately.
 *
 * State is persisted before packets are sent. After `onProposed`, `onNewLeader` and `onEpoch`, no
 * completion (`onStored`, `onSynced`) reaches the role until the last seen configuration is on
 * stable storage. A member therefore never acknowledges a reconfiguration that it could forget. The
 * election rule for the last proposed configuration depends on this.
 *
 * If a method returns a string, the role must end, and the string gives the reason: the member has
 * a different role or a different leader in the new configuration.
 */

import type { EnsembleConfig } from './ensemble-config.ts';

export interface ReconfigHost {
  /** The proposed configuration while one waits for its commit, else the committed one. */
  readonly lastSeen: EnsembleConfig;
  /** Returns the configuration that this transaction proposes, or null for other transactions. */
  configIn(buffer: Uint8Array, start: number, end: number): EnsembleConfig | null;
  /** Called when a transaction that proposes `config` is logged or about to be logged. */
  onProposed(config: EnsembleConfig): void;
  /** Called when the reconfiguration is committed and applied. `leaderSid` leads from now on. */
  onCommitted(zxid: number, leaderSid: number): string | null;
  /** Leader only: the epoch is fixed. A configuration without a version gets one from the epoch. */
  onEpoch(epoch: number): void;
  /** Leader only: a quorum of the last seen configuration has synchronized, which commits it. */
  onEstablished(): string | null;
  /** Learner only: NEWLEADER arrived with this text, and the preceding history is logged. */
  onNewLeader(text: string, epoch: number): void;
  /** Learner only: UPTODATE arrived, and the history is committed up to this zxid. */
  onUpToDate(lastCommittedZxid: number): string | null;
}
