/**
 * KerberosTickets keeps a service ticket for each ensemble member, and renews the tickets in the
 * background. If renewal were left to the GSSAPI library, it would happen during a login, and an
 * election could have to wait for the KDC.
 *
 * Each ticket has its own credentials and cache, for two reasons. First, the library locks
 * credentials while it waits for the KDC. Second, a failed renewal must leave the old ticket in
 * place.
 */

import { randomUUID } from 'node:crypto';
import type { KerberosLogin } from '../../config/jaas-sections.ts';
import { CallLimit } from './call-limit.ts';
import type { GssApi, Slot } from './gssapi.ts';

/** How long a login waits for a ticket. After that, the KDC request continues for later logins. */
const WAIT_MS_MAX = 2000;
/** Tickets count as expired this early, or the library might contact the KDC during a login. */
const EXPIRY_MARGIN_MS = 1500;
const RETRY_MS_MIN = 1000;
const RETRY_MS_MAX = 60_000;
/** The minimum interval between renewals triggered by failed logins. */
const REFUSED_MS_MIN = 5000;
const TIMER_MS_MAX = 2 ** 31 - 1;

interface Ticket {
  readonly cache: string;
  readonly credentials: Slot;
  readonly name: Slot;
  untilMs: number;
  /** Reference count: the logins in flight, plus one while this is the current ticket. */
  userCount: number;
}

interface Member {
  readonly target: string;
  ticket: Ticket | null;
  /** The renewal in flight, if any. Resolves to an error message, or null on success. */
  renewal: Promise<string | null> | null;
  triedAtMs: number;
  failure: string | null;
  timer: NodeJS.Timeout | undefined;
}

let requestCount = 0;

/** Whether a thread may be waiting for the KDC, which delays `process.exit`. */
export function isAskingKdc(): boolean {
  return requestCount > 0;
}

export class KerberosTickets {
  readonly #api: GssApi;
  readonly #login: KerberosLogin;
  readonly #warn: (message: string) => void;
  readonly #members = new Map<string, Member>();
  /** One KDC request at a time, because each blocks a thread of the pool that syncs the log. */
  readonly #requests = new CallLimit(1);

  constructor(api: GssApi, login: KerberosLogin, warn: (message: string) => void) {
    this.#api = api;
    this.#login = login;
    this.#warn = warn;
  }

  /** Gets a ticket in the background, for a member that may have to be dialed later. */
  prefetch(target: string): void {
    if (!this.#members.has(target)) void this.#renew(this.#memberOf(target));
  }

  /** Resolves once there is a valid ticket. Rejects with the reason if none comes soon. */
  async obtain(target: string): Promise<void> {
    const member = this.#memberOf(target);
    if (remainingMs(member) > 0) return;
    let timer: NodeJS.Timeout | undefined;
    const late = new Promise<string>((resolve) => {
      const reason = this.#failureOf(target, `no answer within ${WAIT_MS_MAX} ms`);
      timer = setTimeout(resolve, WAIT_MS_MAX, reason);
    });
    const failure = await Promise.race([this.#renew(member), late]);
    clearTimeout(timer);
    if (failure !== null) throw new Error(failure);
  }

  /** A step of a login with the current ticket. Does not contact the KDC. */
  async initiate(target: string, context: Slot, token: Buffer): ReturnType<GssApi['initiate']> {
    const member = this.#memberOf(target);
    const { ticket } = member;
    if (ticket === null || (context[0] === null && remainingMs(member) <= 0)) {
      throw new Error(this.#failureOf(target, 'the previous ticket has expired'));
    }
    ticket.userCount++;
    try {
      return await this.#api.initiate(context, ticket.credentials[0], ticket.name, token);
    } finally {
      this.#release(ticket);
    }
  }

  /**
   * Schedules a renewal after a failed login, because the member may have a new key. The member may
   * also merely have stopped, so the old ticket is kept until a new one arrives.
   */
  onUnaccepted(target: string): void {
    const member = this.#members.get(target);
    if (member === undefined || member.renewal !== null) return;
    this.#renewIn(member, member.triedAtMs + REFUSED_MS_MIN - performance.now());
  }

  #memberOf(target: string): Member {
    const member = this.#members.get(target) ?? {
      target,
      ticket: null,
      renewal: null,
      triedAtMs: 0,
      failure: null,
      timer: undefined,
    };
    this.#members.set(target, member);
    return member;
  }

  #renewIn(member: Member, delayMs: number): void {
    clearTimeout(member.timer);
    const boundedMs = Math.min(Math.max(delayMs, 0), TIMER_MS_MAX);
    member.timer = setTimeout(() => void this.#renew(member), boundedMs).unref();
  }

  #renew(member: Member): Promise<string | null> {
    clearTimeout(member.timer);
    member.renewal ??= this.#requests
      .run(() => this.#request(member.target))
      .then(
        (ticket) => this.#onTicket(member, ticket),
        ({ message }: Error) => this.#onFailure(member, message),
      )
      .finally(() => {
        member.renewal = null;
        member.triedAtMs = performance.now();
      });
    return member.renewal;
  }

  #onTicket(member: Member, ticket: Ticket): null {
    if (member.ticket !== null) this.#release(member.ticket);
    member.ticket = ticket;
    member.failure = null;
    this.#renewIn(member, Math.max(remainingMs(member) / 2, RETRY_MS_MIN));
    return null;
  }

  #onFailure(member: Member, reason: string): string {
    const failure = this.#failureOf(member.target, reason);
    const leftMs = remainingMs(member);
    if (failure !== member.failure) {
      const rest = leftMs > 0 ? `. The old ticket expires in ${Math.ceil(leftMs / 1000)} s` : '';
      this.#warn(`Cannot obtain Kerberos credentials to connect to members: ${failure}${rest}`);
    }
    member.failure = failure;
    const delayMs = leftMs > 0 ? Math.max(leftMs / 4, RETRY_MS_MIN) : RETRY_MS_MAX;
    this.#renewIn(member, Math.min(delayMs, RETRY_MS_MAX));
    return failure;
  }

  #failureOf(target: string, reason: string): string {
    return `no ticket for "${target}" from the KDC of "${this.#login.principal}": ${reason}`;
  }

  async #request(target: string): Promise<Ticket> {
    const { principal, keytab } = this.#login;
    const cache = `MEMORY:${randomUUID()}`;
    const ticket: Ticket = { cache, credentials: [null], name: [null], untilMs: 0, userCount: 1 };
    const { credentials, name } = ticket;
    const context: Slot = [null];
    requestCount++;
    try {
      [name[0]] = await this.#api.importName(target);
      credentials[0] = await this.#api.acquireToGo(principal, keytab, cache);
      // The first step of a login puts the service ticket into the cache.
      const { lifeMs } = await this.#api.initiate(context, credentials[0], name, Buffer.alloc(0));
      ticket.untilMs = Date.now() + lifeMs - EXPIRY_MARGIN_MS;
      return ticket;
    } catch (error) {
      this.#release(ticket);
      throw error;
    } finally {
      requestCount--;
      this.#api.release(context);
    }
  }

  #release(ticket: Ticket): void {
    if (--ticket.userCount > 0) return;
    this.#api.releaseName(ticket.name);
    this.#api.releaseCredentials(ticket.credentials);
    this.#api.destroyCache(ticket.cache);
  }
}

function remainingMs({ ticket }: Member): number {
  return (ticket?.untilMs ?? 0) - Date.now();
}
