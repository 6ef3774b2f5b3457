/**
 * KerberosAdapter performs SASL GSSAPI exchanges (RFC 4752) with clients and between servers, as
 * ZooKeeper does. The two sides first establish a GSSAPI security context. The accepting side then
 * offers to continue without a SASL security layer, and the initiating side confirms this choice.
 * Incoming tickets are validated with the keytab; tickets for outgoing logins come from the KDC.
 */

import type { KerberosLogin } from '../../config/jaas-sections.ts';
import type { KerberosLogins } from '../../config/kerberos-settings.ts';
import type { Output, SaslAnswer, SaslStep } from '../../peer/api/ready.ts';
import { CallLimit } from './call-limit.ts';
import { type Acceptor, GssApi, type Slot } from './gssapi.ts';
import { KerberosTickets } from './kerberos-tickets.ts';

/** No security layer, and therefore a maximum message size of 0. */
const NO_LAYER = Buffer.of(1, 0, 0, 0);
const NOTHING = Buffer.alloc(0);
/**
 * Maximum concurrent steps per direction. `koffi` fails above 256 pending calls, which a burst of
 * reconnects would exceed. Its calls also share the thread pool with log syncs.
 */
const STEPS_MAX = 2;

/** The result of a step: a token for the peer, and its identity once it is authenticated. */
interface Word {
  readonly token: Buffer | null;
  readonly userName: string | null;
}

interface Exchange {
  readonly context: Slot;
  /** Waits for what the next step needs, without occupying a thread. */
  prepare?(): Promise<void>;
  step(token: Buffer): Promise<Word>;
  release(): void;
}

interface Visit {
  readonly exchange: Exchange;
  readonly limit: CallLimit;
  isOver: boolean;
  isBusy: boolean;
}

export class KerberosAdapter {
  readonly #api: GssApi;
  readonly #credentials: Readonly<Record<Output['lane'], Acceptor | null>>;
  readonly #tickets: KerberosTickets | null;
  /** This member's principal, if it logs in to other members. */
  readonly #ownName: string | null;
  readonly #onAnswer: (answer: SaslAnswer) => void;
  readonly #accepts = new CallLimit(STEPS_MAX);
  /** Outgoing logins have their own limit, so that an election does not wait for client logins. */
  readonly #dials = new CallLimit(STEPS_MAX);
  readonly #visits = new Map<string, Visit>();

  private constructor(
    api: GssApi,
    credentials: Readonly<Record<Output['lane'], Acceptor | null>>,
    members: KerberosLogins['members'],
    onAnswer: (answer: SaslAnswer) => void,
    warn: (message: string) => void,
  ) {
    this.#api = api;
    this.#credentials = credentials;
    const dialing = members?.dialing ?? null;
    this.#tickets = dialing === null ? null : new KerberosTickets(api, dialing, warn);
    this.#ownName = members?.mustDial ? (members.accepting?.principal ?? null) : null;
    this.#onAnswer = onAnswer;
  }

  /** Rejects if the library or the key is missing. */
  static async open(
    { krb5, clients, members }: KerberosLogins,
    onAnswer: (answer: SaslAnswer) => void,
    warn: (message: string) => void = () => {},
  ): Promise<KerberosAdapter> {
    const api = new GssApi(krb5);
    const acquire = async (login: KerberosLogin | undefined | null): Promise<Acceptor | null> => {
      if (login === undefined || login === null) return null;
      return await api.acquire(login.principal, login.keytab).catch(({ message }: Error) => {
        const remedy = 'Check that "klist -k" lists the principal in the same letter case';
        throw new Error(`"${login.principal}" with "${login.keytab}": ${message}. ${remedy}`);
      });
    };
    const credentials = { client: await acquire(clients), link: await acquire(members?.accepting) };
    // This only detects a missing key early; tickets are obtained when a member is dialed.
    if (members?.mustDial)
      api.releaseCredentials([(await acquire(members.dialing))?.credentials ?? null]);
    return new KerberosAdapter(api, credentials, members, onAnswer, warn);
  }

