/**
 * Plays a workload against local servers. Requests are sent when they are due, whether or not the
 * earlier ones were answered, so that a slow server cannot hide its delay by slowing the load.
 */

import { createHistogram } from 'node:perf_hooks';
import { setImmediate as nextTurn, setTimeout as sleep } from 'node:timers/promises';
import {
  type DigestLogin,
  EMPTY_BYTES,
  JuteWriter,
  OPEN_ACL_UNSAFE,
  OpCode,
} from '@zabra/protocol';
import { RecordingReader } from '../recording/recording-reader.ts';
import { type TxnContent, writeRequestFor } from '../replay/txn-content.ts';
import { LoadConnection } from './load-connection.ts';
import type { Workload } from './workload.ts';

export interface Played {
  readonly requestCount: number;
  /** The time over which the requests were due, and the time until the last reply. */
  readonly dueMs: number;
  readonly elapsedMs: number;
  /** NaN without a reply. */
  readonly medianMs: number;
  readonly p99Ms: number;
  /** Requests that failed although they had succeeded on Apache, or the reverse. */
  readonly unexpectedCount: number;
  /** Whether all requests were sent and answered. */
  readonly isComplete: boolean;
}

/** Timers fire this late without any overload, which does not count as latency. */
const TIMER_MS = 2;
const BATCH_MAX = 256;
/** With this much waiting on a connection, the servers have fallen behind for good. */
const WAITING_MAX = 50_000;
const UNSENT_BYTES_MAX = 32 << 20;
const DRAIN_MS_MAX = 30_000;
const CONNECT_TRIES = 100;
const RETRY_MS = 100;
const WARM_UP_ROUNDS = 50;
const WARM_UP_BATCH = 50;

export class Player implements Disposable {
  readonly #workload: Workload;
  readonly #connections: LoadConnection[] = [];

  constructor(workload: Workload) {
    this.#workload = workload;
  }

  /** Spreads the connections over the servers, and lets their compilers see reads and writes. */
  async prepare(ports: readonly number[], login: DigestLogin): Promise<void> {
    const count = Math.max(this.#workload.connectionCount, ports.length);
    for (let index = 0; index < count; index++) {
      this.#connections.push(await connectTo(ports[index % ports.length] as number, login));
    }
    const [create, ...steady] = warmUpRequests() as [Uint8Array, ...Uint8Array[]];
    this.#connections[0]?.add(create, 0);
    for (let round = 0; round <= WARM_UP_ROUNDS && (await this.#drain()); round++) {
      for (const connection of this.#connections.slice(0, ports.length)) {
        for (let index = 0; index < WARM_UP_BATCH; index++) {
          connection.add(steady[index % steady.length] as Uint8Array, 0);
        }
      }
    }
    await this.#drain();
  }

  /** Plays the start of the workload `speed` times as fast as recorded, for at most `stepMs`. */
  async play(speed: number, stepMs: number): Promise<Played> {
    const latencyUs = createHistogram();
    let [requestCount, unexpectedCount, isBehind] = [0, 0, false];
    for (const connection of this.#connections) {
      connection.onReply = (ms, isExpected) => {
        latencyUs.record(Math.max(1, Math.round(ms * 1000)));
        if (!isExpected) unexpectedCount++;
      };
    }
    const dueMs = Math.min(stepMs, this.#workload.durationMs / speed);
    const startMs = performance.now();
    for (const record of new RecordingReader(this.#workload.requestFile).records()) {
      if (record.timeMs / speed > dueMs) break;
      const atMs = startMs + record.timeMs / speed;
      if (requestCount % BATCH_MAX === 0 || performance.now() < atMs) await this.#waitUntil(atMs);
      const connection = this.#connections[record.connection] as LoadConnection;
      const { isClosed, waitingCount, unsentBytes } = connection;
      isBehind = isClosed || waitingCount > WAITING_MAX || unsentBytes > UNSENT_BYTES_MAX;
      requestCount++;
      if (isBehind) break;
      connection.add(record.payload, Math.min(performance.now(), atMs + TIMER_MS));
    }
    const sentMs = isBehind ? performance.now() - startMs : dueMs;
    const isComplete = (await this.#drain()) && !isBehind;
    await this.#waitUntil(startMs + sentMs);
    const at = (percent: number): number =>
      latencyUs.count === 0 ? Number.NaN : latencyUs.percentile(percent) / 1000;
    const times = { dueMs: sentMs, elapsedMs: performance.now() - startMs };
    return { requestCount, ...times, medianMs: at(50), p99Ms: at(99), unexpectedCount, isComplete };
  }

  [Symbol.dispose](): void {
    for (const connection of this.#connections) connection.close();
  }

  async #waitUntil(atMs: number): Promise<void> {
    for (const connection of this.#connections) connection.flush();
    if (performance.now() >= atMs) await nextTurn();
    while (performance.now() < atMs) await sleep(Math.max(1, atMs - performance.now()));
  }

  /** Returns whether all replies have arrived. */
  async #drain(): Promise<boolean> {
    const deadlineMs = performance.now() + DRAIN_MS_MAX;
    while (this.#connections.some(({ waitingCount }) => waitingCount > 0)) {
      const isLost = this.#connections.some(({ isClosed }) => isClosed);
      if (isLost || performance.now() > deadlineMs) return false;
      await this.#waitUntil(performance.now() + 1);
    }
    return true;
  }
}

/** A member that has just started to serve may still close a connection. */
async function connectTo(port: number, login: DigestLogin): Promise<LoadConnection> {
  for (let attempt = 0; attempt < CONNECT_TRIES; attempt++) {
    const connection = new LoadConnection(port, login);
    if (await connection.opened) return connection;
    await sleep(RETRY_MS);
  }
  throw new Error(`Cannot open a session with the local server on port ${port}`);
}

/** A create, a setData and a getData of one znode, in the form of the workload's records. */
function warmUpRequests(): Uint8Array[] {
  const znode = { path: '/zabra-trial-warm-up', data: EMPTY_BYTES };
  const contents: TxnContent[] = [
    { type: 'create', ...znode, acl: OPEN_ACL_UNSAFE, flags: 0, ttlMs: -1, parentCversion: 0 },
    { type: 'setData', ...znode, version: 0 },
  ];
  const encode = (writeBody: (w: JuteWriter) => number | null): Uint8Array => {
    const w = new JuteWriter();
    w.long(0, 0);
    w.patchInt(4, writeBody(w) ?? OpCode.error);
    return w.toBytes();
  };
  const read = encode((w) => {
    w.string(znode.path);
    w.bool(false);
    return OpCode.getData;
  });
  return [...contents.map((content) => encode((w) => writeRequestFor(w, content, false))), read];
}
