/**
 * Counts in the simulator what observers and sessions cost the leader of three voters: its writes
 * to sockets, the bytes that it sends and receives, and the time in its own code. The time excludes
 * system calls, which the simulator does not make.
 *
 *   npm run bench -- scale [observers | sessions]
 */

import { OpCode, Prng } from '@zabra/protocol';
import { Drill } from '#server/sim/drill.test-kit.js';
import { RawClient } from '#server/sim/scarcity/raw-client.js';
import type { Plan } from '#server/sim/world/plan.js';
import { createKey, ROOT } from './shapes.ts';

const DATA = new Uint8Array(100);
const WRITE_COUNT = 1000;
const IDLE_SECONDS = 2;
/** The entry points of the state machine that do its work. */
const ENTRIES = [
  'onClock',
  'onDisk',
  'onLinkBytes',
  'onClientBytes',
  'flushLog',
  'endTurn',
] as const;

class Scene {
  readonly #drill: Drill;
  readonly #followers: readonly number[];
  readonly #counts = { 'socket writes': 0, 'bytes sent': 0, 'bytes received': 0, 'CPU µs': 0 };
  #clientCount = 0;

  constructor(plan: Partial<Plan>) {
    const settings = { maxClientCnxns: 0 };
    const defaults = { tickTimeMs: 2000, failureDetectionMs: 1500, snapCount: 1e7, settings };
    const drill = new Drill({ ...defaults, preAllocBytes: 1 << 20, ...plan });
    drill.dismissCheckers();
    drill.start();
    drill.settle();
    this.#drill = drill;
    this.#followers = [1, 2, 3].filter((sid) => sid !== drill.leader());
    const { host, machine } = drill.server(drill.leader());
    if (machine === null) throw new Error('The leader is not running');
    const counts = this.#counts;
    drill.net.onSent = (from, { length }) => {
      if (from.other.host === host) counts['bytes received'] += length;
      if (from.host !== host) return;
      counts['socket writes']++;
      counts['bytes sent'] += length;
    };
    for (const name of ENTRIES) {
      const run = (machine[name] as (...values: unknown[]) => void).bind(machine);
      const timed = (...values: unknown[]): void => {
        const startMs = performance.now();
        run(...values);
        counts['CPU µs'] += (performance.now() - startMs) * 1000;
      };
      Object.assign(machine, { [name]: timed });
    }
  }

  /** Opens sessions on the followers, and returns the last one. Each pings once a second. */
  connect(count: number): RawClient {
    const { net, clock } = this.#drill;
    const world = { net, clock, prng: new Prng(1) };
    const clients = Array.from({ length: count }, (_, at) => {
      if (at % 100 === 0) this.#drill.run(1);
      const sid = this.#followers[at % 2] as number;
      return new RawClient(world, `10.0.1.${(this.#clientCount++ % 200) + 1}`, sid);
    });
    this.#drill.waitFor('the sessions', () => clients.every(({ session }) => session !== null));
    return clients.at(-1) as RawClient;
  }

  idleSecond(): Record<string, number> {
    return this.#measure(IDLE_SECONDS, () => this.#drill.run(IDLE_SECONDS * 1000));
  }

  /** One write of 100 B among a thousand a second, which arrive one at a time. */
  write(): Record<string, number> {
    const client = this.connect(1);
    client.ask([OpCode.create, (w) => createKey(w, 0)]);
    return this.#measure(WRITE_COUNT, () => {
      let doneCount = 0;
      for (let sent = 0; sent < WRITE_COUNT; sent++) {
        client.ask([OpCode.setData, (w) => [w.string(ROOT), w.bytes(DATA), w.int(-1)]], (code) => {
          if (code === 0) doneCount++;
        });
        this.#drill.run(1);
      }
      this.#drill.waitFor('the writes', () => doneCount === WRITE_COUNT);
    });
  }

  #measure(units: number, run: () => void): Record<string, number> {
    const before: Record<string, number> = { ...this.#counts };
    run();
    const each = Object.entries(this.#counts).map(([name, total]) => [
      name,
      Number(((total - (before[name] as number)) / units).toPrecision(3)),
    ]);
    return Object.fromEntries(each) as Record<string, number>;
  }
}

const [only] = process.argv.slice(2);
const rows: Record<string, Record<string, number>> = {};
// The compiler warms up.
new Scene({ observerCount: 1 }).write();
for (const observerCount of only === 'sessions' ? [] : [0, 10, 30, 100]) {
  for (const hasObserverMasters of observerCount === 0 ? [false] : [false, true]) {
    const name = `${observerCount} observers${hasObserverMasters ? ' behind followers' : ''}`;
    process.stderr.write(`${name}\n`);
    const scene = new Scene({ observerCount, hasObserverMasters });
    rows[`${name}, an idle second`] = scene.idleSecond();
    rows[`${name}, a write`] = scene.write();
  }
}
for (const count of only === 'observers' ? [] : [1000, 10_000, 100_000]) {
  process.stderr.write(`${count} sessions\n`);
  const scene = new Scene({});
  scene.connect(count);
  rows[`${count} sessions, an idle second`] = scene.idleSecond();
}
console.table(rows);
