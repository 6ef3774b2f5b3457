/**
 * Defines the option types for connecting and for each operation. docs/reference/client.md explains
 * the defaults and limits.
 */

import type { Acl } from '@zabra/protocol';
import type { SaslStepResult, SessionState } from '../session/session-ready.ts';
import type { WatchEvent } from './public-records.ts';
import type { WatchStream } from './watch-stream.ts';

export type { SaslStepResult } from '../session/session-ready.ts';

/** `reason` describes the cause of the state change. It is empty if nothing went wrong. */
export type StateListener = (state: SessionState, reason: string) => void;

export interface ConnectOptions {
  /**
   * Requested session timeout, in ms. The server may adjust it to its own limits. Default 30000.
   */
  readonly sessionTimeoutMs?: number | undefined;
  /** How long `connect` keeps trying, in ms. Default: the session timeout. */
  readonly connectTimeoutMs?: number | undefined;
  /** Accept a server in read-only mode. Default false. */
  readonly readOnly?: boolean | undefined;
  /** Identities to authenticate with on every connection. */
  readonly auth?: readonly Identity[] | undefined;
  /**
   * Credentials for SASL DIGEST-MD5, which give the session an identity with the scheme `sasl`. The
   * connection succeeds only if the client and the server both prove that they know the password.
   */
  readonly sasl?: SaslIdentity | undefined;
  /**
   * Log in with a SASL mechanism that the program supplies, such as GSSAPI. Cannot be combined with
   * `sasl`.
   */
  readonly saslMechanism?: SaslMechanism | undefined;
  /**
   * Start a new session when the current one expires. `onState` reports EXPIRED, then CONNECTED.
   * Watches are kept, ephemerals are lost, and pending calls fail. By default, the client stops
   * when its session expires.
   */
  readonly renew?: boolean | undefined;
  /**
   * The ACL of every znode that is created without `acl`. Default: all permissions for everyone.
   */
  readonly defaultAcl?: readonly Acl[] | undefined;
  /** An existing session to resume instead of creating a new one. */
  readonly session?: SessionToResume | undefined;
  /** Maximum request size in bytes, at most the servers' `jute.maxbuffer`. Default 1048575. */
  readonly requestBytesMax?: number | undefined;
  /** Maximum reply size in bytes. Default 64 MiB. */
  readonly replyBytesMax?: number | undefined;
  /** Connect over TLS. `true` trusts Node's default CAs. Default: no TLS. */
  readonly tls?: boolean | TlsOptions | undefined;
  /** Cancels the connection attempt. It has no effect once `connect` has resolved. */
  readonly signal?: AbortSignal | undefined;
}

