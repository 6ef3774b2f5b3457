/**
 * KerberosClient implements the SASL mechanism GSSAPI for the sessions of the shell and the tools.
 * Each login acquires credentials again, so a replaced keytab or a new `kinit` takes effect.
 * Tickets obtained with a keytab stay in an in-memory cache, where the GSSAPI library reuses and
 * renews them.
 */

import { randomUUID } from 'node:crypto';
import type { KerberosClientSettings } from '../../config/kerberos-client-settings.ts';
import { CallLimit } from './call-limit.ts';
import { GssApi, type Slot } from './gssapi.ts';
import { waitForKdc } from './kdc-waits.ts';
import { DialedVisit, type TicketSource } from './kerberos-adapter.ts';
import { type ReachedServer, serverPrincipal } from './server-principal.ts';

const KEYTAB_CACHE = `MEMORY:${randomUUID()}`;
/** An unresponsive KDC blocks a thread, and retries must leave threads for DNS lookups. */
const KDC_REQUESTS = new CallLimit(1);
/** MIT's minor statuses for KDC_ERR_S_PRINCIPAL_UNKNOWN, KDC_UNREACH and REALM_UNKNOWN. */
const [NO_SERVER, NO_KDC, NO_REALM] = [7, 156, 154].map((code) => 0x96c73a00 + code);
const KDC_ADVICE = 'Check that the KDC runs and is listed for that realm in krb5.conf';
const SERVER_SETTINGS =
  'zookeeper.server.principal, or zookeeper.sasl.client.username and zookeeper.server.realm';

interface Exchange {
  step(challenge: Uint8Array): Promise<{ token: Uint8Array | null; isComplete: boolean }>;
  dispose(): void;
}

/** The library's types can be declared only once in a process. */
let sharedApi: GssApi | null = null;

export class KerberosClient {
  readonly #settings: KerberosClientSettings;
  /** The server's principal in the latest login. */
  #target = '';

  constructor(settings: KerberosClientSettings) {
    this.#settings = settings;
  }

  /** For the client's option `saslMechanism`. */
  readonly mechanism = async (
    server: ReachedServer & { readonly signal: AbortSignal },
  ): Promise<Exchange> => {
    sharedApi ??= new GssApi(this.#settings.krb5);
    const api = sharedApi;
    const name = await serverPrincipal(this.#settings.server, server);
    return await KDC_REQUESTS.run(async () => {
      server.signal.throwIfAborted();
      return await waitForKdc(() => this.#begin(api, name), api.exitAtOnce);
    });
  };

  /** Adds advice to the error message of a login that timed out or that the server aborted. */
  explain(reason: string): string {
    if (reason.endsWith('mechanism did not answer in time')) return `${reason}. ${KDC_ADVICE}`;
    if (!/the server (?:refused the|offers no|ended the|continued the) SASL/.test(reason)) {
      return reason;
    }
    return (
      `${reason}. Check in the server's log that its principal is "${this.#target}". ` +
      `If it uses another principal, set ${SERVER_SETTINGS}`
    );
  }

  /** Starts a login, up to the first token. This includes every step that may contact the KDC. */
  async #begin(api: GssApi, serverName: string): Promise<Exchange> {
    const { credentials, principal } = await this.#acquire(api);
    const realm = principal.slice(principal.lastIndexOf('@'));
    const target = serverName.includes('@') ? serverName : serverName + realm;
    this.#target = target;
    const name: Slot = [null];
    const tickets: TicketSource = {
      initiate: (_, context, token) => api.initiate(context, credentials[0], name, token),
    };
    const visit = new DialedVisit(api, tickets, target);
    const dispose = (): void => {
      visit.release();
      api.releaseName(name);
      api.releaseCredentials(credentials);
    };
    try {
      [name[0]] = await api.importName(target);
      return { step: stepsOf(visit, await visit.step(Buffer.alloc(0)), target), dispose };
    } catch (error) {
      dispose();
      const advice = 'Check the ticket with "klist", and renew it with "kinit"';
      throw failure(`"${principal}" cannot get a Kerberos ticket for "${target}"`, error, advice);
    }
  }

  async #acquire(api: GssApi): Promise<{ credentials: Slot; principal: string }> {
    const { principal, ticketCache, keytab } = this.#settings;
    let cacheFailure = '';
    if (ticketCache !== null) {
      try {
        return await named(api, await api.acquireFromCache(principal, ticketCache));
      } catch (error) {
        const cache = ticketCache === '' ? 'the default cache' : `the cache "${ticketCache}"`;
        const whose = principal === null ? '' : ` of "${principal}"`;
        const what = `there is no valid Kerberos ticket${whose} in ${cache}`;
        if (keytab === null) throw failure(what, error, 'Run "kinit"');
        cacheFailure = `${what}, and `;
      }
    }
    try {
      const cache = `${KEYTAB_CACHE}-${principal}`;
      return await named(api, await api.acquireToGo(principal ?? '', keytab ?? '', cache));
    } catch (error) {
      const what = `"${principal}" cannot get a Kerberos ticket with the keytab "${keytab}"`;
      const advice = 'Check that "klist -k" lists the principal, and try "kinit -k -t"';
      throw failure(cacheFailure + what, error, advice);
    }
  }
}

function stepsOf(
  visit: DialedVisit,
  first: { readonly token: Buffer | null },
  target: string,
): Exchange['step'] {
  let isFirst = true;
  return async (challenge) => {
    if (isFirst) {
      isFirst = false;
      return { token: first.token, isComplete: false };
    }
    try {
      const { token, userName } = await visit.step(Buffer.from(challenge));
      return { token, isComplete: userName !== null };
    } catch (error) {
      const advice = 'Check that the server uses Kerberos with that principal';
      throw failure(`the server did not prove that it is "${target}"`, error, advice);
    }
  };
}

/** Pairs credentials with their principal. If they have expired, releases them and rejects. */
async function named(api: GssApi, acquired: unknown) {
  const credentials: Slot = [acquired];
  try {
    return { credentials, principal: await api.principalOf(acquired) };
  } catch (error) {
    api.releaseCredentials(credentials);
    throw error;
  }
}

function failure(what: string, cause: unknown, otherAdvice: string): Error {
  const { message, minor } = cause as Error & { readonly minor?: number };
  // Strip the uninformative texts for the generic major status and for minor status 0.
  const why = message.replace(/^Unspecified GSS failure\.[^:]*: |: Success$/g, '');
  let advice = otherAdvice;
  if (minor === NO_SERVER) advice = `Specify the server's principal with ${SERVER_SETTINGS}`;
  if (minor === NO_KDC || minor === NO_REALM) {
    advice = KDC_ADVICE;
  }
  return new Error(`${what}: ${why}. ${advice}`, { cause });
}
