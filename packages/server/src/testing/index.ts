/**
 * Runs a complete server or ensemble inside a test process. The servers use free local ports and
 * temporary files, which are removed when they stop.
 */

import fs from 'node:fs';
import os from 'node:os';
import path from 'node:path';
import { setImmediate as nextTurn, setTimeout as pause } from 'node:timers/promises';
import { connect, type ZooKeeperClient } from '@zabra/client';
import { propertyLine } from '../config/properties-file.ts';
import { systemClock } from '../io/clock.ts';
import type { LogSink } from '../io/logging/log-lines.ts';
import { type Reservation, reservePorts } from './reserved-ports.ts';
import { TestMember } from './test-member.ts';

export interface TestServerOptions {
  /** Number of ensemble members. Default 1, a standalone server. */
  readonly count?: number | undefined;
  /** Lines to add to each member's zoo.cfg. */
  readonly config?: readonly string[] | undefined;
  /** A `snapshot.‹zxid›` file that the servers start from. */
  readonly snapshot?: string | undefined;
  /** Receives each log line of the servers. By default, the lines are discarded. */
  readonly log?: ((line: string) => void) | undefined;
}

export interface TestServers extends AsyncDisposable {
  /** Connect string for `connect` or any other ZooKeeper client. */
  readonly connectString: string;
  /** The member that is the leader, or -1 if there is none. */
  readonly leader: number;
  /** Resolves when all running members are serving. */
  ready(): Promise<void>;
  /** Stops a member as if its process had been killed. */
  kill(member: number): Promise<void>;
  /**
   * Restarts a member with its existing files. Resolves when all running members that are not
   * partitioned are serving. If they do not form a quorum, or this member is partitioned, resolves
   * when it accepts connections.
   */
  start(member: number): Promise<void>;
  /** Partitions a member from the others in both directions. Clients can still reach it. */
  cut(member: number): void;
  mend(member: number): void;
  /** Advances the servers' clocks by `ms`. Other clocks are not affected. */
  advance(ms: number): Promise<void>;
  /** Expires the client's session, as if it had timed out. */
  expire(client: Pick<ZooKeeperClient, 'sessionId' | 'sessionPassword'>): Promise<void>;
  /** Stops all members and deletes their files. */
  stop(): Promise<void>;
}

const TICK_MS = 500;
/** Time advances in steps, so that members can exchange messages in between. */
const STEP_MS = 100;
const TURNS_A_STEP = 4;
const READY_MS_MAX = 30_000;
const PORTS_EACH = 3;

/**
 * Starts the servers, and resolves when they are serving.
 * @example await using servers = await startServers({ count: 3 }); const zk = await
 * connect(servers.connectString); await servers.kill(servers.leader);
 */
export async function startServers(options: TestServerOptions = {}): Promise<TestServers> {
  const { count = 1, log } = options;
  const servers = new Servers(count, await reservePorts(count * PORTS_EACH), log);
  try {
    servers.create(options);
    await servers.ready();
    return servers;
  } catch (error) {
    await servers.stop();
    throw error;
  }
}

/** Writes each member's files, and returns the paths of their zoo.cfg. */
function writeMembers(
  directory: string,
  reservation: Reservation,
  { count = 1, config = [], snapshot }: TestServerOptions,
): string[] {
  const port = (member: number, which: number): number => portOf(reservation, member, which);
  const lines = Array.from({ length: count }, (_, member) => {
    const place = `127.0.0.1:${port(member, 1)}:${port(member, 2)}`;
    return `server.${member + 1}=${place};127.0.0.1:${port(member, 0)}`;
  });
  return lines.map((_, member) => {
    const home = path.join(directory, String(member + 1));
    fs.mkdirSync(path.join(home, 'version-2'), { recursive: true });
    fs.writeFileSync(path.join(home, 'myid'), `${member + 1}\n`);
    if (snapshot !== undefined) {
      fs.copyFileSync(snapshot, path.join(home, 'version-2', path.basename(snapshot)));
    }
    const own = [`clientPort=${port(member, 0)}`, 'clientPortAddress=127.0.0.1'];
    const text = [
      propertyLine('dataDir', home),
      `tickTime=${TICK_MS}`,
      'initLimit=20',
      'syncLimit=10',
      'maxClientCnxns=0',
      '4lw.commands.whitelist=*',
      ...(count === 1 ? own : lines),
      ...config,
    ];
    const file = path.join(home, 'zoo.cfg');
    fs.writeFileSync(file, `${text.join('\n')}\n`);
    return file;
  });
}

