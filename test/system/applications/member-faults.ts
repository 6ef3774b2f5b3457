/**
 * Kills and restarts the members of an ensemble in turn while an application works. The work must
 * never fail, and a client of a member that keeps running must keep its connection.
 *
 * `ZABRA_INTEROP_KIND=apache-3.9.5` runs the control, which fails: an election disconnects every
 * client there.
 */

import assert from 'node:assert/strict';
import { setTimeout as sleep } from 'node:timers/promises';
import { KIND } from '../../integration/interop/with-ensemble.ts';
import type { EnsembleOptions, TestEnsemble } from '../../integration/process/ensemble.ts';
import { askWord } from '../../integration/process/four-letter-word.ts';
import type { ServerProcess } from '../../integration/process/server-process.ts';
import { waitFor } from '../../integration/process/wait-for.ts';

export const DEADLINE_MS = 150_000;
const REST_MS = 100;
/** Units of work that must complete while a member is down, and again after it is back. */
const UNITS = 3;

export interface Application {
  /** The number of sessions that the application holds. */
  readonly sessionCount: number;
  /** Does one unit of work, and rejects if the application reports a failure. */
  work(): Promise<void>;
}

/** Three members with ZooKeeper's default timeouts. */
export function threeMembers(extra: readonly string[] = []): EnsembleOptions {
  return { kinds: [KIND, KIND, KIND], extra: ['4lw.commands.whitelist=*, rqld', ...extra] };
}

/** Returns a summary for the test's report. */
export async function restartMembers(
  ensemble: TestEnsemble,
  application: Application,
): Promise<string> {
  const run = new FaultRun(ensemble, application);
  try {
    await run.progress();
    // The leader with the fewest clients leaves the most witnesses, the busiest one moves the most.
    for (const place of [0, -1]) {
      const member = (await run.byClientCount()).at(place) as ServerProcess;
      await makeLeader(member);
      await run.restart(KIND === 'zabra' ? member : await ensemble.leader(), 'SIGKILL');
    }
    for (const signal of ['SIGKILL', 'SIGTERM'] as const) {
      for (const member of ensemble.servers) await run.restart(member, signal);
    }
  } finally {
    await run.stop();
  }
  return run.verdict();
}

async function makeLeader(member: ServerProcess): Promise<void> {
  if (KIND !== 'zabra' || (await member.mode()) === 'leader') return;
  await askWord(member.clientPort, 'rqld');
  await waitFor('the new leader', DEADLINE_MS, async () => (await member.mode()) === 'leader');
}

/** Each connection with a session, as `client port/session ID`. */
async function connectionsOf(member: ServerProcess): Promise<string[]> {
  const text = await askWord(member.clientPort, 'cons');
  return [...text.matchAll(/:(\d+)\[.*\bsid=(0x\w+)/g)].map(([, port, id]) => `${port}/${id}`);
}

class FaultRun {
  readonly #ensemble: TestEnsemble;
  readonly #application: Application;
  readonly #working: Promise<void>;
  readonly #failures: unknown[] = [];
  #isStopped = false;
  #unitCount = 0;
  #longestMs = 0;
  /** Connections to other members that outlived the death of a leader. */
  #witnessCount = 0;

  constructor(ensemble: TestEnsemble, application: Application) {
    this.#ensemble = ensemble;
    this.#application = application;
    this.#working = this.#work();
  }

  async byClientCount(): Promise<ServerProcess[]> {
    const all = await this.#connections();
    const count = (member: ServerProcess) => all.get(member)?.length ?? 0;
    return this.#ensemble.servers.toSorted((a, b) => count(a) - count(b));
  }

  async restart(member: ServerProcess, signal: 'SIGKILL' | 'SIGTERM'): Promise<void> {
    const before = await this.#connections();
    const wasLeader = (await this.#ensemble.leader(DEADLINE_MS)) === member;
    await member.end(signal);
    await this.#connections();
    await this.progress();
    member.start();
    await member.waitUntilServing(DEADLINE_MS);
    await this.progress();
    const after = await this.#connections();
    const what = `${signal} of ${wasLeader ? 'the leader' : 'a follower'}`;
    assert.deepEqual(sessionsIn(after), sessionsIn(before), `sessions after ${what}`);
    for (const survivor of this.#ensemble.servers.filter((one) => one !== member)) {
      const kept = before.get(survivor) ?? [];
      const closed = kept.filter((connection) => !after.get(survivor)?.includes(connection));
      assert.deepEqual(closed, [], `connections that a survivor closed after ${what}`);
      if (wasLeader) this.#witnessCount += kept.length;
    }
  }

  async progress(): Promise<void> {
    const expected = this.#unitCount + UNITS;
    await waitFor(`${UNITS} units of work`, DEADLINE_MS, () => {
      return this.#unitCount >= expected || this.#failures.length > 0;
    });
    assert.deepEqual(this.#failures, []);
  }

  async stop(): Promise<void> {
    this.#isStopped = true;
    await this.#working;
  }

  verdict(): string {
    assert.deepEqual(this.#failures, []);
    assert.ok(this.#witnessCount > 0, 'no follower had a client when a leader died');
    const longest = `the longest took ${(this.#longestMs / 1000).toFixed(1)} s`;
    const witnesses = `${this.#witnessCount} connections outlived a leader`;
    return `${this.#unitCount} units of work, ${longest}; ${witnesses}`;
  }

  /** Waits until all of the application's sessions are connected to running members. */
  async #connections(): Promise<Map<ServerProcess, string[]>> {
    const { sessionCount } = this.#application;
    return await waitFor(`${sessionCount} connected sessions`, DEADLINE_MS, async () => {
      const all = new Map<ServerProcess, string[]>();
      for (const member of this.#ensemble.servers) {
        if (member.running) all.set(member, await connectionsOf(member));
      }
      const found = sessionsIn(all);
      assert.equal(found.length, sessionCount);
      return all;
    });
  }

  async #work(): Promise<void> {
    while (!this.#isStopped) {
      const startMs = performance.now();
      try {
        await this.#application.work();
        this.#unitCount++;
        this.#longestMs = Math.max(this.#longestMs, performance.now() - startMs);
      } catch (error) {
        this.#failures.push(error);
        return;
      }
      await sleep(REST_MS);
    }
  }
}

function sessionsIn(connections: ReadonlyMap<ServerProcess, string[]>): string[] {
  const all = [...connections.values()].flat();
  return all.map((connection) => connection.slice(connection.indexOf('/') + 1)).toSorted();
}
