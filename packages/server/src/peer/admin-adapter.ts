/**
 * Gives the AdminServer access to a running server (operations.md 2). The adapter answers commands,
 * takes and restores snapshots, and closes client connections to shed load. It also decides which
 * commands a caller may run.
 *
 * Callbacks passed to the adapter must only store their result and must not call the server,
 * because they run while the server is in the middle of an event loop iteration. The adapter's own
 * methods are called between iterations.
 */

import { type Id, utf8Encode } from '@zabra/protocol';
import { SUPER_SCHEME } from '../ops/identity/auth.ts';
import type { StateLoad } from '../ops/whole-state.ts';
import type { RestoreResult, RestoreUpload } from './api/restore.ts';
import type { ServerContext } from './context/server-context.ts';
import type { ServerStats } from './context/server-stats.ts';
import type { SnapshotScheduler } from './snapshot-scheduler.ts';
import { type AdminWorld, answerCommand, contentOf, type Question } from './view/admin-commands.ts';
import { type Json, Monitored } from './view/json-text.ts';
import { showsAllPaths } from './view/name-privacy.ts';
import type { PeerView } from './view/peer-view.ts';

type Server = Pick<ServerContext, 'config' | 'log' | 'prng' | 'state' | 'stats'>;

/** The caller: the credentials that it presents, and what is known about its connection. */
export interface Asker {
  readonly host: string;
  /** Identities proven by its certificate. */
  readonly proven: readonly Id[];
  readonly scheme: string;
  readonly data: string | null;
}

export type Evaluation = 'permitted' | 'unknown' | 'forbidden';

const PERCENT = 100;

/** Replaces the state by stopping the current role and starting a new one. */
interface Restorer {
  restore(upload: RestoreUpload, then: (result: RestoreResult) => void): void;
}

export class AdminAdapter {
  readonly #server: Server;
  readonly #view: PeerView;
  readonly #snapshots: SnapshotScheduler;
  readonly #restorer: Restorer;

  constructor(server: Server, view: PeerView, snapshots: SnapshotScheduler, restorer: Restorer) {
    this.#restorer = restorer;
    this.#server = server;
    this.#view = view;
    this.#snapshots = snapshots;
  }

  get stats(): ServerStats {
    return this.#server.stats;
  }

  get isServing(): boolean {
    return this.#view.serving;
  }

  /** Returns null for an unknown command. Logs errors from running it or printing its result. */
  answer(name: string, question: Question, world: AdminWorld): Json | null {
    const { guard } = this.#view;
    const json = guard.run(name, () => answerCommand(name, question, this.#view, world));
    return json === null ? null : new Monitored(json, (error) => guard.onFailure(name, error));
  }

  /**
   * Commands that bypass ACLs need a super user. The ACL of the root cannot authorize them: while
   * it is open, anyone can replace it with one that names only the caller.
   */
  evaluate(asker: Asker): Evaluation {
    const identities = this.#identitiesOf(asker);
    if (identities.length === 0) return 'unknown';
    return identities.some(({ scheme }) => scheme === SUPER_SCHEME) ? 'permitted' : 'forbidden';
  }

  /** Whether a caller who is not a super user may run a command of `answer`. */
  shows(name: string, asker: Asker): boolean {
    const content = contentOf(name);
    if (content === 'probe') return true;
    if (content === 'paths') return showsAllPaths(this.#server);
    const { requiredSchemes } = this.#server.config.authentication;
    if (requiredSchemes.length === 0) return true;
    return this.#identitiesOf(asker).some(({ scheme }) => requiredSchemes.includes(scheme));
  }

  /** Passes `whenOver` the zxid of a snapshot of the current state, or -1 if not serving. */
  takeSnapshot(whenOver: (zxid: number) => void): void {
    this.#snapshots.request(whenOver);
  }

  get isMember(): boolean {
    return this.#server.config.ensemble !== null;
  }

  /** Starts building a restored state next to the current one. */
  beginRestore(): StateLoad {
    return this.#server.state.beginLoad();
  }

  /** Takes one upload at a time. A restored state is on stable storage when `then` is called. */
  restore(upload: RestoreUpload, then: (result: RestoreResult) => void): void {
    this.#restorer.restore(upload, then);
  }

  /** Closes roughly this percentage of connections at random; their sessions remain valid. */
  shed(percentage: number): number {
    let count = 0;
    for (const connection of this.#view.lists.connections()) {
      if (!this.#server.prng.chance(percentage, PERCENT)) continue;
      connection.close('shed');
      count++;
    }
    this.#server.log('info', 'Commands', `Shed ${count} connections (${percentage}%)`);
    return count;
  }

  #identitiesOf({ host, proven, scheme, data }: Asker): readonly Id[] {
    const known: readonly Id[] = [{ scheme: 'ip', id: host }, ...proven];
    if (scheme !== 'digest') {
      const { providers } = this.#server.state.database;
      return known.filter((one) => one.scheme === scheme).flatMap((one) => providers.earned(one));
    }
    const bytes = data === null ? null : utf8Encode(data);
    return this.#server.state.authenticate(scheme, bytes, []).add;
  }
}