class Servers implements TestServers {
  readonly connectString: string;
  readonly #reservation: Reservation;
  readonly #log: LogSink;
  readonly #members = new Map<number, TestMember>();
  #directory: string | null = null;
  #files: readonly string[] = [];
  #movedMs = 0;

  constructor(count: number, reservation: Reservation, log: TestServerOptions['log']) {
    this.#reservation = reservation;
    const ports = Array.from({ length: count }, (_, member) => portOf(reservation, member, 0));
    this.connectString = ports.map((port) => `127.0.0.1:${port}`).join(',');
    this.#log = (events) => {
      for (const { level, source, message } of events) log?.(`${level} ${source} ${message}`);
    };
  }

  /** Creates and starts the members. If this throws, `stop` releases what was created. */
  create(options: TestServerOptions): void {
    this.#directory = fs.mkdtempSync(path.join(os.tmpdir(), 'zabra-testing-'));
    this.#files = writeMembers(this.#directory, this.#reservation, options);
    for (const member of this.#files.keys()) this.#begin(member);
  }

  get leader(): number {
    return [...this.#members].find(([, member]) => member.isLeading)?.[0] ?? -1;
  }

  async ready(): Promise<void> {
    await until(() => areServing([...this.#members.values()]));
  }

  async kill(member: number): Promise<void> {
    const killed = this.#members.get(member);
    this.#members.delete(member);
    await killed?.kill();
  }

  async start(member: number): Promise<void> {
    if (!this.#members.has(member)) this.#begin(member);
    await until(() => this.#hasStarted(member));
  }

  cut(member: number): void {
    this.#members.get(member)?.cut(true);
  }

  mend(member: number): void {
    this.#members.get(member)?.cut(false);
  }

  async advance(ms: number): Promise<void> {
    for (let left = ms; left > 0; left -= STEP_MS) {
      this.#movedMs += Math.min(left, STEP_MS);
      for (let turn = 0; turn < TURNS_A_STEP; turn++) {
        for (const member of this.#members.values()) member.wake();
        await nextTurn();
      }
    }
  }

  async expire({
    sessionId: id,
    sessionPassword: password,
  }: Parameters<TestServers['expire']>[0]): Promise<void> {
    const heir = await connect(this.connectString, { session: { id, password } });
    await heir.close();
  }

  async stop(): Promise<void> {
    const members = [...this.#members.values()];
    this.#members.clear();
    await Promise.all(members.map((member) => member.kill()));
    this.#reservation.release();
    if (this.#directory !== null) fs.rmSync(this.#directory, { recursive: true, force: true });
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.stop();
  }

  /** Evaluated at each poll, because a test may kill or cut members while it waits. */
  #hasStarted(member: number): boolean {
    const started = this.#members.get(member);
    if (started === undefined) return true;
    const linked = [...this.#members.values()].filter(({ isCut }) => !isCut);
    const canServe = !started.isCut && linked.length > this.#files.length / 2;
    if (canServe) return areServing(linked);
    started.throwIfExited();
    return started.isListening;
  }

  #begin(member: number): void {
    const clock = {
      nowMs: () => systemClock.nowMs() + this.#movedMs,
      wallMs: () => systemClock.wallMs() + this.#movedMs,
    };
    const file = this.#files[member];
    if (file === undefined) throw new Error(`Cannot start member ${member}: no such member`);
    this.#members.set(member, new TestMember(file, { clock, log: this.#log }));
  }
}

/** `which` is 0 for the client port, 1 for the quorum port and 2 for the election port. */
function portOf({ first }: Reservation, member: number, which: number): number {
  return first + member * PORTS_EACH + which;
}

function areServing(members: readonly TestMember[]): boolean {
  for (const member of members) member.throwIfExited();
  return members.every(({ isServing }) => isServing);
}

async function until(isMet: () => boolean): Promise<void> {
  const endMs = performance.now() + READY_MS_MAX;
  while (!isMet()) {
    if (performance.now() > endMs) {
      throw new Error(`The servers were not ready within ${READY_MS_MAX} ms`);
    }
    await pause(1);
  }
}
