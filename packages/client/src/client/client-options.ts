/**
 * What a program may say to the client: how to connect, and what each operation may be given
 * beside its path. Options, their defaults and their bounds are explained in docs/client.md.
 */

import type { Acl } from '@zabra/protocol';
import type { SaslStepResult, SessionState } from '../session/session-ready.ts';
import type { WatchEvent } from './public-records.ts';
import type { WatchStream } from './watch-stream.ts';

export type { SaslStepResult } from '../session/session-ready.ts';

/** `reason` says in words what brought the state about; empty when all is well. */
export type StateListener = (state: SessionState, reason: string) => void;

export interface ConnectOptions {
  /** Asked for, ms; the server clamps it. Default 30000. */
  readonly sessionTimeoutMs?: number | undefined;
  /** How long `connect` tries before it gives up, ms. Default: the session timeout. */
  readonly connectTimeoutMs?: number | undefined;
  /** Accept a server in read-only mode. Default false. */
  readonly readOnly?: boolean | undefined;
  /** Identities to claim on every connection. */
  readonly auth?: readonly Identity[] | undefined;
  /**
   * Who to be by SASL DIGEST-MD5, as an identity of scheme `sasl`. The session is there only once
   * the server has taken the password and has proved that it knows it too.
   */
  readonly sasl?: SaslIdentity | undefined;
  /** Log in with a SASL mechanism that the program supplies, such as GSSAPI. Excludes `sasl`. */
  readonly saslMechanism?: SaslMechanism | undefined;
  /**
   * Go on with a new session when one has expired. `onState` is told EXPIRED, and CONNECTED once
   * the new one is there. Watches stay; ephemerals are gone, and calls that waited fail. Default:
   * the client ends with its session.
   */
  readonly renew?: boolean | undefined;
  /** The ACL of every znode that is created without `acl`. Default: everything to everybody. */
  readonly defaultAcl?: readonly Acl[] | undefined;
  /** A session to take over instead of a new one. */
  readonly session?: SessionToResume | undefined;
  /** Longest request, bytes; no more than the servers' `jute.maxbuffer`. Default 1048575. */
  readonly requestBytesMax?: number | undefined;
  /** Longest reply, bytes. Default 64 MiB. */
  readonly replyBytesMax?: number | undefined;
  /** Connect over TLS, with the authorities of Node when it is just `true`. Default: plain. */
  readonly tls?: boolean | TlsOptions | undefined;
  /** Ends the attempt to connect; the client that came of it is not affected. */
  readonly signal?: AbortSignal | undefined;
}

/** Keys and certificates are PEM, as text or bytes. */
export interface TlsOptions {
  /** Authorities that may have signed the servers' certificates. Default: those of Node. */
  readonly ca?: string | Uint8Array | undefined;
  /** True believes each certificate of `ca`, also one that another has issued, as Java does. */
  readonly allowPartialTrustChain?: boolean | undefined;
  /** Certificate of this client, with its chain: an identity of scheme `x509`. */
  readonly cert?: string | Uint8Array | undefined;
  readonly key?: string | Uint8Array | undefined;
  /** Of an encrypted key. */
  readonly passphrase?: string | undefined;
  /** Name that the servers' certificates must bear. Default: the host of the connect string. */
  readonly serverName?: string | undefined;
  /** False takes a certificate of a trusted authority for whatever name. Default true. */
  readonly verifyHostname?: boolean | undefined;
  /** False takes any certificate: encrypted, but with whom? Default true. */
  readonly verifyServer?: boolean | undefined;
  readonly minVersion?: 'TLSv1.2' | 'TLSv1.3' | undefined;
  readonly maxVersion?: 'TLSv1.2' | 'TLSv1.3' | undefined;
  /** OpenSSL's list of cipher suites. Default: Node's. */
  readonly ciphers?: string | undefined;
}

export interface Identity {
  readonly scheme: string;
  readonly auth: string | Uint8Array;
}

export interface SaslIdentity {
  readonly username: string;
  readonly password: string;
}

