/**
 * Runs beside the server of a pod whose chart was rendered without cluster access, and applies
 * `pod-rules.ts`: it changes the voters when the StatefulSet's size changes, and delays the pod's
 * shutdown while the quorum depends on it (ADR 48).
 */

import { setTimeout as pause } from 'node:timers/promises';
import { formatHostPort } from '@zabra/protocol';
import type { Companion, RunningServer } from '../../../daemon/server-main.ts';
import { isDeniedByDns } from '../../../io/net/dns-denial.ts';
import { Deadline } from '../../../remote/deadline.ts';
import { EnsembleView, type MemberChange } from '../../../remote/ensemble-view.ts';
import { hostOf } from '../../../remote/members.ts';
import { type EnsembleConfig, memberOf } from '../../../zab/ensemble-config.ts';
import { readMemberCount } from './member-count.ts';
import { type PodPlan, podIdentity } from './pod-config.ts';
import { mismatchOf, nextChange, type PodStates, turnToStop } from './pod-rules.ts';
import { askPod } from './pod-state.ts';
import { hostOfPod } from './scaling.ts';
import { adminLogin } from './super-user.ts';

export interface CompanionOptions {
  readonly plan: PodPlan;
  /** Empty if the pod never changes the voters. */
  readonly replicasFile: string;
  /** In seconds. */
  readonly stopWait: number;
  readonly adminPasswordFile: string;
}

const LOOK_MS = 1000;
const STOP_LOOK_MS = 250;
const CHANGE_MS_MAX = 30_000;
/** A server that has been out of sync for this long is not part of a quorum. */
const OUT_OF_SYNC_MS = 15_000;
/** A pod that is still stopping after this long is waiting, and not about to exit. */
const TURN_MS = 3000;

export function podCompanion(options: CompanionOptions): Companion {
  // The server keeps the password of its start, even if the secret changes.
  const login = adminLogin(options.adminPasswordFile);
  return (server) => {
    const companion = new PodCompanion(server, options, login);
    void companion.run();
    return companion;
  };
}

class PodCompanion {
  readonly #server: RunningServer;
  readonly #options: CompanionOptions;
  readonly #login: string | null;
  #inSyncMs = -Infinity;
  #isStopping = false;
  #lastReason = '';

  constructor(server: RunningServer, options: CompanionOptions, login: string | null) {
    this.#server = server;
    this.#options = options;
    this.#login = login;
  }

  async run(): Promise<void> {
    while (!this.#isStopping) {
      const reason = await this.#matchVoters().catch((error: Error) => error.message);
      if (reason !== '' && reason !== this.#lastReason) {
        this.#server.print('info', `Cannot change the voters yet: ${reason}`);
      }
      this.#lastReason = reason;
      await pause(LOOK_MS, undefined, { ref: false });
    }
  }

  async beforeStop(): Promise<void> {
    this.#isStopping = true;
    const { stopWait } = this.#options;
    const untilMs = performance.now() + stopWait * 1000;
    let laterMs = performance.now();
    let isAnnounced = false;
    this.#status();
    if (performance.now() - this.#inSyncMs > OUT_OF_SYNC_MS) return;
    while (performance.now() < untilMs) {
      const { sid, ensemble } = this.#status();
      if (ensemble === null) return;
      const states = await this.#states(ensemble, []);
      // The voters may have changed while the pods were asked.
      const turn = turnToStop(this.#status().ensemble ?? ensemble, sid, states);
      if (turn === 'later') laterMs = performance.now();
      if (turn === 'now' || performance.now() - laterMs > TURN_MS) return;
      // No pod can join a member that has lost its name, as when the ensemble is stopped.
      if (await isDeniedByDns(this.#hostOf(sid))) return;
      if (!isAnnounced) {
        isAnnounced = true;
        const until = 'until this server is no longer a voter or the other voters are serving';
        this.#server.print(
          'warn',
          `The quorum needs this server: waiting ${stopWait} s, or ${until}`,
        );
      }
      await pause(STOP_LOOK_MS);
    }
    if (!isAnnounced) return;
    const remedy = 'If the StatefulSet was scaled down, restore its previous size';
    this.#server.print('error', `Stopping although the quorum needs this server. ${remedy}`);
  }

  #status(): ReturnType<RunningServer['status']> {
    const status = this.#server.status();
    if (status.isInSync) this.#inSyncMs = performance.now();
    return status;
  }

  /** Makes at most one change. Returns the reason if a change has to wait, or an empty string. */
  async #matchVoters(): Promise<string> {
    const { plan, replicasFile } = this.#options;
    const { ensemble, isInSync } = this.#status();
    if (ensemble === null || !isInSync || replicasFile === '') return '';
    const { set, ordinal } = podIdentity(plan);
    const desired = { ...plan, set, replicas: readMemberCount(replicasFile) };
    if (ordinal >= plan.firstOrdinal + desired.replicas) return '';
    const { surplus, missing } = mismatchOf(ensemble, desired);
    if (surplus.length + missing.length === 0) return '';
    const change = nextChange(ensemble, desired, await this.#states(ensemble, missing));
    if (typeof change === 'string') return change;
    const { members } = await this.#reconfigure(change);
    this.#server.print('info', `The members are now ${members.map(({ sid }) => sid).join(', ')}`);
    return '';
  }

  async #states(config: EnsembleConfig, moreSids: readonly number[]): Promise<PodStates> {
    const port = this.#server.settings.edge.health?.port ?? 0;
    const sids = [...config.members.map(({ sid }) => sid), ...moreSids];
    const answers = sids.map(async (sid) => {
      const member = memberOf(config, sid);
      const host = member === null ? this.#hostOf(sid) : hostOf(member);
      return [sid, await askPod({ host, port })] as const;
    });
    return new Map(await Promise.all(answers));
  }

  #hostOf(sid: number): string {
    const { plan } = this.#options;
    return hostOfPod({ ...plan, set: podIdentity(plan).set }, sid - 1 - plan.firstOrdinal);
  }

  /** Connects to this pod's own server, which is certain to accept the login. */
  async #reconfigure(change: MemberChange): Promise<EnsembleConfig> {
    const { sid, secureClientAddress } = this.#server.settings.peer;
    const clientPort = this.#options.plan.clientPort || (secureClientAddress?.port ?? 0);
    const servers = formatHostPort({ host: this.#hostOf(sid), port: clientPort });
    const auth = this.#login === null ? [] : [`digest:${this.#login}`];
    const deadline = new Deadline(CHANGE_MS_MAX, () => {});
    try {
      const view = await EnsembleView.open({ servers, clientPort, auth }, deadline);
      return await view.reconfigure(change).finally(() => view.close());
    } finally {
      deadline.end();
    }
  }
}
