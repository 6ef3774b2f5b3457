/**
 * Pinger: a client that makes none of the usual assumptions. It pings at any interval, even one
 * longer than its session timeout, and never gives up on a silent server. When the server closes
 * the connection, the pinger opens a new session.
 */

import { JuteWriter, OpCode, writeConnectRequest, writeRequestHeader, Xid } from '@zabra/protocol';
import { CLIENT_PORT, hostOf } from '../world/member-config.ts';
import type { Endpoint, EndpointOwner, SimWorld } from '../world/sim-net.ts';

const HOST = '10.0.2.1';
const RECONNECT_US = 1_000_000;

export class Pinger implements EndpointOwner {
  /** When the server last answered on a connection that it has since closed. */
  lostAfterUs = -1;
  readonly sid: number;
  readonly #world: SimWorld;
  readonly #host: string;
  readonly #timeoutMs: number;
  readonly #everyUs: number;
  #endpoint: Endpoint | null = null;
  /** When the server last answered on this connection; -1 if it has not. */
  #answeredUs = -1;

  /** It connects to the member `sid`, or to a proxy on `host`. */
  constructor(
    world: SimWorld,
    sid: number,
    timeoutMs: number,
    everyUs: number,
    host = hostOf(sid),
  ) {
    this.#host = host;
    this.#world = world;
    this.sid = sid;
    this.#timeoutMs = timeoutMs;
    this.#everyUs = everyUs;
    this.#dial();
  }

  /** Whether it pings often enough to keep its session. */
  get isPunctual(): boolean {
    return this.#everyUs <= this.#timeoutMs * 975;
  }

  onOpen(): void {
    const noSession = { sessionHi: 0, sessionLo: 0, password: null };
    const terms = { protocolVersion: 0, lastZxidSeen: 0, timeoutMs: this.#timeoutMs };
    this.#send((w) => writeConnectRequest(w, { ...terms, ...noSession, readOnly: false }));
  }

  onBytes(): void {
    if (this.#answeredUs < 0) this.#pingLater(this.#endpoint);
    this.#answeredUs = this.#world.clock.nowUs;
  }

  onClosed(): void {
    this.lostAfterUs = Math.max(this.lostAfterUs, this.#answeredUs);
    this.#answeredUs = -1;
    this.#endpoint = null;
    this.#world.clock.after(RECONNECT_US, () => this.#dial());
  }

  onDrained(): void {
    // It never has a backlog.
  }

  #dial(): void {
    this.#endpoint = this.#world.net.dial(HOST, this.#host, CLIENT_PORT, this);
  }

  #pingLater(endpoint: Endpoint | null): void {
    this.#world.clock.after(this.#everyUs, () => {
      if (endpoint !== this.#endpoint) return;
      this.#send((w) => writeRequestHeader(w, { xid: Xid.PING, type: OpCode.ping }));
      this.#pingLater(endpoint);
    });
  }

  #send(write: (w: JuteWriter) => void): void {
    const w = new JuteWriter(64);
    w.int(0);
    write(w);
    w.patchInt(0, w.position - 4);
    this.#endpoint?.send(w.toBytes());
  }
}
