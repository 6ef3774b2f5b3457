/**
 * LinkNet: the simulated connections between the servers of a fixture. A connection opens when a
 * server connects to an address on which another listens. Delivery is ordered and lossless until a
 * server is isolated, and takes one turn.
 */

import { isLinkKind, type LinkKind, type Listen, type Output } from '#server/peer/api/ready.js';
import type { Host } from './fixture.ts';

interface End {
  readonly host: Host;
  readonly output: Output;
  /** Null until the dial is answered, or when there is no other end. */
  other: End | null;
  /** The bytes to deliver in the next turn. */
  inbox: Uint8Array[];
  /** Whether the state machine is notified of the close in the next turn. */
  isEnding: boolean;
}

interface Dialing {
  readonly end: End;
  readonly host: string;
  readonly port: number;
}

export class LinkNet {
  readonly #hosts: readonly Host[];
  /** Each server's link ends, by output ID. */
  readonly #ends: ReadonlyMap<Host, Map<number, End>>;
  /** Ports that are open, `host:port` and their kind. */
  readonly #listening = new Map<string, LinkKind>();
  /** Newly opened ports, whose servers are notified in the next turn. */
  readonly #opened: { readonly peer: Host['peer']; readonly at: Listen }[] = [];
  #dialing: Dialing[] = [];
  #isolated: Host | null = null;

  constructor(hosts: readonly Host[]) {
    this.#hosts = hosts;
    this.#ends = new Map(hosts.map((host) => [host, new Map<number, End>()]));
  }

  /** Whether anything is in flight. */
  get isBusy(): boolean {
    if (this.#dialing.length + this.#opened.length > 0) return true;
    for (const ends of this.#ends.values()) {
      for (const { inbox, isEnding } of ends.values())
        if (isEnding || inbox.length > 0) return true;
    }
    return false;
  }

  /** Breaks all of the host's links and prevents new ones. */
  isolate(host: Host): void {
    this.#isolated = host;
    for (const end of this.#endsOf(host).values()) this.#breakUp(end);
  }

  rejoin(): void {
    this.#isolated = null;
  }

  /** Delivers everything in flight; called at the start of a turn. */
  deliver(): void {
    for (const { peer, at } of this.#opened.splice(0)) peer.onListening(at.kind, at.host, at.port);
    for (const dialing of this.#dialing.splice(0)) this.#answer(dialing);
    for (const host of this.#hosts) {
      for (const end of this.#endsOf(host).values()) this.#deliverTo(end);
    }
  }

  /** Processes the state machine's link requests and output; called at the end of a turn. */
  takeOver(host: Host): void {
    const { ready } = host.peer;
    for (const at of ready.listens) {
      const { kind, port, open } = at;
      if (!isLinkKind(kind)) continue;
      if (open) {
        this.#listening.set(`${host.name}:${port}`, kind);
        this.#opened.push({ peer: host.peer, at });
      } else this.#listening.delete(`${host.name}:${port}`);
    }
    for (const { output, host: name, port } of ready.dials) {
      const end: End = { host, output, other: null, inbox: [], isEnding: false };
      this.#endsOf(host).set(output.id, end);
      this.#dialing.push({ end, host: name, port });
    }
    for (const output of ready.outputs) {
      const end = output.lane === 'link' ? this.#endsOf(host).get(output.id) : undefined;
      if (end !== undefined) this.#carryOut(end);
    }
  }

  #endsOf(host: Host): Map<number, End> {
    return this.#ends.get(host) ?? new Map();
  }

  #answer({ end, host: name, port }: Dialing): void {
    const host = this.#hosts.find((one) => one.name === name);
    const kind = this.#listening.get(`${name}:${port}`);
    const isCut = host === this.#isolated || end.host === this.#isolated;
    if (host === undefined || kind === undefined || isCut || end.isEnding) {
      end.isEnding = true;
      return;
    }
    const output = host.peer.onLinkOpen(kind, end.host.name, 40_000 + end.output.id);
    const other: End = { host, output, other: end, inbox: [], isEnding: false };
    this.#endsOf(host).set(output.id, other);
    end.other = other;
    end.host.peer.onDialed(end.output.id);
    // Flush what was written while connecting.
    end.host.peer.ready.touch(end.output);
  }

  #deliverTo(end: End): void {
    const { peer } = end.host;
    const { id } = end.output;
    if (!end.output.pauseReading) {
      for (const bytes of end.inbox.splice(0)) peer.onLinkBytes(id, bytes, 0, bytes.length);
    }
    if (!end.isEnding) return;
    this.#endsOf(end.host).delete(id);
    peer.onLinkClosed(id, 'closed');
  }

  #carryOut(end: End): void {
    const { bytes, destroy, closeAfterFlush } = end.output;
    if (end.other !== null && bytes.position > 0 && !destroy) {
      end.other.inbox.push(bytes.toBytes());
      bytes.reset();
    }
    if (destroy || closeAfterFlush) this.#breakUp(end);
  }

  #breakUp(end: End): void {
    end.isEnding = true;
    if (end.other !== null) end.other.isEnding = true;
  }
}
