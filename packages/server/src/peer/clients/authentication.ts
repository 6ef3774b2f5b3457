/**
 * Establishes the identities of a client connection from TLS, SASL and `auth` requests
 * (client-protocol.md 13.5). This file also decides whether the server may serve a connection with
 * these identities (client-protocol.md 13.6). `requests.ts` sends the replies.
 */

import {
  CONNECTION_IDENTITIES_MAX,
  CONNECTION_IDENTITY_CHARACTERS_MAX,
  ErrorCode,
  type Id,
  printable,
  utf8Decode,
  utf8Encode,
} from '@zabra/protocol';
import { type AuthOutcome, SASL_SCHEME } from '../../ops/identity/auth.ts';
import { DigestMd5, type Passwords } from '../../ops/identity/digest-md5.ts';
import { DIGEST_SCHEME } from '../../ops/identity/digest-provider.ts';
import { ENSEMBLE_SCHEME } from '../../ops/identity/ensemble-provider.ts';
import type { PeerCode } from '../../ops/base/peer-operations.ts';
import type { SaslNames } from '../../ops/identity/sasl-names.ts';
import { X509_SCHEME } from '../../ops/identity/x509-provider.ts';
import type { AuthenticationConfig } from '../api/authentication-config.ts';
import type { SaslAnswer as WorldAnswer } from '../api/ready.ts';
import type { ServerContext } from '../context/server-context.ts';
import { SCHEME_LENGTH_MAX } from '../context/text-limits.ts';
import type { ClientConnection } from './client-connection.ts';

type Server = Pick<ServerContext, 'config' | 'hashes' | 'log' | 'nowMs' | 'state' | 'stats'>;

export interface SaslAnswer {
  /** If not OK, the connection closes after the reply. */
  readonly code: PeerCode;
  readonly token: Uint8Array | null;
}

const ELSEWHERE_LOG_INTERVAL_MS = 1000;
/** Maximum length of an ensemble name in the log. */
const NAME_BYTES_MAX = 64;
const NO_BYTES = new Uint8Array(0);

/** The reply when SASL is not configured, or when it fails and the client may continue. */
const NOTHING: SaslAnswer = { code: ErrorCode.OK, token: null };

/** The size of an ACL entry without its id. */
const ACL_ENTRY_BYTES = 18;
/** The size of the smallest create with an `auth` ACL in a multi. */
const CREATE_BYTES_MIN = 48;

