/**
 * Transfers leadership away from a leader whose disk stays full (ADR 33). A leader refuses the
 * writes that it cannot store. Without the transfer, one full disk would block writes for the whole
 * ensemble, even if the other members had enough space.
 */

import type { QuorumHeadroom } from './quorum-headroom.ts';
import { type HeadroomLog, Level } from './resource-headroom.ts';

/** Leaves time for a purge to free the disk. It is also the interval between attempts. */
const WAIT_MS = 10_000;

export interface FullLeaderParts {
  readonly disk: { readonly level: number };
  readonly quorum: Pick<QuorumHeadroom, 'successorSid'>;
  readonly log: HeadroomLog;
  /** Returns why the transfer is impossible, or null. */
  handOver(sid: number): string | null;
}

export class FullLeader {
  readonly #parts: FullLeaderParts;
  #dueMs: number | null = null;
  #objection: string | null = null;

  constructor(parts: FullLeaderParts) {
    this.#parts = parts;
  }

  /** Once a turn. */
  tick(nowMs: number): void {
    const { disk, quorum, log, handOver } = this.#parts;
    if (disk.level !== Level.FULL || quorum.successorSid === null) {
      this.#dueMs = null;
      return;
    }
    this.#dueMs ??= nowMs + WAIT_MS;
    if (nowMs < this.#dueMs) return;
    this.#dueMs = null;
    const objection = handOver(quorum.successorSid);
    if (objection !== null && objection === this.#objection) return;
    this.#objection = objection;
    const outcome =
      objection === null
        ? 'Transferring leadership'
        : `Cannot transfer leadership: ${objection}. Free some space, or stop this server`;
    log('warn', 'Headroom', `The leader's disk is full, but its followers have space. ${outcome}`);
  }
}
