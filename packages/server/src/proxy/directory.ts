/**
 * Keeps the routes to the ensemble's members (ADR 66). It begins with the seeds, and adds the
 * places that trusted members list. A listed place is trusted once the server there has shown the
 * listed sid and the ensemble's history.
 */

import { type HostPort, isSameHost, placeKey } from '@zabra/protocol';
import { type Listing, MemberRole, MemberState, type Roster } from '../peer/api/roster.ts';
import { EnsembleIdentity } from './ensemble-identity.ts';
import { Member } from './member.ts';
import type { MemberLink } from './member-link.ts';
import type { ProxyContext } from './proxy-context.ts';
import { type Place, Route } from './route.ts';

const LOOKUP_EVERY_MS = 5000;
/** Far more than an ensemble has. */
const LISTING_COUNT_MAX = 256;
const RANK_MAX = 2 ** 30;
const FOREIGN =
  'it has other data than the ensemble. The proxy follows a restore once most voters serve it. ' +
  'To use another ensemble, restart the proxy with its members';

export class Directory {
  /** The seeds come first. */
  routes: readonly Route[] = [];
  /** The roles that the seeds have had. Other members are used only if none of those serves. */
  readonly roles = new Set<number>();
  readonly #context: ProxyContext;
  readonly #seeds: readonly HostPort[];
  /** The names that have several addresses. */
  readonly #addresses = new Map<string, readonly string[]>();
  readonly #members = new Map<number, Member>();
  readonly #identity = new EnsembleIdentity();
  /** Its server has other data than the ensemble. */
  readonly #onForeign: (route: Route) => void;
  #listings: readonly Listing[] = [];
  #lookUpAtMs = 0;

  constructor(
    context: ProxyContext,
    seeds: readonly HostPort[],
    onForeign: (route: Route) => void,
  ) {
    this.#onForeign = onForeign;
    this.#context = context;
    this.#seeds = seeds;
    this.#rebuild();
  }

  /** The server at the end of a client's link has sent its sid. */
  identify(link: MemberLink<Route>, sid: number): void {
    const { route } = link;
    link.member = this.#memberOf(sid);
    link.socket.countFor(link.member);
    if (route.isSeed && route.roster !== null && route.roster.sid !== sid) route.isShared = true;
  }

  #memberOf(sid: number): Member {
    const member = this.#members.get(sid) ?? this.#newMember();
    this.#members.set(sid, member);
    return member;
  }

  #newMember(): Member {
    return new Member(this.#context.prng.below(RANK_MAX));
  }

  /** Whether a client may be sent there. */
  trusts({ isSeed, roster }: Route): boolean {
    const { historyId } = this.#identity;
    if (roster?.historyId === historyId) return true;
    return isSeed && (roster === null || roster.historyId === 0 || historyId === 0);
  }

  /** The linked route by which a member is reached, or undefined. */
  mainRouteTo(member: Member): Route | undefined {
    return this.routes.find((route) => {
      const { roster, isShared } = route;
      return route.member === member && roster !== null && !isShared && this.trusts(route);
    });
  }

  tick(): void {
    const { nowMs, ready } = this.#context;
    if (nowMs >= this.#lookUpAtMs) {
      this.#lookUpAtMs = nowMs + LOOKUP_EVERY_MS;
      ready.lookups.push(...this.#seeds.map(({ host }) => host));
    }
    for (const route of this.routes) {
      const main = route.isSeed ? route : (this.mainRouteTo(route.member) ?? route);
      if (main === route) route.tick();
      else route.reset();
    }
  }

  /** A move needs the same source address, so the addresses of one family are used. */
  onResolved(host: string, addresses: readonly string[]): void {
    const isIpv6 = addresses[0]?.includes(':');
    const alike = new Set(addresses.filter((address) => address.includes(':') === isIpv6));
    if (alike.size > 1) this.#addresses.set(host, [...alike].sort());
    else this.#addresses.delete(host);
    this.#rebuild();
  }

  readonly #onRoster = (route: Route, roster: Roster): void => {
    if (!route.isSeed && roster.sid !== route.listedSid) {
      route.reject();
      return;
    }
    const isNews = JSON.stringify(roster) !== JSON.stringify(route.roster);
    route.accept(roster);
    this.#identify(route);
    const context = this.#context;
    if (!this.trusts(route)) {
      // The members of a running ensemble finish a restore one after another.
      if (roster.state !== MemberState.SERVING || route.isProven || !isNews) return;
      context.note(route, `Not using ${route.name}: ${FOREIGN}`);
      this.#onForeign(route);
      return;
    }
    context.isCutOff = false;
    route.member = this.#memberOf(roster.sid);
    if (!route.isProven && !route.isSeed) {
      context.log('info', `Found server ${roster.sid} at ${route.name}`);
    }
    if (!isNews && route.isProven) return;
    if (!route.isProven) route.member.isSuspect = false;
    route.isProven = true;
    if (route.isSeed && roster.role !== MemberRole.UNLISTED) this.roles.add(roster.role);
    for (const one of this.routes) if (one.state === 'down') one.hurry();
    this.#rebuild();
    this.tick();
  };

  #identify(route: Route): void {
    const { historyId } = this.#identity;
    this.#identity.onRoster(route, this.routes, this.#listings);
    if (historyId === 0 || historyId === this.#identity.historyId) return;
    this.#listings = [];
    for (const one of this.routes.filter((other) => !this.trusts(other))) {
      one.isProven = false;
      this.#onForeign(one);
    }
    const what = 'Following the ensemble at';
    this.#context.log('warn', `${what} ${route.name}, which has other data than the previous one`);
  }

  #rebuild(): void {
    const old = new Map(this.routes.map((route) => [keyOf(route.place, route.listedSid), route]));
    const routes = new Map<string, Route>();
    const add = (place: Place, listedSid: number | null): void => {
      const key = keyOf(place, listedSid);
      if (routes.has(key) || routes.has(keyOf(place, null))) return;
      routes.set(key, old.get(key) ?? this.#newRoute(place, listedSid));
    };
    for (const { host, port } of this.#seeds) {
      for (const address of this.#addresses.get(host) ?? ['']) add({ host, port, address }, null);
    }
    for (const { sid, host, port, address } of this.#currentListings()) {
      if (address !== '' && !isSameHost(address, host)) add({ host, port, address }, sid);
      add({ host, port, address: '' }, sid);
    }
    for (const [key, route] of old) {
      // A member that is no longer listed serves its connections until they have moved.
      if (route.isProven && !route.isSeed) routes.set(key, route);
      else if (!routes.has(key)) route.reset();
    }
    this.routes = [...routes.values()];
  }

  #newRoute(place: Place, listedSid: number | null): Route {
    const member = listedSid === null ? this.#newMember() : this.#memberOf(listedSid);
    return new Route(this.#context, { place, listedSid, member }, this.#onRoster);
  }

  /** While no member serves, the last listings are the best guess. */
  #currentListings(): readonly Listing[] {
    const listings = this.routes.flatMap((route) => {
      const { roster } = route;
      const counts = roster?.state === MemberState.SERVING && this.trusts(route);
      return counts ? roster.listings.slice(0, LISTING_COUNT_MAX) : [];
    });
    if (listings.length > 0) this.#listings = listings;
    return this.#listings;
  }
}

function keyOf(place: Place, listedSid: number | null): string {
  return `${placeKey(place)} ${place.address} ${listedSid}`;
}
