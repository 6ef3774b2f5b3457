/** Holds what all connections of a proxy share: the members, the clock, the output and counters. */

import { formatHostPort, type HostPort, type Prng } from '@zabra/protocol';
import { type LogLevel, Ready } from '../peer/api/ready.ts';
import { ProxySocket } from './proxy-socket.ts';

export class ProxyCounts {
  connections = 0;
  /** Connections that a member closed unasked, or that no member accepted. */
  disconnections = 0;
  moves = 0;
  /** Attempts that paused a connection and were then undone. */
  undoneMoves = 0;
  /** The time for which moves have held requests, in total and at most. */
  pauseMs = 0;
  pauseMsMax = 0;
}

export class ProxyContext {
  readonly ready = new Ready();
  readonly counts = new ProxyCounts();
  readonly members: readonly HostPort[];
  readonly prng: Prng;
  /** The connections to members, by ID. */
  readonly links = new Map<number, ProxySocket>();
  /** The members that have failed a connection, and have sent nothing since. */
  readonly suspects = new Set<number>();
  /** A client's connection has found no member that accepts, and no dial has succeeded since. */
  isCutOff = false;
  nowMs = 0;
  #lastId = 0;
  /** By member, what was last logged about it. */
  readonly #noted = new Map<number, string>();

  constructor(members: readonly HostPort[], prng: Prng) {
    this.members = members;
    this.prng = prng;
  }

  newSocket(lane: ProxySocket['lane']): ProxySocket {
    return new ProxySocket(++this.#lastId, lane, this.ready);
  }

  dial(member: number): ProxySocket {
    const link = this.newSocket('link');
    this.links.set(link.id, link);
    this.ready.dials.push({ output: link, kind: 'quorum', ...(this.members[member] as HostPort) });
    return link;
  }

  /** Keeps the order, except that suspects come last. */
  suspectsLast(members: readonly number[]): number[] {
    const rankOf = (member: number): number => Number(this.suspects.has(member));
    return [...members].sort((one, other) => rankOf(one) - rankOf(other));
  }

  nameOf(member: number): string {
    return formatHostPort(this.members[member] as HostPort);
  }

  log(level: LogLevel, message: string): void {
    this.ready.log(level, 'main', 'Proxy', message);
  }

  /** Logs a problem with a member once, until it changes. An empty message ends the problem. */
  note(member: number, message: string): void {
    if (message !== '' && this.#noted.get(member) !== message) this.log('warn', message);
    this.#noted.set(member, message);
  }
}