/** Keys and certificates are PEM, as text or bytes. */
export interface TlsOptions {
  /** CA certificates that verify the servers. Default: Node's default CAs. */
  readonly ca?: string | Uint8Array | undefined;
  /** If true, trust every certificate in `ca`, including intermediate ones, as Java does. */
  readonly allowPartialTrustChain?: boolean | undefined;
  /**
   * This client's certificate and chain, which give the session an identity with the scheme `x509`.
   */
  readonly cert?: string | Uint8Array | undefined;
  readonly key?: string | Uint8Array | undefined;
  /** Passphrase of an encrypted key. */
  readonly passphrase?: string | undefined;
  /** Name that the servers' certificates must match. Default: the host of the connect string. */
  readonly serverName?: string | undefined;
  /** If false, accept a certificate from a trusted CA for any host name. Default true. */
  readonly verifyHostname?: boolean | undefined;
  /** If false, accept any certificate, so that the server is not authenticated. Default true. */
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

/** Called for each connection to create its SASL exchange. */
export type SaslMechanism = (server: SaslServer) => SaslExchange | PromiseLike<SaslExchange>;

export interface SaslServer {
  /** The host as written in the connect string. */
  readonly host: string;
  readonly port: number;
  /** The IP address of the connected server. */
  readonly address: string;
  /** Aborted when the login is over, whatever its outcome. */
  readonly signal: AbortSignal;
}

export interface SaslExchange {
  /**
   * Computes the response to a challenge from the server. The first challenge is empty. The client
   * waits for each call to finish before it makes the next.
   */
  step(challenge: Uint8Array): SaslStepResult | PromiseLike<SaslStepResult>;
  /** Called once, when the login is over and no step is running. Its errors are ignored. */
  dispose?(): void | PromiseLike<void>;
}

/** The `sessionId` and `sessionPassword` of another client. */
export interface SessionToResume {
  readonly id: bigint;
  readonly password: Uint8Array;
}

export interface CallOptions {
  /**
   * Cancels the call, which then rejects with `signal.reason`. A request that was already sent may
   * still take effect.
   */
  readonly signal?: AbortSignal | undefined;
}

/** The receiver of watch events: a stream, or a function that is called for each event. */
export type Watch = WatchStream | ((event: WatchEvent) => void);

export interface ReadOptions extends CallOptions {
  /** Sets a one-time watch. Each method documents which changes trigger the watch. */
  readonly watch?: Watch | undefined;
}

/** Selects the kind of znode to create. By default, the znode is persistent. */
export interface CreateMode {
  /** The server deletes the znode when this session ends. */
  readonly ephemeral?: boolean | undefined;
  /** Append the parent's ten-digit sequence number to the name. */
  readonly sequential?: boolean | undefined;
  /** The server deletes the znode some time after its last child is deleted. */
  readonly container?: boolean | undefined;
  /** The server deletes the znode if it has no children and is unchanged for this many ms. */
  readonly ttlMs?: number | undefined;
}

export interface CreateOptions extends CallOptions, CreateMode {
  /** Default: `defaultAcl` of `connect`. */
  readonly acl?: readonly Acl[] | undefined;
}

export interface VersionOptions extends CallOptions {
  /** The expected version. The operation fails if the current version differs. Default: any. */
  readonly version?: number | undefined;
}

export interface AddWatchOptions extends CallOptions {
  /** Watch the whole subtree instead of only the znode and its list of children. */
  readonly recursive?: boolean | undefined;
}

export interface CheckWatchesOptions extends CallOptions {
  /** The type of watch. Default `any`. */
  readonly type?: 'children' | 'data' | 'persistent' | 'persistent-recursive' | 'any' | undefined;
}

export interface RemoveWatchesOptions extends CheckWatchesOptions {
  /** The watcher to remove. Default: all watchers. */
  readonly watch?: Watch | undefined;
  /** Remove the watches from the client even if no server is reachable. */
  readonly local?: boolean | undefined;
}

/** An array of entries, or a comma-separated string. */
export type TextList = string | readonly string[];

/** An incremental change (`joining`, `leaving`) or a complete new list (`members`). */
export interface ReconfigOptions extends CallOptions {
  /** Servers to add, each as `server.N=host:port:port[:role];[address:]port`. */
  readonly joining?: TextList | undefined;
  /** IDs of the servers to remove. */
  readonly leaving?: string | readonly (string | number)[] | undefined;
  /** The complete new membership, in the same format as `joining`. */
  readonly members?: TextList | undefined;
  /** The expected configuration version. The call fails if it differs. Default: any. */
  readonly version?: bigint | undefined;
}

/** Strings are encoded as UTF-8. Null means no data, which differs from empty data. */
export type Data = Uint8Array | string | null;

/** The kind of children to list. Containers and TTL znodes count as persistent. */
export type ChildKind = 'all' | 'persistent' | 'ephemeral';

export interface ListOptions extends ReadOptions {
  /** Default `all`. */
  readonly kind?: ChildKind | undefined;
}

export interface RemoveRecursiveOptions extends CallOptions {
  /** Maximum number of znodes to delete, including the one at the path. Default 100. */
  readonly nodesMax?: number | undefined;
}
