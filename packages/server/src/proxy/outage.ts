/**
 * Tracks the time in which no member accepts a TCP connection from the proxy. The proxy then
 * refuses connections too, because a Java client that can connect never concludes that its session
 * has expired. It dials the members by itself until one accepts.
 */

import type { ProxyContext } from './proxy-context.ts';
import type { ProxySocket } from './proxy-socket.ts';

/** TCP backs off while packets are lost, so a dial that hangs is joined by a new one. */
const REDIAL_MS = 1000;
/** A slow name server must not prevent every dial from completing. */
const DIAL_MS_MAX = 15_000;

interface Probe {
  readonly link: ProxySocket;
  readonly member: number;
  readonly sinceMs: number;
}

export class Outage {
  readonly #context: ProxyContext;
  #probes: Probe[] = [];

  constructor(context: ProxyContext) {
    this.#context = context;
  }

  tick(): void {
    const { links, members, nowMs } = this.#context;
    for (const { link, sinceMs } of this.#probes) if (nowMs - sinceMs > DIAL_MS_MAX) link.abort();
    this.#probes = this.#probes.filter(({ link, sinceMs }) => {
      return links.has(link.id) && nowMs - sinceMs <= DIAL_MS_MAX;
    });
    for (const member of members.keys()) {
      const isRecent = (one: Probe) => one.member === member && nowMs - one.sinceMs < REDIAL_MS;
      if (this.#probes.some(isRecent)) continue;
      this.#probes.push({ link: this.#context.dial(member), member, sinceMs: nowMs });
    }
  }

  end(): void {
    for (const { link } of this.#probes) link.abort();
  }
}
