/**
 * Runs beside the server of a pod whose chart was rendered without cluster access, and applies
 * `pod-rules.ts`: it changes the voters when the StatefulSet's size changes, and delays the pod's
 * shutdown while the quorum depends on it (ADR 48).
 */

import { setTimeout as pause } from 'node:timers/promises';
import { formatHostPort } from '@zabra/protocol';
import { orElse } from '../../../config/attempt.ts';
import type { Companion, RunningServer } from '../../../daemon/server-main.ts';
import { Deadline } from '../../../remote/deadline.ts';
import { EnsembleView, type MemberChange } from '../../../remote/ensemble-view.ts';
import { hostOf } from '../../../remote/members.ts';
import { type EnsembleConfig, memberOf } from '../../../zab/ensemble-config.ts';
import { readMemberCount } from './member-count.ts';
import { type PodPlan, podIdentity } from './pod-config.ts';
import { publishedSize } from './pod-dns.ts';
import {
  effectOfStop,
  isNeeded,
  isShrinking,
  mismatchOf,
  nextChange,
  type PodStates,
  type SetWish,
} from './pod-rules.ts';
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
/** DNS caches its answer, so the first query must not overtake the change of the size. */
const SIZE_DELAY_MS = 1000;
const CHANGE_MS_MAX = 30_000;
/** A server that has been out of sync for this long is not part of a quorum. */
const OUT_OF_SYNC_MS = 15_000;
/** All other voters must be stopping or down for this long, because a query can fail by chance. */
const ALL_STOP_MS = 3000;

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
    const { replicasFile } = this.#options;
    if (replicasFile === '') return;
    while (!this.#isStopping) {
      await this.#report(async () => {
        return await this.#matchVoters(this.#wish(readMemberCount(replicasFile)), false);
      });
      await pause(LOOK_MS, undefined, { ref: false });
    }
  }

  async beforeStop(): Promise<void> {
    this.#isStopping = true;
    const { stopWait } = this.#options;
    const untilMs = performance.now() + stopWait * 1000;
    let neededMs = performance.now();
    let isAnnounced = false;
    let wish: SetWish | null = null;
    if (stopWait === 0 || !(await this.#isNeeded())) return;
    await pause(SIZE_DELAY_MS);
    while (performance.now() < untilMs) {
      const { sid, ensemble } = this.#status();
      if (ensemble === null || performance.now() - this.#inSyncMs > OUT_OF_SYNC_MS) return;
      wish = (await this.#currentWish(ensemble)) ?? wish;
      const effect = effectOfStop(ensemble, sid, await this.#states(ensemble, []), wish);
      if (effect === 'none') return;
      if (effect === 'quorum-lost') neededMs = performance.now();
      else if (performance.now() - neededMs > ALL_STOP_MS) return;
      if (effect === 'quorum-lost' && !isAnnounced) {
        isAnnounced = true;
        const until = 'until this server is no longer a voter or the other voters are serving';
        this.#server.say(
          'warn',
          `The quorum needs this server: waiting ${stopWait} s, or ${until}`,
        );
      }
      if (wish !== null) await this.#removeSurplus(wish);
      await pause(STOP_LOOK_MS);
    }
    if (!isAnnounced) return;
    const remedy = 'If the StatefulSet was scaled down, restore its previous size';
    this.#server.say('error', `Stopping although the quorum needs this server. ${remedy}`);
  }

  #status(): ReturnType<RunningServer['status']> {
    const status = this.#server.status();
    if (status.isInSync) this.#inSyncMs = performance.now();
    return status;
  }

  async #isNeeded(): Promise<boolean> {
    const { sid, ensemble } = this.#status();
    return ensemble !== null && isNeeded(ensemble, sid, await this.#states(ensemble, []));
  }

  #wish(replicas: number): SetWish {
    const { plan } = this.#options;
    return { ...plan, set: podIdentity(plan).set, replicas };
  }

  /**
   * Null if the size is unknown. Kubernetes does not update the files of a terminating pod, so the
   * file is current only if it already shows a scale-down.
   */
  async #currentWish(config: EnsembleConfig): Promise<SetWish | null> {
    const { plan, replicasFile } = this.#options;
    if (replicasFile === '') return null;
    const size = await publishedSize(podIdentity(plan).set, plan.domain);
    if (size !== null) return this.#wish(size);
    const filed = this.#wish(orElse(0, () => readMemberCount(replicasFile)));
    return isShrinking(config, filed) ? filed : null;
  }

  async #removeSurplus(wish: SetWish): Promise<void> {
    const { ensemble } = this.#status();
    if (ensemble === null || !isShrinking(ensemble, wish)) return;
    await this.#report(() => this.#matchVoters(wish, true));
  }

  /** Logs why a change has to wait, unless the reason is the same as before. */
  async #report(change: () => Promise<string>): Promise<void> {
    const reason = await change().catch((error: Error) => error.message);
    if (reason !== '' && reason !== this.#lastReason) {
      this.#server.say('info', `Cannot change the voters yet: ${reason}`);
    }
    this.#lastReason = reason;
  }

  /** Makes at most one change. Returns the reason if a change has to wait, or an empty string. */
  async #matchVoters(wish: SetWish, isCurrent: boolean): Promise<string> {
    const { ensemble, isInSync } = this.#status();
    if (ensemble === null || !isInSync) return '';
    const { ordinal } = podIdentity(this.#options.plan);
    if (ordinal >= wish.firstOrdinal + wish.replicas) return '';
    const { surplus, missing } = mismatchOf(ensemble, wish);
    if (surplus.length + missing.length === 0) return '';
    const change = nextChange(ensemble, wish, await this.#states(ensemble, missing), isCurrent);
    if (typeof change === 'string') return change;
    const { members } = await this.#reconfigure(change);
    this.#server.say('info', `The members are now ${members.map(({ sid }) => sid).join(', ')}`);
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
