/**
 * Stops a server in steps, so that clients lose as few requests as possible. A leader first
 * transfers leadership to an up-to-date follower. The server then stops reading from clients and
 * answers their pending requests. Finally, `Peer` leaves the ensemble and syncs the transaction
 * log. Each step has a timeout, so that shutdown cannot hang.
 */

import type { Clients } from './clients/clients.ts';
import type { ServerContext } from './context/server-context.ts';
import type { EnsembleMember } from './roles/ensemble-member.ts';

/** How long the leadership transfer may take, until this server follows the new leader. */
const HAND_OVER_MS_MAX = 2500;
/** How long to wait for pending client requests to complete. */
const ANSWER_MS_MAX = 1000;

export class GracefulShutdown {
  readonly #server: ServerContext;
  readonly #clients: Clients;
  readonly #member: EnsembleMember | null;
  readonly #then: () => void;
  #step: 'none' | 'handing-over' | 'answering' | 'done' = 'none';
  #untilMs = 0;

  /** `then` is called once, when nobody depends on this server any more. */
  constructor(
    server: ServerContext,
    clients: Clients,
    member: EnsembleMember | null,
    then: () => void,
  ) {
    this.#server = server;
    this.#clients = clients;
    this.#member = member;
    this.#then = then;
  }

  get hasBegun(): boolean {
    return this.#step !== 'none';
  }

  begin(): void {
    const isOnItsWay = this.#member !== null && this.#member.leaveLead();
    this.#enter(isOnItsWay ? 'handing-over' : 'answering');
  }

  /** Once a turn. */
  tick(): void {
    const isOverdue = this.#server.nowMs() >= this.#untilMs;
    if (this.#step === 'handing-over') {
      if (isOverdue || this.#member?.isLeavingLead !== true) this.#enter('answering');
    }
    if (this.#step !== 'answering') return;
    if (!this.#isAnswered() && this.#server.nowMs() < this.#untilMs) return;
    this.#step = 'done';
    this.#then();
  }

  #enter(step: 'handing-over' | 'answering'): void {
    this.#step = step;
    const most = step === 'handing-over' ? HAND_OVER_MS_MAX : ANSWER_MS_MAX;
    this.#untilMs = this.#server.nowMs() + most;
    if (step === 'answering') this.#clients.kept.end();
    this.#server.ready.wantsTurn = true;
  }

  /** No client request is in progress. */
  #isAnswered(): boolean {
    if (this.#clients.order === null) return true;
    for (const { queue } of this.#clients.connections()) if (queue.length > 0) return false;
    return true;
  }
}
