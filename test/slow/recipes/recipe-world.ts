/**
 * RecipeWorld: runs the real client, including its promises, in simulated time against simulated
 * servers. The simulation supplies the recipes' timers and clocks, and all runnable promise
 * callbacks run between two steps.
 */

import crypto, { type UUID } from 'node:crypto';
import { syncBuiltinESMExports } from 'node:module';
import { ZooKeeperClient } from '@zabra/client';
import type { SessionOptions } from '@zabra/client/session';
import { OPEN_ACL_UNSAFE, Prng } from '@zabra/protocol';
import { Drill } from '#server/sim/drill.test-kit.js';
import { CLIENT_PORT } from '#server/sim/world/member-config.js';
import { SimClient } from '#server/sim/world/sim-client.js';
import type { Planned } from '#server/sim/world/sim-clock.js';
import { TappedSession } from './tapped-session.ts';

/** The start of the monotonic clock, the same as for simulated clients. */
const MONOTONIC_START_MS = 5_000_000;
const FRAME_BYTES_MAX = 1_048_575;
export const SESSION_MS = 1000;

const realImmediate = globalThis.setImmediate;

/** The maximum duration of a fault, ms. */
const BROKEN_MS_MAX = 2 * SESSION_MS;

export interface User {
  readonly name: string;
  readonly zk: ZooKeeperClient;
  readonly host: string;
  readonly session: TappedSession;
}

export class RecipeWorld {
  readonly drill = new Drill({ voterCount: 3 });
  readonly prng: Prng;
  readonly users: User[] = [];
  /** The `setTimeout` timers that have neither fired nor been cleared. */
  readonly timers = new Set<Planned>();
  /** Whether promise callbacks may be waiting to run. */
  #isStirred = true;

  constructor(seed: number) {
    this.prng = new Prng(seed);
    this.drill.dismissCheckers();
  }

  get nowMs(): number {
    return this.drill.clock.nowUs / 1000;
  }

  user({ renews = true, chroot = '', defaultAcl = OPEN_ACL_UNSAFE } = {}): User {
    const { clock, net } = this.drill;
    const id = 100 + this.users.length;
    const host = `10.0.${2 + (id >> 8)}.${id & 255}`;
    const options: SessionOptions = {
      servers: [1, 2, 3].map((sid) => ({ host: this.drill.server(sid).host, port: CLIENT_PORT })),
      chroot,
      sessionTimeoutMs: SESSION_MS,
      readOnly: false,
      renews,
      credentials: null,
      sasl: null,
      requestBytesMax: FRAME_BYTES_MAX,
      replyBytesMax: FRAME_BYTES_MAX,
    };
    const drive: ConstructorParameters<typeof TappedSession>[0] = (onHappening) => {
      const stir = (happening: Parameters<typeof onHappening>[0]): void => {
        this.#isStirred = true;
        onHappening(happening);
      };
      const world = { clock, net, prng: this.prng.fork() };
      const client = new SimClient(id, host, world, options, {
        onSubmitted: () => undefined,
        onReply: (_, request) => stir({ kind: 'reply', request }),
        onEvent: (_, event, watchers) => stir({ kind: 'event', event, watchers }),
        onState: (_, state, reason) => stir({ kind: 'state', state, reason }),
      });
      client.start();
      return client;
    };
    const session = new TappedSession(drive, { renews, defaultAcl });
    const user = { name: `user ${id}`, zk: new ZooKeeperClient(session), host, session };
    this.users.push(user);
    return user;
  }

  /** Lets time go by until `work` is done. @throws if that takes longer than `ms` */
  async finish<T>(what: string, ms: number, work: Promise<T>): Promise<T> {
    let isDone = false;
    const end = (): boolean => (isDone = true);
    void work.then(end, end);
    await this.run(ms, () => isDone);
    if (!isDone) throw new Error(`${what} is not done after ${ms} ms`);
    return await work;
  }

  /** Advances simulated time by `ms`, or until `isDone`. */
  async run(ms: number, isDone = (): boolean => false): Promise<void> {
    this.#isStirred = true;
    const { clock } = this.drill;
    const untilUs = clock.nowUs + Math.round(ms * 1000);
    do {
      if (!this.#isStirred) continue;
      this.#isStirred = false;
      await new Promise((resolve) => void realImmediate(resolve));
      if (isDone()) return;
    } while (clock.step(untilUs));
    clock.nowUs = untilUs;
  }

  /** Injects a fault: kills a server, partitions a server or a client, or breaks connections. */
  async trouble(): Promise<void> {
    const { drill, prng } = this;
    const sid = 1 + prng.below(3);
    const { host } = this.users[prng.below(this.users.length)] as User;
    const ms = 1 + prng.below(BROKEN_MS_MAX);
    const kind = prng.below(4);
    if (kind === 0) {
      drill.server(sid).kill();
      await this.run(ms);
      drill.start();
    } else if (kind === 1) drill.cut(sid);
    else if (kind === 2) {
      for (const server of drill.ensemble.servers) {
        drill.net.block(host, server.host);
        drill.net.block(server.host, host);
      }
      await this.run(ms);
      drill.heal();
    } else {
      for (const connection of drill.net.connections) {
        if (connection.dialler.host === host) connection.cut(0, prng.below(2) * ms * 1000);
      }
    }
  }

  /** Runs `use` with the simulation's timers, clock and ids in place of the machine's. */
  async within(use: () => Promise<void>): Promise<void> {
    const { clock } = this.drill;
    const real = { setTimeout: globalThis.setTimeout, clearTimeout: globalThis.clearTimeout };
    const now = Object.getOwnPropertyDescriptor(performance, 'now');
    const { randomUUID } = crypto;
    const { random } = Math;
    const after = (action: () => void, ms = 0): Planned => {
      const planned = clock.after(Math.max(1, Math.round(ms * 1000)), () => {
        this.#isStirred = true;
        this.timers.delete(planned);
        action();
      });
      this.timers.add(planned);
      return planned;
    };
    Object.assign(globalThis, {
      setTimeout: after,
      clearTimeout: (planned: Planned | undefined) => {
        if (planned !== undefined) this.timers.delete(planned);
        clock.cancel(planned ?? null);
      },
    });
    Object.defineProperty(performance, 'now', {
      configurable: true,
      value: () => MONOTONIC_START_MS + this.nowMs,
    });
    crypto.randomUUID = () => this.#id();
    Math.random = () => this.prng.below(2 ** 30) / 2 ** 30;
    syncBuiltinESMExports();
    try {
      await use();
    } finally {
      crypto.randomUUID = randomUUID;
      Math.random = random;
      syncBuiltinESMExports();
      Object.assign(globalThis, real);
      if (now === undefined) Reflect.deleteProperty(performance, 'now');
      else Object.defineProperty(performance, 'now', now);
    }
  }
  #id(): UUID {
    const digits = Array.from({ length: 32 }, () => this.prng.below(16).toString(16)).join('');
    const parts = [
      [0, 8],
      [8, 12],
      [12, 16],
      [16, 20],
      [20, 32],
    ] as const;
    return parts.map(([from, to]) => digits.slice(from, to)).join('-') as UUID;
  }
}