  submit({ lane, connectionId, target, token }: SaslStep): void {
    const key = `${lane} ${connectionId}`;
    const visit = this.#visits.get(key) ?? {
      exchange: this.#exchangeFor(lane, target),
      limit: target === null ? this.#accepts : this.#dials,
      isOver: false,
      isBusy: false,
    };
    this.#visits.set(key, visit);
    visit.isBusy = true;
    const answer = (word: Word, failure: string | null): void => {
      visit.isBusy = false;
      if (visit.isOver) {
        visit.exchange.release();
        return;
      }
      if (failure !== null || word.userName !== null) this.forget(lane, connectionId);
      if (lane === 'link' && word.userName !== null) this.#onMember(word.userName);
      this.#onAnswer({ lane, connectionId, ...word, failure });
    };
    // Copy the token now: it may be in a read buffer that is reused before this step runs.
    const bytes = Buffer.from(token);
    const step = async (): Promise<Word> => {
      if (visit.isOver) throw new Error('the connection has closed');
      return await visit.exchange.step(bytes);
    };
    const run = async (): Promise<Word> => {
      await visit.exchange.prepare?.();
      return await visit.limit.run(step);
    };
    run().then(
      (word) => answer(word, null),
      ({ message }: Error) => answer({ token: null, userName: null }, message),
    );
  }

  /** Called when the connection has closed. */
  forget(lane: Output['lane'], connectionId: number): void {
    const key = `${lane} ${connectionId}`;
    const visit = this.#visits.get(key);
    if (visit === undefined) return;
    this.#visits.delete(key);
    visit.isOver = true;
    // Do not release a busy exchange yet: a worker thread may still be using it.
    if (!visit.isBusy) visit.exchange.release();
  }

  /**
   * Prefetches a ticket for a member that has logged in here. In an election only one member of
   * each pair logs in, but either may have to follow the other while the KDC is down.
   */
  #onMember(principal: string): void {
    const serviceOf = (name: string): string => name.replace(/\/[^/@]+@/, '/@');
    if (this.#ownName === null || serviceOf(principal) !== serviceOf(this.#ownName)) return;
    this.#tickets?.prefetch(principal);
  }

  #exchangeFor(lane: Output['lane'], target: string | null): Exchange {
    if (target === null) {
      return new AcceptedVisit(this.#api, this.#credentials[lane], lane === 'link');
    }
    if (this.#tickets === null) throw new Error(`Cannot log in to ${target}: no credentials`);
    return new DialedVisit(this.#api, this.#tickets, target);
  }
}

/** The exchange on an incoming connection. */
class AcceptedVisit implements Exchange {
  readonly context: Slot = [null];
  readonly #api: GssApi;
  readonly #credentials: Acceptor | null;
  readonly #isMember: boolean;
  #state: 'context' | 'established' | 'offered' = 'context';
  #userName = '';

  constructor(api: GssApi, credentials: Acceptor | null, isMember: boolean) {
    this.#api = api;
    this.#credentials = credentials;
    this.#isMember = isMember;
  }

  async step(token: Buffer): Promise<Word> {
    const { context } = this;
    // Without credentials the library would accept any key of the system's keytab.
    if (this.#credentials === null) throw new Error('Kerberos is not configured for this port');
    if (this.#state === 'context') {
      const { isDone, answer, client } = await this.#api.accept(context, this.#credentials, token);
      if (!isDone) return { token: answer, userName: null };
      // Reject ambiguous names: Java shows `a\/b` as `a/b`, and invalid UTF-8 decodes to U+FFFD.
      if (/[\\\ufffd]/.test(client)) {
        throw new Error(`the principal "${client}" has escaped or invalid characters`);
      }
      this.#userName = client;
      this.#state = 'established';
      if (answer.length > 0) return { token: answer, userName: null };
    }
    if (this.#state === 'established') {
      this.#state = 'offered';
      return { token: await this.#api.wrap(context, NO_LAYER), userName: null };
    }
    const choice = token.length === 0 ? NOTHING : await this.#api.unwrap(context, token);
    if (choice.length < NO_LAYER.length) throw new Error("the peer's last token is truncated");
    if (choice[0] !== NO_LAYER[0]) {
      throw new Error('the peer requires an unsupported security layer');
    }
    // A client is always identified by its principal; the requested authorization ID is ignored.
    const asked = choice.subarray(NO_LAYER.length).toString();
    if (this.#isMember && asked !== '' && asked !== this.#userName) {
      throw new Error(`"${this.#userName}" asks to act as another principal`);
    }
    return { token: null, userName: this.#userName };
  }

  release(): void {
    this.#api.release(this.context);
  }
}

/** Where a caller's tickets come from. Only members obtain and renew them in the background. */
export type TicketSource = Pick<KerberosTickets, 'initiate'> &
  Partial<Pick<KerberosTickets, 'obtain' | 'onUnaccepted'>>;

/** The exchange on an outgoing connection. */
export class DialedVisit implements Exchange {
  readonly context: Slot = [null];
  readonly #api: GssApi;
  readonly #tickets: TicketSource;
  readonly #target: string;
  #hasSentTicket = false;
  #isEstablished = false;

  constructor(api: GssApi, tickets: TicketSource, target: string) {
    this.#api = api;
    this.#tickets = tickets;
    this.#target = target;
  }

  async prepare(): Promise<void> {
    if (!this.#hasSentTicket) await this.#tickets.obtain?.(this.#target);
  }

  async step(token: Buffer): Promise<Word> {
    if (!this.#isEstablished) return { token: await this.#initiate(token), userName: null };
    const offer = await this.#api.unwrap(this.context, token);
    if (((offer[0] ?? 0) & (NO_LAYER[0] ?? 0)) === 0) {
      throw new Error('the peer requires an unsupported security layer');
    }
    return { token: await this.#api.wrap(this.context, NO_LAYER), userName: this.#target };
  }

  async #initiate(token: Buffer): Promise<Buffer> {
    const { isDone, answer } = await this.#tickets.initiate(this.#target, this.context, token);
    this.#hasSentTicket = true;
    this.#isEstablished = isDone;
    return answer;
  }

  release(): void {
    if (this.#hasSentTicket && !this.#isEstablished) this.#tickets.onUnaccepted?.(this.#target);
    this.#api.release(this.context);
  }
}