/** Called for each connection, to make its exchange. */
export type SaslMechanism = (server: SaslServer) => SaslExchange | PromiseLike<SaslExchange>;

export interface SaslServer {
  /** As in the connect string. */
  readonly host: string;
  readonly port: number;
  /** The IP address that the connection leads to. */
  readonly address: string;
  /** Aborted when the login is over, whatever its outcome. */
  readonly signal: AbortSignal;
}

export interface SaslExchange {
  /** Answers a token of the server. The first challenge is empty. Steps never overlap. */
  step(challenge: Uint8Array): SaslStepResult | PromiseLike<SaslStepResult>;
  /** Called once, when the login is over and no step is running. Its errors are ignored. */
  dispose?(): void | PromiseLike<void>;
}

/** What `sessionId` and `sessionPassword` of a client have said. */
export interface SessionToResume {
  readonly id: bigint;
  readonly password: Uint8Array;
}

export interface CallOptions {
  /**
   * Ends the wait: the call rejects with `signal.reason`. A request that a server may have seen is
   * not undone by it.
   */
  readonly signal?: AbortSignal | undefined;
}

/** A stream that collects events, or a function that is called for each. */
export type Watch = WatchStream | ((event: WatchEvent) => void);

export interface ReadOptions extends CallOptions {
  /** Told once of the next change; see the operation for which changes count. */
  readonly watch?: Watch | undefined;
}

/** Without any of these a znode is persistent. */
export interface CreateMode {
  /** Deleted when this session ends. */
  readonly ephemeral?: boolean | undefined;
  /** A counter of the parent, ten digits, is appended to the name. */
  readonly sequential?: boolean | undefined;
  /** Deleted by the server some time after its last child. */
  readonly container?: boolean | undefined;
  /** Deleted by the server when it has no children and did not change for so long, ms. */
  readonly ttlMs?: number | undefined;
}

export interface CreateOptions extends CallOptions, CreateMode {
  /** Default: `defaultAcl` of `connect`. */
  readonly acl?: readonly Acl[] | undefined;
}

export interface VersionOptions extends CallOptions {
  /** The change is refused unless this is the present version. Default: any. */
  readonly version?: number | undefined;
}

export interface AddWatchOptions extends CallOptions {
  /** Tell of the whole subtree rather than of the znode and its list of children. */
  readonly recursive?: boolean | undefined;
}

export interface CheckWatchesOptions extends CallOptions {
  /** Which kind. Default `any`. */
  readonly type?: 'children' | 'data' | 'persistent' | 'persistent-recursive' | 'any' | undefined;
}

export interface RemoveWatchesOptions extends CheckWatchesOptions {
  /** Whose. Default: everybody's. */
  readonly watch?: Watch | undefined;
  /** Remove them here even when no server can be asked. */
  readonly local?: boolean | undefined;
}

/** Entries one by one, or with commas between them. */
export type TextList = string | readonly string[];

/** Steps (`joining`, `leaving`) or a whole new list (`members`). */
export interface ReconfigOptions extends CallOptions {
  /** `server.N=host:port:port[:role];[address:]port` each. */
  readonly joining?: TextList | undefined;
  /** Ids of servers. */
  readonly leaving?: string | readonly (string | number)[] | undefined;
  /** As `joining`. */
  readonly members?: TextList | undefined;
  /** Refused unless this is the version of the present configuration. Default: any. */
  readonly version?: bigint | undefined;
}

/** String data stands for its UTF-8 bytes; null is no data, which differs from empty data. */
export type Data = Uint8Array | string | null;

/** Which children: containers and znodes with a time to live count as persistent. */
export type ChildKind = 'all' | 'persistent' | 'ephemeral';

export interface ListOptions extends ReadOptions {
  /** Default `all`. */
  readonly kind?: ChildKind | undefined;
}

export interface RemoveRecursiveOptions extends CallOptions {
  /** Most znodes that may go, the one at the path among them. Default 100. */
  readonly nodesMax?: number | undefined;
}
