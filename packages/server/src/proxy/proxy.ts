/**
 * Implements `zabra proxy` as a state machine without I/O (ADR 58). It has the same interface as a
 * server, so the event loop and the simulator drive it in the same way. Its connections to members
 * are the interface's links.
 */

import { formatHostPort, type HostPort, Prng } from '@zabra/protocol';
import type { Machine } from '../peer/api/machine.ts';
import type { ListenKind, Output, Ready } from '../peer/api/ready.ts';
import { Outage } from './outage.ts';
import { ProxiedClient } from './proxied-client.ts';
import { ProxyContext, type ProxyCounts } from './proxy-context.ts';

/** Timers that are not urgent are checked this often. */
const SWEEP_MS = 250;
/** No session timeout is so short that a shorter stall matters. */
const STALL_MS_MIN = 40;
/** How long a stopping proxy goes on serving the clients that it has. */
const STOP_MS_MAX = 5000;
const EXIT_LISTEN = 1;

export interface ProxyConfig {
  readonly listen: HostPort;
  readonly members: readonly HostPort[];
}

export interface ProxyStatus {
  /** Stays true during an outage, which a restart of the proxy would not end. */
  readonly isListening: boolean;
  readonly counts: Readonly<ProxyCounts>;
  /** The open connections to each member, and how many of all could move. */
  readonly connectionCounts: readonly number[];
  readonly movableCount: number;
}

export class ZooKeeperProxy implements Machine {
  readonly ready: Ready;
  readonly #config: ProxyConfig;
  readonly #context: ProxyContext;
  readonly #clients = new Map<number, ProxiedClient>();
  /** The clients to visit at the end of this turn. */
  readonly #busy = new Set<ProxiedClient>();
  /** The client that each link serves. */
  readonly #owners = new Map<number, ProxiedClient>();
  /** The port of the last request to listen, and the real one. They differ if the first is 0. */
  #requestedPort = 0;
  #port: number;
  #outage: Outage | null = null;
  #nextHome: number;
  #wallMs: number | null = null;
  #sweepAtMs = 0;
  #stopAtMs: number = Number.POSITIVE_INFINITY;
  #isListening = false;

  constructor(config: ProxyConfig, seed: number) {
    this.#config = config;
    this.#port = config.listen.port;
    this.#context = new ProxyContext(config.members, new Prng(seed));
    this.ready = this.#context.ready;
    this.#nextHome = this.#context.prng.below(config.members.length);
  }

  start(): void {
    this.#listen(true);
  }

