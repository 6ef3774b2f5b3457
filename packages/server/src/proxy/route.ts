/**
 * Watches one address at which a member may serve clients (ADR 66). The route holds a connection of
 * its own, on which the member sends its roster, and dials again whenever that ends.
 */

import { formatHostPort, type HostPort } from '@zabra/protocol';
import { Control, ProxyVersion, ROSTER_EVERY_MS } from '../peer/api/proxy-frames.ts';
import { decodeRoster, type Roster } from '../peer/api/roster.ts';
import type { ControlFrame } from './frame-stream.ts';
import type { Member } from './member.ts';
import { type LinkListener, MemberLink } from './member-link.ts';
import { ownRequest } from './own-request.ts';
import type { ProxyContext } from './proxy-context.ts';
import type { ProxySocket } from './proxy-socket.ts';

/** For the dial, a TLS handshake and the first roster. */
const ANSWER_MS_MAX = 3000;
const SILENT_MS_MAX = 2.5 * ROSTER_EVERY_MS;
/** The waits between two dials. A server that sends no rosters logs each of them. */
const WAITS = { down: [250, 2000], mute: [1000, 60_000] } as const;

export interface Place extends HostPort {
  /** The IP address to dial. If it is empty, DNS supplies one. */
  readonly address: string;
}

export class Route implements LinkListener {
  readonly place: Place;
  /** The member that was listed at this place; null for a seed. */
  readonly listedSid: number | null;
  member: Member;
  /** `mute`: the server accepts connections but sends no roster, as Apache and Zabra 0.5 do. */
  state: 'unknown' | 'down' | 'mute' | 'linked' = 'unknown';
  /** Null unless it is linked. */
  roster: Roster | null = null;
  /** Whether the present link has shown that it leads to the ensemble. */
  isProven = false;
  /** It has led to several members, as the address of a load balancer does. */
  isShared = false;
  /** Its server cannot move connections. */
  onlyForwards = false;
  /** What was last logged about it. */
  problem = '';
  readonly #context: ProxyContext;
  readonly #onRoster: (route: Route, roster: Roster) => void;
  #link: MemberLink<Route> | null = null;
  /** When the link was dialed, last heard from, or lost. */
  #sinceMs: number;
  #waitMs = 0;

  constructor(
    context: ProxyContext,
    { place, listedSid, member }: Pick<Route, 'place' | 'listedSid' | 'member'>,
    onRoster: (route: Route, roster: Roster) => void,
  ) {
    this.#context = context;
    this.place = place;
    this.listedSid = listedSid;
    this.member = member;
    this.#onRoster = onRoster;
    this.#sinceMs = context.nowMs;
  }

  get isSeed(): boolean {
    return this.listedSid === null;
  }

  get name(): string {
    const { address, host, port } = this.place;
    return formatHostPort({ host: address || host, port });
  }

  /** Opens a connection for a client, to the IP address that the link has reached if it is up. */
  dial(): ProxySocket {
    const reached = this.roster === null ? '' : this.#link?.socket.address;
    const socket = this.#context.dial({ ...this.place, address: reached || this.place.address });
    socket.countFor(this.member);
    return socket;
  }

  tick(): void {
    const context = this.#context;
    const elapsedMs = context.nowMs - this.#sinceMs;
    if (this.#link !== null) {
      const mayBeMute = this.isSeed && this.roster === null && this.#link.socket.isDialed;
      if (mayBeMute) context.isCutOff = false;
      if (elapsedMs > (this.roster === null ? ANSWER_MS_MAX : SILENT_MS_MAX)) this.#lose('down');
    } else if (elapsedMs >= (context.isCutOff ? WAITS.down[0] : this.#waitMs)) {
      this.#sinceMs = context.nowMs;
      this.#link = new MemberLink(context.dial(this.place), this, this);
      const request = ownRequest(ProxyVersion.WATCHING);
      this.#link.socket.write(request, 0, request.length);
    }
  }

  /** Something has happened that may have changed the answer. */
  hurry(): void {
    this.#waitMs = Math.min(this.#waitMs, WAITS[this.state === 'mute' ? 'mute' : 'down'][0]);
  }

  /** Ends the link. The next `tick` dials again. */
  reset(): void {
    this.#unlink();
    this.state = 'unknown';
    this.#waitMs = 0;
  }

  /** Another server than the listed one answers here. */
  reject(): void {
    this.#lose('mute');
  }

  onControl({ kind, payload }: ControlFrame): void {
    const roster = kind === Control.ROSTER ? decodeRoster(payload) : null;
    if (roster === null) return;
    this.#sinceMs = this.#context.nowMs;
    this.#onRoster(this, roster);
  }

  accept(roster: Roster): void {
    this.state = 'linked';
    this.roster = roster;
    this.onlyForwards = false;
    this.#waitMs = 0;
  }

  onData(): void {
    this.#lose('mute');
  }

  onLost(): void {
    const isMute = this.roster === null && this.#link?.socket.isDialed === true;
    if (isMute && this.isSeed) this.#context.isCutOff = false;
    this.#lose(isMute ? 'mute' : 'down');
  }

  #lose(state: 'down' | 'mute'): void {
    const [msMin, msMax] = WAITS[state];
    this.#unlink();
    this.#waitMs =
      state === this.state ? Math.min(Math.max(2 * this.#waitMs, msMin), msMax) : msMin;
    this.#sinceMs = this.#context.nowMs;
    this.state = state;
    this.onlyForwards &&= state === 'mute';
  }

  #unlink(): void {
    this.#link?.socket.abort();
    this.#link = null;
    this.roster = null;
    this.isProven = false;
  }
}
