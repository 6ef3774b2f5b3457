/**
 * Implements `zabra proxy` as a state machine without I/O (ADR 58). It has the same interface as a
 * server, so the event loop and the simulator drive it in the same way. Its connections to members
 * are the interface's links.
 */

import { formatHostPort, type HostPort, Prng } from '@zabra/protocol';
import type { Machine } from '../peer/api/machine.ts';
import type { ListenKind, Output, Ready } from '../peer/api/ready.ts';
import { Chooser } from './chooser.ts';
import { Directory } from './directory.ts';
import type { Member } from './member.ts';
import { ProxiedClient } from './proxied-client.ts';
import { ProxyContext, type ProxyCounts } from './proxy-context.ts';
import type { ProxyLimits } from './proxy-memory.ts';
import type { ProxyParts } from './proxy-parts.ts';
import type { Route } from './route.ts';

/** Timers that are not urgent are checked this often. */
const SWEEP_MS = 250;
/** No session timeout is so short that a shorter stall matters. */
const STALL_MS_MIN = 40;
/** How long a stopping proxy goes on serving the clients that it has. */
const STOP_MS_MAX = 5000;
const EXIT_LISTEN = 1;

export interface ProxyConfig extends ProxyLimits {
  readonly listen: HostPort;
  readonly seeds: readonly HostPort[];
}

export interface ProxyStatus {
  /** Stays true during an outage, which a restart of the proxy would not end. */
  readonly isListening: boolean;
  readonly counts: Readonly<ProxyCounts>;
  /** The open connections by the address of their member, and how many of all could move. */
  readonly connectionCounts: ReadonlyMap<string, number>;
  readonly movableCount: number;
  readonly connectionCountMax: number;
  /** The members that serve, or that accept connections and do not say. */
  readonly servingCount: number;
  readonly bufferedBytes: number;
}

export class ZooKeeperProxy implements Machine {
  readonly ready: Ready;
  readonly #config: ProxyConfig;
  readonly #context: ProxyContext;
  readonly #parts: ProxyParts;
  readonly #clients = new Map<number, ProxiedClient>();
  /** The clients to visit at the end of this turn. */
  readonly #busy = new Set<ProxiedClient>();
  /** The client that each link serves. */
  readonly #owners = new Map<number, ProxiedClient>();
  /** The port of the last request to listen, and the real one. They differ if the first is 0. */
  #requestedPort = 0;
  #port: number;
  #isRefusing = false;
  #wallMs: number | null = null;
  #sweepAtMs = 0;
  #stopAtMs: number = Number.POSITIVE_INFINITY;
  #isListening = false;

  constructor(config: ProxyConfig, seed: number) {
    this.#config = config;
    this.#port = config.listen.port;
    const context = new ProxyContext(config, new Prng(seed));
    const directory = new Directory(context, config.seeds, (route) => this.#abandon(route));
    this.#context = context;
    this.#parts = { context, directory, chooser: new Chooser(directory) };
    this.ready = context.ready;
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
    const seeds = this.#config.seeds.map((seed) => formatHostPort(seed)).join(',');
    this.#context.log('info', `Listening on ${formatHostPort({ host, port })} for ${seeds}`);
  }

  onListenFailed(_kind: ListenKind, host: string, port: number, reason: string): void {
    const what = `Cannot listen on ${formatHostPort({ host, port })}: ${reason}`;
    this.ready.exit = {
      code: EXIT_LISTEN,
      reason: `${what}. Choose another address with --listen`,
    };
  }

  onClientOpen(): Output {
    const context = this.#context;
    const { connectionCountMax, remedy } = context.memory;
    if (this.#clients.size >= connectionCountMax) {
      const socket = context.newSocket('client');
      socket.abort();
      context.counts.refusals++;
      context.tally(`Refused #: the proxy can move at most ${connectionCountMax}. ${remedy}`);
      return socket;
    }
    const client = new ProxiedClient(this.#parts);
    context.counts.connections++;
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

  onDialed(id: number, address = ''): void {
    const link = this.#context.links.get(id);
    if (link === undefined) return;
    link.isDialed = true;
    link.address = address;
    if (this.#owners.has(id)) this.#context.isCutOff = false;
  }

  onResolved(host: string, addresses: readonly string[]): void {
    this.#parts.directory.onResolved(host, addresses);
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

  /** Runs a step for a client, which owns the links that the step dials, or for a route. */
  #run(client: ProxiedClient | undefined, step: () => void): void {
    if (client === undefined) {
      step();
      return;
    }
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
    if (nowMs >= this.#sweepAtMs) this.#sweep();
    for (const client of this.#busy) {
      this.#run(client, () => {
        if (!client.tick()) this.#busy.delete(client);
      });
    }
    if (this.#context.memory.isExceeded) this.#evict();
    const isStopping = this.#stopAtMs < Number.POSITIVE_INFINITY;
    if (!isStopping) this.#followOutage();
    if (isStopping && (this.#clients.size === 0 || nowMs >= this.#stopAtMs)) {
      this.ready.exit = { code: 0, reason: 'stopped' };
    }
  }

  #sweep(): void {
    const { context, directory, chooser } = this.#parts;
    this.#sweepAtMs = context.nowMs + SWEEP_MS;
    context.logTallies();
    if (!context.isCutOff || this.#isRefusing) directory.tick();
    const stranded = new Map<Member, boolean>();
    for (const client of this.#clients.values()) {
      this.#busy.add(client);
      if (client.tunnel === null) continue;
      const { member } = client.tunnel.link;
      if (!stranded.has(member)) stranded.set(member, !chooser.hasAlternativeTo(member));
      client.tunnel.sweep(stranded.get(member) === true);
    }
  }

  #abandon(route: Route): void {
    for (const { tunnel } of this.#clients.values()) {
      if (tunnel?.link.route === route) tunnel.abandon();
    }
  }

  /** Push-back has not sufficed, so the connections that buffer most must go. */
  #evict(): void {
    const tunnels = [...this.#clients.values()].flatMap(({ tunnel }) => tunnel ?? []);
    for (const tunnel of tunnels.sort((a, b) => b.bufferedBytes - a.bufferedBytes)) {
      if (this.#context.memory.isExceeded) tunnel.evict();
    }
  }

  /**
   * The proxy refuses connections while no member accepts one, because a Java client that can
   * connect never concludes that its session has expired. The routes then find out when one does.
   */
  #followOutage(): void {
    const { isCutOff } = this.#context;
    if (isCutOff === this.#isRefusing) return;
    this.#isRefusing = isCutOff;
    this.#listen(!isCutOff);
    if (!isCutOff) return;
    this.#context.log('warn', 'Refusing connections until a member can be reached');
    for (const route of this.#parts.directory.routes) route.reset();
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
    const { context, directory, chooser } = this.#parts;
    const routes = directory.routes.filter((route) => directory.trusts(route));
    const connectionCounts = new Map(routes.map(({ name }) => [name, 0]));
    let movableCount = 0;
    for (const { tunnel } of this.#clients.values()) {
      if (tunnel === null || tunnel.isClosed) continue;
      const { name } = tunnel.link.route;
      connectionCounts.set(name, (connectionCounts.get(name) ?? 0) + 1);
      if (tunnel.isMovable) movableCount++;
    }
    return {
      isListening: this.#isListening,
      counts: context.counts,
      connectionCounts,
      movableCount,
      connectionCountMax: context.memory.connectionCountMax,
      servingCount: new Set(chooser.serving.map(({ member }) => member)).size,
      bufferedBytes: context.memory.bufferedBytes,
    };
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
