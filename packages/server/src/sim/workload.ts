/**
 * Drives the clients of a simulation run. Each client issues operations at its own pace, with
 * several in flight. Occasionally a client closes its session or crashes, and is replaced by a new
 * process with a new session. Everything that clients observe is reported to the checkers.
 */

import { isConnected, isOver } from '@zabra/client/session';
import type { Changes } from './changes.ts';
import type { Sessions } from './checkers/sessions.ts';
import { sessionKey } from './checkers/txn.ts';
import { Operations } from './operations.ts';
import type { Trace } from './trace.ts';
import { type ClientAge, YOUNG_CLIENT } from './world/age.ts';
import type { WorkloadOptions } from './world/plan.ts';
import { type ClientObserver, SimClient } from './world/sim-client.ts';
import type { SimWorld } from './world/sim-net.ts';

export interface ServerAddress {
  readonly host: string;
  readonly port: number;
}

interface ClientSlot {
  readonly host: string;
  client: SimClient | null;
  operations: Operations;
  inFlightCount: number;
  /** The client is closing its session and issues no more requests. */
  isLeaving: boolean;
}

const REQUEST_BYTES_MAX = 1_048_575;
/** The longest delay before a client process restarts. */
const RESTART_US_MAX = 400_000;
/** The limit on requests waiting for a session. Any more would just fail with them. */
const QUEUED_MAX = 2;

export class Workload {
  readonly counts = { eventCount: 0, sessionCount: 0, expiredCount: 0 };
  /** Generates the reconfigurations that clients mix into their requests; null for none. */
  changes: Changes | null = null;
  /** Where the clock and the xids of each new client start. */
  age: ClientAge = YOUNG_CLIENT;
  readonly #world: SimWorld;
  readonly #options: WorkloadOptions;
  readonly #servers: readonly ServerAddress[];
  readonly #sessions: Sessions;
  readonly #trace: Trace;
  readonly #slots: ClientSlot[];
  #isAsking = true;
  #operationsPerSecond: number;

  constructor(
    world: SimWorld,
    options: WorkloadOptions,
    servers: readonly ServerAddress[],
    sessions: Sessions,
    trace: Trace,
  ) {
    this.#world = world;
    this.#options = options;
    this.#servers = servers;
    this.#sessions = sessions;
    this.#trace = trace;
    this.#operationsPerSecond = options.operationsPerSecond;
    this.#slots = Array.from({ length: options.clientCount }, (_, index) => ({
      host: `10.0.1.${index + 1}`,
      client: null,
      operations: new Operations(world.prng.fork(), options),
      inFlightCount: 0,
      isLeaving: false,
    }));
  }

  /** Clients that have a process, with or without a session. */
  get clients(): SimClient[] {
    return this.#slots.flatMap(({ client }) => (client === null ? [] : [client]));
  }

  /** The clients' sessions, in the key format of the checkers. */
  sessionKeys(): string[] {
    return this.clients.map(({ machine }) => sessionKey(machine.session.hi, machine.session.lo));
  }

  /** No request is in flight, and every client has a session and a connection. */
  get isAnswered(): boolean {
    const { clients } = this;
    const isComplete = clients.length === this.#slots.length;
    return (
      isComplete &&
      this.inFlightCount === 0 &&
      clients.every(({ machine }) => machine.isEstablished)
    );
  }

  /** The number of requests that are neither answered nor abandoned. */
  get inFlightCount(): number {
    return this.#slots.reduce((sum, slot) => sum + slot.inFlightCount, 0);
  }

  start(): void {
    for (const slot of this.#slots) {
      this.#enterLater(slot);
      this.#askLater(slot);
    }
  }

  /** Stops issuing requests and ending sessions. */
  stopAsking(): void {
    this.#isAsking = false;
  }

  #enterLater(slot: ClientSlot): void {
    this.#world.clock.after(this.#world.prng.below(RESTART_US_MAX), () => this.#enter(slot));
  }

  #enter(slot: ClientSlot): void {
    const id = ++this.counts.sessionCount;
    const { readOnlyOneIn } = this.#options;
    const options = {
      servers: this.#servers,
      chroot: '',
      sessionTimeoutMs: this.#options.sessionTimeoutMs,
      readOnly: readOnlyOneIn > 0 && this.#world.prng.chance(1, readOnlyOneIn),
      credentials: null,
      sasl: null,
      requestBytesMax: REQUEST_BYTES_MAX,
      replyBytesMax: REQUEST_BYTES_MAX,
    };
    const client = new SimClient(
      id,
      slot.host,
      this.#world,
      options,
      this.#observer(slot),
      this.age,
    );
    slot.client = client;
    slot.isLeaving = false;
    slot.inFlightCount = 0;
    this.#sessions.add(client);
    client.start();
  }

  /** Caps the rate of operations. */
  slowTo(operationsPerSecond: number): void {
    this.#operationsPerSecond = Math.min(this.#operationsPerSecond, operationsPerSecond);
  }

  #askLater(slot: ClientSlot): void {
    const { clientCount } = this.#options;
    const meanUs = Math.floor((1_000_000 * clientCount) / this.#operationsPerSecond);
    const gapUs = this.#world.prng.below(2 * meanUs) + 1;
    this.#world.clock.after(gapUs, () => {
      if (!this.#isAsking) return;
      this.#ask(slot);
      this.#askLater(slot);
    });
  }

  #ask(slot: ClientSlot): void {
    const { client } = slot;
    if (client === null || slot.isLeaving) return;
    const { outstandingMax, sessionEndOneIn } = this.#options;
    const most = client.machine.isEstablished ? outstandingMax : QUEUED_MAX;
    if (slot.inFlightCount >= most) return;
    if (sessionEndOneIn > 0 && this.#world.prng.chance(1, sessionEndOneIn)) {
      this.#leave(slot, client);
      return;
    }
    slot.inFlightCount++;
    const change = this.changes?.takeDue(this.#world.clock.nowUs) ?? null;
    client.submit(change ?? slot.operations.next());
  }

  #leave(slot: ClientSlot, client: SimClient): void {
    if (this.#world.prng.chance(1, 2)) {
      slot.isLeaving = true;
      client.close();
      return;
    }
    this.#trace.note(`client ${client.id}`, 'crash');
    client.crash(this.#world.prng.chance(1, 2));
    this.#sessions.onOver(client);
    slot.client = null;
    this.#enterLater(slot);
  }

  #observer(slot: ClientSlot): ClientObserver {
    const sessions = this.#sessions;
    return {
      onSubmitted: (client, request) => sessions.onSubmitted(client, request),
      onReply: (client, request) => {
        slot.inFlightCount--;
        this.#trace.note(`client ${client.id}`, 'reply', request.xid, request.code, request.zxid);
        sessions.onReply(client, request);
        slot.operations.onReply(request);
      },
      onEvent: (client, event, watchers) => {
        this.counts.eventCount++;
        this.#trace.note(`client ${client.id}`, 'event', event.type, event.zxid);
        sessions.onEvent(client, event, watchers);
      },
      onState: (client, state, reason) => {
        this.#trace.line(`client ${client.id}`, `${state} ${reason}`);
        if (isConnected(state)) sessions.onConnected(client, state === 'CONNECTEDREADONLY');
        else sessions.onDisconnected(client, reason);
        if (!isOver(state)) return;
        if (state === 'EXPIRED') this.counts.expiredCount++;
        sessions.onOver(client);
        slot.client = null;
        this.#enterLater(slot);
      },
    };
  }
}
