/**
 * MixedEnsemble: an ensemble of Zabra and Apache servers, with the actions that tests apply to it:
 * all kinds of writes through every member, kills, wiped disks, and a log tail that only the leader
 * has. Zabra members must have equal digests, and Apache members must show clients the same data.
 */

import assert from 'node:assert/strict';
import { rmSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { connect, type ZooKeeperClient } from '@zabra/client';
import { assertNoAlarm, EAGER_SCRUB } from '../process/alarms.ts';
import { type EnsembleOptions, TestEnsemble } from '../process/ensemble.ts';
import { askSrvr } from '../process/four-letter-word.ts';
import { readQuorum } from '../process/health.ts';
import type { ServerProcess } from '../process/server-process.ts';
import { isLogged } from '../process/transaction-logs.ts';
import { waitFor } from '../process/wait-for.ts';
import { assertSameContents } from './member-contents.ts';

export type SyncKind = 'DIFF' | 'TRUNC' | 'SNAP';

const SESSION_TIMEOUT_MS = 10_000;
/** The longest session timeout that the servers grant. */
const LASTING_SESSION_TIMEOUT_MS = 40_000;
const DEADLINE_MS = 60_000;
const CHILDREN = 10;
/** The modes that accept writes. A server may also be read-only or not respond. */
const TAKES_WRITES = /^(?:leader|follower|observer)$/;

/** The message that each implementation logs when it has synchronized with its leader. */
const SAYS: Readonly<Record<'zabra' | 'apache', Readonly<Record<SyncKind, RegExp>>>> = {
  zabra: {
    DIFF: /Up to date in epoch \d+ by DIFF/,
    TRUNC: /Up to date in epoch \d+ by TRUNC/,
    SNAP: /Up to date in epoch \d+ by SNAP/,
  },
  apache: {
    DIFF: /Getting a diff from the leader/,
    TRUNC: /Truncating log to get in sync with the leader/,
    SNAP: /Getting a snapshot from leader/,
  },
};

export class MixedEnsemble {
  readonly servers: readonly ServerProcess[];
  readonly #ensemble: TestEnsemble;
  #round = 0;

  private constructor(ensemble: TestEnsemble) {
    this.#ensemble = ensemble;
    this.servers = ensemble.servers;
  }

  /**
   * Starts an ensemble and runs `drill` on it. `leader` must be the highest voting sid. Stops all
   * processes afterwards, and prints their logs on failure.
   */
  static async run(
    options: EnsembleOptions & { readonly leader: number },
    drill: (ensemble: MixedEnsemble) => Promise<void>,
  ): Promise<void> {
    const extra = [...EAGER_SCRUB, ...(options.extra ?? [])];
    await TestEnsemble.run({ ...options, extra }, async (ensemble) => {
      const mixed = new MixedEnsemble(ensemble);
      await mixed.#start(options);
      await drill(mixed);
      assertNoAlarm(ensemble.servers);
    });
  }

  get connectString(): string {
    return this.#ensemble.connectString;
  }

  server(sid: number): ServerProcess {
    return this.servers[sid - 1] ?? assert.fail(`There is no server ${sid}`);
  }

  leader(): Promise<ServerProcess> {
    return this.#ensemble.leader(DEADLINE_MS);
  }

  /**
   * With equal histories, the highest sid wins if it starts in time. So start the intended leader
   * and one other voter first, which are a quorum in all of these ensembles.
   */
  async #start({ leader, observers = [] }: EnsembleOptions & { leader: number }): Promise<void> {
    await this.start(leader, observers.includes(1) ? 2 : 1);
    const rest = this.servers.flatMap(({ running }, index) => (running ? [] : [index + 1]));
    await this.start(...rest);
    await this.assertLeader(leader);
  }

  /** Asserts that server `sid` is the leader. */
  async assertLeader(sid: number): Promise<void> {
    assert.equal((await this.leader()).clientPort, this.server(sid).clientPort);
  }

  /** Performs each kind of write, and closes a session, through every running member. */
  async writeThroughAll(): Promise<void> {
    for (const server of this.servers) if (server.running) await this.writeThrough(server);
  }

  async writeThrough(server: ServerProcess): Promise<void> {
    const root = `/round-${++this.#round}-through-${server.clientPort}`;
    await withClient(server, async (zk) => {
      await zk.create(root, 'x');
      const names = Array.from({ length: CHILDREN }, (_, index) => `${root}/c-${index}`);
      await Promise.all(names.map((name) => zk.create(name, 'child')));
      await zk.create(`${root}/s-`, null, { sequential: true });
      await zk.create(`${root}/alive`, null, { ephemeral: true });
      await zk.setData(root, 'y');
      await zk.setACL(`${root}/c-1`, [{ perms: 31, scheme: 'ip', id: '127.0.0.1' }]);
      await zk.multi([
        { op: 'check', path: root, version: 1 },
        { op: 'create', path: `${root}/m`, data: 'multi' },
        { op: 'delete', path: `${root}/c-0` },
      ]);
    });
  }

  /** Writes to one znode `count` times. */
  async writeOften(server: ServerProcess, count: number): Promise<void> {
    const path = `/often-${++this.#round}`;
    await withClient(server, async (zk) => {
      await zk.create(path, '0');
      const writes = Array.from({ length: count }, (_, index) => zk.setData(path, String(index)));
      await Promise.all(writes);
    });
  }

  /**
   * Makes the leader log writes that no other member receives, then kills all members. The others
   * are frozen meanwhile, so the proposals in their socket buffers are lost.
   */
  async leaveTailAtLeader(): Promise<ServerProcess> {
    const leader = await this.leader();
    const others = this.servers.filter((server) => server !== leader);
    // The session must not expire, which would add an unwanted first transaction to the new epoch.
    const zk = await connect(`127.0.0.1:${leader.clientPort}`, {
      sessionTimeoutMs: LASTING_SESSION_TIMEOUT_MS,
    });
    await this.#waitUntilLevel(zk);
    for (const other of others) other.freeze(true);
    const lost = [1, 2, 3].map((n) => zk.create(`/tail-${n}`, 'never committed'));
    const refused = Promise.allSettled(lost);
    await waitFor('the tail in the log of the leader', DEADLINE_MS, () =>
      isLogged(leader, '/tail-3'),
    );
    await Promise.all([...others, leader].map((server) => server.end('SIGKILL')));
    await zk.close().catch(() => undefined);
    for (const { status } of await refused) assert.equal(status, 'rejected');
    return leader;
  }

  /** Starts servers and waits until all of them serve, without any client write. */
  async start(...sids: readonly number[]): Promise<void> {
    const servers = sids.map((sid) => this.server(sid));
    for (const server of servers) server.start();
    await Promise.all(servers.map((server) => server.waitUntilServing(DEADLINE_MS)));
  }

  /** Starts one server and asserts how its leader synchronized it. */
  async rejoin(server: ServerProcess, wanted: SyncKind): Promise<void> {
    const before = server.log().length;
    server.start();
    await server.waitUntilServing(DEADLINE_MS);
    const said = SAYS[server.kind === 'zabra' ? 'zabra' : 'apache'];
    const kinds = await waitFor('the server to say how it was synchronized', 5000, () => {
      const log = server.log().slice(before);
      const found = (Object.keys(said) as SyncKind[]).filter((kind) => said[kind].test(log));
      return found.length > 0 ? found : null;
    });
    assert.deepEqual(kinds, [wanted], `${server.kind} on ${server.clientPort}`);
  }

  /** Deletes a stopped server's data, but keeps its sid. */
  wipe(server: ServerProcess): void {
    rmSync(join(dataOf(server), 'version-2'), { recursive: true });
  }

  /** Waits until all members have logged and applied a write. Apache followers may apply first. */
  async #waitUntilLevel(zk: ZooKeeperClient): Promise<void> {
    const last = `/level-${++this.#round}`;
    await zk.create(last);
    await waitFor('the last znode in every log', DEADLINE_MS, () =>
      this.servers.every((server) => isLogged(server, last)),
    );
    await waitFor('the same zxid everywhere', DEADLINE_MS, async () => {
      const zxids = this.servers.map(({ clientPort }) => askSrvr(clientPort, 'Zxid'));
      const [first, ...others] = await Promise.all(zxids);
      return first !== null && others.every((zxid) => zxid === first);
    });
  }

  /** Asserts that all members have the same znodes, and all Zabra members the same digests. */
  async assertEqual(): Promise<void> {
    const ports = this.servers.map(({ clientPort }) => clientPort);
    const count = await assertSameContents(ports);
    assert.ok(count > CHILDREN, `${count} znodes`);
    const ours = this.#ensemble.healthPorts.filter((_, at) => this.servers[at]?.kind === 'zabra');
    await waitFor('equal digests', DEADLINE_MS, async () => {
      const views = await Promise.all(ours.map(readQuorum));
      return views.every(({ zxid, digest }) => {
        return zxid === views[0]?.zxid && digest === views[0]?.digest;
      });
    });
  }

  /** Asserts that no member has the uncommitted writes. */
  async assertNoTail(): Promise<void> {
    for (const server of this.servers) {
      await withClient(server, async (zk) => {
        await zk.sync('/');
        const { children } = await zk.getChildren('/');
        assert.deepEqual(
          children.filter((name) => name.startsWith('tail-')),
          [],
        );
      });
    }
  }
}

/** Connects once the server accepts writes, since it may be switching to a new leader. */
async function withClient(
  server: ServerProcess,
  use: (zk: ZooKeeperClient) => Promise<void>,
): Promise<void> {
  await waitFor(`port ${server.clientPort} to take writes`, DEADLINE_MS, async () =>
    TAKES_WRITES.test(String(await server.mode())),
  );
  const zk = await connect(`127.0.0.1:${server.clientPort}`, {
    sessionTimeoutMs: SESSION_TIMEOUT_MS,
  });
  try {
    await use(zk);
  } finally {
    await zk.close();
  }
}

function dataOf({ configFile }: ServerProcess): string {
  return join(dirname(configFile), 'data');
}
