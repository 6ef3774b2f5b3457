/**
 * Defines the interface through which the leader and learner read and change the ensemble
 * configuration (quorum-protocol.md 15.4 and 15.5). The implementation,
 * `peer/member/role-reconfig.ts`, must follow these rules:
 *
 * - It recognizes reconfig transactions, and stores the proposed and committed configurations.
 * - It updates `verifiers` and `ensemble` in `LeaderHost` as soon as the configuration changes.
 * - A configuration from `onProposed`, `onNewLeader` or `onEpoch` must reach the disk before the
 *   server acknowledges it (in `onStored` or `onSynced`), because elections use the stored copy.
 *
 * `onCommitted`, `onEstablished` and `onUpToDate` normally return null. If the new configuration
 * changes this server's role or its leader, they return an explanation, and the server must stop
 * leading or following.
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