export class Authentication {
  readonly #server: Server;
  /** An exchange that began before a reload is checked against the users after it. */
  readonly #passwords: Passwords = {
    passwordOf: (name) => this.#config.saslUsers?.passwordOf(name) ?? null,
  };
  /** When a client that expected another ensemble was last logged. */
  #lastElsewhereMs: number = -ELSEWHERE_LOG_INTERVAL_MS;

  constructor(server: Server) {
    this.#server = server;
  }

  get #config(): AuthenticationConfig {
    return this.#server.config.authentication;
  }

  /** Called when a connection opens. `proven` holds its TLS identities, or is null without TLS. */
  onOpen(connection: ClientConnection, proven: readonly Id[] | null): void {
    if (proven === null) return;
    this.#server.stats.tlsConnectionCount++;
    for (const identity of proven) this.#earn(connection, identity);
  }

  /** False if the connection must authenticate before any other request. */
  admits(connection: ClientConnection): boolean {
    const { requiredSchemes } = this.#config;
    if (requiredSchemes.length === 0) return true;
    return connection.identities.some(({ scheme }) => requiredSchemes.includes(scheme));
  }

  /** Handles `auth`. Any code but OK closes the connection; CONNECTIONLOSS sends no reply. */
  onAuth(
    connection: ClientConnection,
    scheme: string | null,
    data: Uint8Array | null,
  ): AuthOutcome['code'] {
    const { code, add } = this.#server.state.authenticate(scheme, data, connection.identities);
    if (isTooMuch(connection.identities, add)) {
      this.#onFailed(connection, `scheme ${scheme} (too many identities)`);
      return ErrorCode.AUTHFAILED;
    }
    this.#add(connection, add);
    if (scheme === ENSEMBLE_SCHEME && this.#config.schemes.ensemble) this.#countAsked(code, data);
    if (code === ErrorCode.OK) return code;
    if (code === ErrorCode.CONNECTIONLOSS) this.#onElsewhere(connection, data);
    else this.#onFailed(connection, `scheme ${printable(String(scheme), SCHEME_LENGTH_MAX)}`);
    return code;
  }

  /** Whether the driver processes SASL tokens. */
  get asksForSasl(): boolean {
    return this.#config.kerberos !== null;
  }

  /** Handles the driver's result for a token. */
  onSaslAnswer(connection: ClientConnection, answer: WorldAnswer): SaslAnswer {
    const { token, userName, failure } = answer;
    if (failure !== null) return this.#onSaslFailed(connection, `SASL GSSAPI (${failure})`);
    if (connection.identities.some(({ scheme }) => scheme === SASL_SCHEME)) {
      return this.#onSaslFailed(connection, 'SASL GSSAPI (already logged in)');
    }
    const { kerberos } = this.#config;
    if (userName === null || kerberos === null) return { code: ErrorCode.OK, token };
    return this.#onSaslDone(connection, userName, kerberos, 'GSSAPI', token);
  }

  /** Handles a token of the connection's SASL exchange. */
  onSasl(connection: ClientConnection, token: Uint8Array): SaslAnswer {
    const { saslUsers } = this.#config;
    if (saslUsers === null) return NOTHING;
    connection.sasl ??= new DigestMd5(this.#passwords, this.#server.hashes);
    const { sasl } = connection;
    connection.isLoggingIn = true;
    const answer = sasl.answer(token);
    if (answer === null) return this.#onSaslFailed(connection, 'SASL DIGEST-MD5');
    if (!sasl.isDone) return { code: ErrorCode.OK, token: answer };
    return this.#onSaslDone(connection, sasl.userName, saslUsers.names, 'DIGEST-MD5', answer);
  }

  #onSaslFailed(connection: ClientConnection, by: string): SaslAnswer {
    const { allowSaslFailedClients, requiredSchemes } = this.#config;
    connection.isLoggingIn = false;
    this.#onFailed(connection, by);
    if (requiredSchemes.includes(SASL_SCHEME)) {
      return { code: ErrorCode.SESSIONCLOSEDREQUIRESASLAUTH, token: null };
    }
    return allowSaslFailedClients ? NOTHING : { code: ErrorCode.AUTHFAILED, token: null };
  }

  #onSaslDone(
    connection: ClientConnection,
    userName: string,
    names: SaslNames,
    mechanism: string,
    token: Uint8Array | null,
  ): SaslAnswer {
    const identity = names.identityOf(userName);
    if ('refusal' in identity) {
      return this.#onSaslFailed(connection, `SASL ${mechanism} (${identity.refusal})`);
    }
    const { id } = identity;
    connection.isLoggingIn = false;
    connection.saslUser = userName;
    this.#earn(connection, { scheme: SASL_SCHEME, id });
    const message = `Authenticated ${connection.address} as "${id}" by SASL ${mechanism}`;
    this.#server.log('info', 'ZooKeeperServer', message);
    return { code: ErrorCode.OK, token };
  }

  /**
   * A hash of what this server's settings grant to a client with these credentials. A connection
   * moves only between members that agree on it, so a restart still revokes a removed user.
   */
  grantsOf(identities: readonly Id[], saslUser: string | null, salt: Uint8Array): Uint8Array {
    const text = `[${JSON.stringify([...salt])},${this.grantsText(identities, saslUser)}]`;
    return this.#server.hashes.hash('sha256', utf8Encode(text));
  }

  /** What `grantsOf` hashes. It contains the password. */
  grantsText(identities: readonly Id[], saslUser: string | null): string {
    const { config, state } = this.#server;
    const { schemes, saslUsers, kerberos } = this.#config;
    const ofIdentities = identities.map((identity) =>
      identity.scheme === DIGEST_SCHEME
        ? [schemes.digest, schemes.digestAlgorithm, identity.id === config.superDigest]
        : state.database.providers.earned(identity),
    );
    const ofLogin =
      saslUser === null
        ? null
        : [(kerberos ?? saslUsers?.names)?.identityOf(saslUser), saslUsers?.passwordOf(saslUser)];
    return `${JSON.stringify(ofIdentities)},${JSON.stringify(ofLogin)}`;
  }

  /** Whether a new connection has the address and the certificate of the one that it replaces. */
  provesSame(connection: ClientConnection, remoteHost: string, identities: readonly Id[]): boolean {
    const subjectsOf = (all: readonly Id[]): string =>
      JSON.stringify(all.filter(({ scheme }) => scheme === X509_SCHEME));
    const isSameSubject = subjectsOf(connection.identities) === subjectsOf(identities);
    return isSameSubject && connection.remoteHost === remoteHost;
  }

  /** Gives a connection the identities that it had on the member from which it has moved. */
  adopt(connection: ClientConnection, identities: readonly Id[], saslUser: string | null): void {
    connection.identities = [];
    connection.saslUser = saslUser;
    this.#add(connection, identities);
  }

  #earn(connection: ClientConnection, identity: Id): void {
    this.#add(connection, this.#server.state.database.providers.earned(identity));
  }

  #add(connection: ClientConnection, identities: readonly Id[]): void {
    if (identities.length === 0) return;
    connection.identities = [...connection.identities, ...identities];
    const aclBytes = connection.identities.reduce(
      (sum, { id }) => sum + ACL_ENTRY_BYTES + (id?.length ?? 0),
      0,
    );
    connection.aclFactor = Math.max(1, Math.floor(aclBytes / CREATE_BYTES_MIN));
  }

  #countAsked(code: number, data: Uint8Array | null): void {
    const { stats } = this.#server;
    const isAsked = this.#config.schemes.ensembleNames !== null && (data?.length ?? 0) > 0;
    if (!isAsked) stats.ensembleAuthSkipCount++;
    else if (code === ErrorCode.OK) stats.ensembleAuthSuccessCount++;
    else stats.ensembleAuthFailCount++;
  }

  /** Logs a client that expects another ensemble, at most once per second. */
  #onElsewhere(connection: ClientConnection, data: Uint8Array | null): void {
    const server = this.#server;
    if (server.nowMs() - this.#lastElsewhereMs < ELSEWHERE_LOG_INTERVAL_MS) return;
    this.#lastElsewhereMs = server.nowMs();
    const name = utf8Decode(data ?? NO_BYTES, 0, Math.min(data?.length ?? 0, NAME_BYTES_MAX));
    const shown = name.replaceAll(/\p{Cc}/gu, '');
    server.log(
      'warn',
      'EnsembleAuthenticationProvider',
      `Closing ${connection.address}: it expects a different ensemble, "${shown}"`,
    );
  }

  #onFailed(connection: ClientConnection, by: string): void {
    this.#server.stats.authFailedCount++;
    const message = `Authentication failed for ${by} from client ${connection.address}`;
    this.#server.log('warn', 'ZooKeeperServer', message);
  }
}

function isTooMuch(identities: readonly Id[], more: readonly Id[]): boolean {
  if (more.length === 0) return false;
  const all = [...identities, ...more];
  const characters = all.reduce((sum, { scheme, id }) => sum + scheme.length + id.length, 0);
  const { length } = all;
  return length > CONNECTION_IDENTITIES_MAX || characters > CONNECTION_IDENTITY_CHARACTERS_MAX;
}
