/**
 * ThreeServers: standalone servers of Apache 3.9.5, Apache 3.10.0 and Zabra, with the same
 * configuration, initial files and SASL user.
 */

import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { connectStep, type Request } from '../differential/program.ts';
import { CONFIGURATION } from '../differential/server-pair.ts';
import { ServerRun } from '../differential/server-run.ts';
import { renderEntry } from '../differential/transcript.ts';
import { TestEnsemble } from '../process/ensemble.ts';
import type { ServerKind } from '../process/server-process.ts';
import { NO_SNAPSHOT, writeOldHistory } from './old-history.ts';

export const OLD = 'apache-3.9.5';
export const NEW = 'apache-3.10.0';
export const KINDS: readonly ServerKind[] = [OLD, NEW, 'zabra'];
export const BOB = { username: 'bob', password: 'secret' } as const;

const LOGIN = 'org.apache.zookeeper.server.auth.DigestLoginModule';
const USERS = `Server { ${LOGIN} required user_${BOB.username}="${BOB.password}"; };`;
const SWEEPS = '-Dznode.container.checkIntervalMs=200';

export type Call = Omit<Request, 'xid' | 'cut'>;

export class ThreeServers {
  readonly #ensembles: ReadonlyMap<ServerKind, TestEnsemble>;
  #runCount = 0;

  private constructor(ensembles: ReadonlyMap<ServerKind, TestEnsemble>) {
    this.#ensembles = ensembles;
  }

  static async start(): Promise<ThreeServers> {
    const ensembles = new Map<ServerKind, TestEnsemble>();
    for (const kind of KINDS) {
      const extra = [...CONFIGURATION, NO_SNAPSHOT];
      const ensemble = await TestEnsemble.create({ kinds: [kind], extra });
      const users = join(ensemble.directory, 'users');
      writeFileSync(users, USERS);
      const flags = `${SWEEPS} -Djava.security.auth.login.config=${users}`;
      for (const server of ensemble.servers) {
        Object.assign(server.environment, { JAVA_TOOL_OPTIONS: flags, SERVER_JVMFLAGS: flags });
        writeOldHistory(server);
      }
      ensembles.set(kind, ensemble);
    }
    await Promise.all([...ensembles.values()].map((ensemble) => ensemble.start()));
    return new ThreeServers(ensembles);
  }

  async end(): Promise<void> {
    await Promise.all([...this.#ensembles.values()].map((ensemble) => ensemble.end()));
  }

  portOf(kind: ServerKind): number {
    return this.#ensembles.get(kind)?.servers[0]?.clientPort ?? 0;
  }

  /** Pipelines the calls and returns the client's transcript. `$` is a fresh znode for this run. */
  async seenBy(kind: ServerKind, calls: readonly Call[]): Promise<string> {
    const run = await ServerRun.begin(this.portOf(kind), `/run-${this.#runCount++}`);
    const requests = calls.map((call, index) => ({ ...call, xid: index + 1, cut: 0 }));
    const [seen = []] = await run.perform(
      connectStep(0, { kind: 'new', label: 's' }, 30_000, requests),
    );
    await run.end();
    return seen.map(renderEntry).join('\n');
  }
}