  #listen(open: boolean): void {
    if (open) this.#requestedPort = this.#port;
    const { host } = this.#config.listen;
    this.ready.listens.push({ kind: 'client', host, port: this.#requestedPort, open });
  }

  /** The monotonic clock stands still while the host is suspended, but the wall clock does not. */
  onClock(nowMs: number, wallMs: number): void {
    const sinceMs = Math.max(nowMs - this.#context.nowMs, wallMs - (this.#wallMs ?? wallMs));
    this.#context.nowMs = nowMs;
    this.#wallMs = wallMs;
    this.#onStalled(sinceMs);
  }

  #onStalled(ms: number): void {
    if (ms < STALL_MS_MIN) return;
    for (const client of this.#clients.values()) {
      if (client.tunnel?.onStalled(ms) === true) this.#busy.add(client);
    }
  }

  onListening(_kind: ListenKind, host: string, port: number): void {
    this.#isListening = true;
    this.#port = port;
    const members = this.#config.members.map((member) => formatHostPort(member)).join(',');
    this.#context.log('info', `Listening on ${formatHostPort({ host, port })} for ${members}`);
  }

  onListenFailed(_kind: ListenKind, host: string, port: number, reason: string): void {
    const what = `Cannot listen on ${formatHostPort({ host, port })}: ${reason}`;
    this.ready.exit = {
      code: EXIT_LISTEN,
      reason: `${what}. Choose another address with --listen`,
    };
  }

  onClientOpen(): Output {
    const client = new ProxiedClient(this.#context, this.#nextHome);
    this.#nextHome = (this.#nextHome + 1) % this.#config.members.length;
    this.#context.counts.connections++;
    this.#clients.set(client.socket.id, client);
    this.#busy.add(client);
    return client.socket;
  }

  onClientBytes(id: number, buffer: Uint8Array, start: number, end: number): void {
    const client = this.#clients.get(id);
    this.#run(client, () => client?.socket.owner.onBytes(buffer, start, end));
  }

  onClientClosed(id: number, reason: string): void {
    this.#clients.get(id)?.socket.owner.onClosed(reason);
    this.#clients.delete(id);
  }

  onDialed(id: number): void {
    const link = this.#context.links.get(id);
    if (link !== undefined) link.isDialed = true;
    this.#context.isCutOff = false;
  }

  onLinkBytes(id: number, buffer: Uint8Array, start: number, end: number): void {
    const link = this.#context.links.get(id);
    this.#run(this.#owners.get(id), () => link?.owner.onBytes(buffer, start, end));
  }

  onLinkClosed(id: number, reason: string): void {
    const { links } = this.#context;
    this.#run(this.#owners.get(id), () => links.get(id)?.owner.onClosed(reason));
    links.delete(id);
    this.#owners.delete(id);
  }

  /** Runs a step for a client, which owns the links that the step dials. */
  #run(client: ProxiedClient | undefined, step: () => void): void {
    if (client === undefined) return;
    const { dials } = this.ready;
    let index = dials.length;
    this.#busy.add(client);
    step();
    for (; index < dials.length; index++) this.#owners.set(dials[index]?.output.id ?? 0, client);
  }

  endTurn(): void {
    const { nowMs } = this.#context;
    // The process may have been paused since the turn began.
    this.#onStalled(this.ready.turnMs());
    if (nowMs >= this.#sweepAtMs) {
      this.#outage?.tick();
      this.#sweepAtMs = nowMs + SWEEP_MS;
      for (const client of this.#clients.values()) this.#busy.add(client);
    }
    for (const client of this.#busy) {
      this.#run(client, () => {
        if (!client.tick()) this.#busy.delete(client);
      });
    }
    const isStopping = this.#stopAtMs < Number.POSITIVE_INFINITY;
    if (!isStopping) this.#followOutage();
    if (isStopping && (this.#clients.size === 0 || nowMs >= this.#stopAtMs)) {
      this.ready.exit = { code: 0, reason: 'stopped' };
    }
  }

  #followOutage(): void {
    const { isCutOff } = this.#context;
    if (isCutOff === (this.#outage !== null)) return;
    if (isCutOff) this.#context.log('warn', 'Refusing connections until a member can be reached');
    this.#outage?.end();
    this.#outage = isCutOff ? new Outage(this.#context) : null;
    this.#listen(!isCutOff);
  }

  /** An application that stops at the same time gets a moment to close its session. */
  stop(): void {
    if (this.#stopAtMs < Number.POSITIVE_INFINITY) return;
    this.#context.log('info', 'Stopping');
    this.#stopAtMs = this.#context.nowMs + STOP_MS_MAX;
    this.#isListening = false;
    this.#listen(false);
  }

  status(): ProxyStatus {
    const connectionCounts = this.#config.members.map(() => 0);
    let movableCount = 0;
    for (const { tunnel } of this.#clients.values()) {
      if (tunnel === null || tunnel.isClosed) continue;
      const { member } = tunnel.link;
      connectionCounts[member] = (connectionCounts[member] ?? 0) + 1;
      if (tunnel.timeoutMs > 0) movableCount++;
    }
    const { counts } = this.#context;
    return { isListening: this.#isListening, counts, connectionCounts, movableCount };
  }

  onLinkOpen(): Output {
    throw new Error('A proxy accepts no peer connections');
  }

  // A proxy has no disk, and makes no SASL exchange.
  readonly flushLog = nothing;
  readonly onDisk = nothing;
  readonly onConfigStored = nothing;
  readonly onSaslAnswer = nothing;
}

function nothing(): void {
  // There is nothing to do.
}
