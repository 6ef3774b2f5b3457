/**
 * ReconfigHost: the roles' interface to ensemble configurations (quorum-protocol.md 15.4 and 15.5).
 * Transactions are opaque to this module, so the host identifies those that propose a
 * configuration, stores the last seen and last committed configurations, and reports when a change
 * ends the role. `ZabHost.verifiers` and `ensemble` are updated immediately.
 *
 * Persist before sending: after `onProposed`, `onNewLeader` and `onEpoch`, no completion
 * (`onStored`, `onSynced`) reaches the role until the last seen configuration is on stable storage.
 * A member therefore never acknowledges a reconfiguration that it could forget. The election rule
 * for the last proposed configuration depends on this.
 *
 * A returned string is the reason why the role must end: the member has a different role or a
 * different leader in the new configuration.
 */

import type { EnsembleConfig } from './ensemble-config.ts';

export interface ReconfigHost {
  /** The proposed configuration while one waits for its commit, else the committed one. */
  readonly lastSeen: EnsembleConfig;
  /** The configuration that this transaction proposes; null forevery other transaction. */
  configIn(buffer: Uint8Array, start: number, end: number): EnsembleConfig | null;
  /** That configuration was proposed in a transaction that is logged, or about to be. */
  onProposed(config: EnsembleConfig): void;
  /** The reconfiguration is committed and applied: in force from here on, led by `leaderSid`. */
  onCommitted(zxid: number, leaderSid: number): string | null;
  /** Of a leader: its epoch is fixed. A configuration without a version gets that of the epoch. */
  onEpoch(epoch: number): void;
  /** Leader only: a quorum of the last seen configuration has synchronized, which commits it. */
  onEstablished(): string | null;
  /** Of a learner: NEWLEADER carries this text; the history that was sent before is logged. */
  onNewLeader(text: string, epoch: number): void;
  /** Of a learner: UPTODATE. The history is committed up to there. */
  onUpToDate(lastCommittedZxid: number): string | null;
}
