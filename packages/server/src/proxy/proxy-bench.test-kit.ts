/** Drives a proxy by hand. Its members are scripts that answer the proxy's dials. */

import { JuteWriter, writeConnectResponse } from '@zabra/protocol';
import { Control, ProxyVersion, writeControl } from '../peer/api/proxy-frames.ts';
import { type Dial, type Output, takeOutput } from '../peer/api/ready.ts';
import { encodeRoster, MemberRole, MemberState, type Roster } from '../peer/api/roster.ts';
import { intAt } from './frame-stream.ts';
import { ownRequest } from './own-request.ts';
import { type ProxyConfig, ZooKeeperProxy } from './proxy.ts';
import { MEMORY_BYTES_MIN } from './proxy-memory.ts';

export const PORT = 2181;
const TURN_MS = 20;
const BEAT_MS = 1000;

/** What a host does with a dial. With a roster, it is a member that answers every handshake. */
export type Fate = 'refuses' | 'drops' | 'closes' | 'hangs' | Roster;

/** A serving voter that lists these hosts, with sids from 1. */
export function rosterOf(
  sid: number,
  hosts: readonly string[],
  more: Partial<Roster> = {},
): Roster {
  const listings = hosts.map((host, at) => {
    return { sid: at + 1, role: MemberRole.VOTER, host, port: PORT, address: '' };
  });
  return {
    historyId: 7,
    sid,
    state: MemberState.SERVING,
    role: MemberRole.VOTER,
    listings,
    ...more,
  };
}

export class ProxyBench {
  readonly proxy: ZooKeeperProxy;
  /** By the address or name that is dialed. Any other host refuses. */
  readonly fates = new Map<string, Fate>();
  /** The dials for clients, oldest first. */
  readonly dials: Dial[] = [];
  readonly log: string[] = [];
  isListening = true;
  readonly #watchers = new Map<Output, string>();
  #nowMs = 0;

  constructor(seeds: readonly string[], more: Partial<ProxyConfig> = {}) {
    const limits = { memoryBytes: MEMORY_BYTES_MIN, openFileCountMax: -1, isSecure: false };
    const places = seeds.map((host) => ({ host, port: PORT }));
    const config = { listen: { host: 'proxy', port: PORT }, seeds: places, ...limits, ...more };
    this.proxy = new ZooKeeperProxy(config, 1);
  }

  /** Connects a client. `link` is the last dial for it, if there is any. */
  open(request = ownRequest(0)): { client: Output; link: Dial | undefined } {
    const count = this.dials.length;
    const client = this.proxy.onClientOpen();
    this.feed(client, request, 0);
    const link = this.dials.slice(count).at(-1);
    for (const output of [client, link?.output ?? client]) takeOutput(output);
    return { client, link };
  }

  /** The hosts that this many new clients reach, sorted. */
  hostsOf(count: number): string[] {
    return Array.from({ length: count }, () => hostOf(this.open().link)).sort();
  }

  /** Null closes the connection. */
  feed({ id, lane }: Output, bytes: Uint8Array | null, afterMs: number): void {
    const { proxy } = this;
    this.#nowMs += afterMs;
    proxy.onClock(this.#nowMs, this.#nowMs);
    if (bytes === null) proxy[lane === 'link' ? 'onLinkClosed' : 'onClientClosed'](id, 'closed');
    else proxy[lane === 'link' ? 'onLinkBytes' : 'onClientBytes'](id, bytes, 0, bytes.length);
    this.#endTurn();
  }

  run(ms: number): void {
    for (let elapsedMs = 0; elapsedMs < ms; elapsedMs += TURN_MS) {
      this.#nowMs += TURN_MS;
      this.proxy.onClock(this.#nowMs, this.#nowMs);
      if (elapsedMs % BEAT_MS === 0) for (const watcher of this.#watchers) this.#beat(...watcher);
      this.#endTurn();
    }
  }

  #endTurn(): void {
    const { ready } = this.proxy;
    for (let dials: Dial[] = []; ;) {
      for (const dial of dials) this.#answer(dial);
      this.proxy.endTurn();
      dials = [...ready.dials];
      this.isListening = ready.listens.at(-1)?.open ?? this.isListening;
      this.log.push(...ready.events.map(({ message }) => message));
      ready.clear();
      if (dials.length === 0) return;
    }
  }

  #answer(dial: Dial): void {
    const { output } = dial;
    const fate = this.fates.get(hostOf(dial)) ?? 'refuses';
    const version = intAt(output.bytes.buffer, 4);
    if (version !== ProxyVersion.WATCHING) this.dials.push(dial);
    if (fate !== 'refuses' && fate !== 'drops') this.proxy.onDialed(output.id);
    if (fate === 'closes' || fate === 'refuses') this.proxy.onLinkClosed(output.id, fate);
    if (typeof fate === 'string') return;
    if (version === ProxyVersion.PROXIED) this.#send(output, greeting(fate.sid));
    if (version !== ProxyVersion.WATCHING) return;
    this.#watchers.set(output, hostOf(dial));
    this.#beat(output, hostOf(dial));
  }

  #beat(output: Output, host: string): void {
    const fate = this.fates.get(host) ?? 'refuses';
    if (typeof fate !== 'string')
      this.#send(output, control(Control.ROSTER, 0, encodeRoster(fate)));
    else if (fate !== 'hangs' && fate !== 'drops') this.proxy.onLinkClosed(output.id, fate);
  }

  #send({ id }: Output, bytes: Uint8Array): void {
    this.proxy.onLinkBytes(id, bytes, 0, bytes.length);
  }
}

export function hostOf(dial: Dial | undefined): string {
  return dial?.address ?? dial?.host ?? 'none';
}

export function control(kind: number, number: number, payload?: Uint8Array): Uint8Array {
  const w = new JuteWriter();
  writeControl(w, kind, number, payload);
  return w.toBytes();
}

function greeting(sid: number): Uint8Array {
  const w = new JuteWriter();
  w.int(37);
  const session = { sessionHi: 1, sessionLo: 1, password: new Uint8Array(16), readOnly: false };
  writeConnectResponse(w, { protocolVersion: ProxyVersion.PROXIED, timeoutMs: 4000, ...session });
  writeControl(w, Control.MEMBER, sid);
  return w.toBytes();
}
