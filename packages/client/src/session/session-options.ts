/**
 * What a session machine is made from, and what of a session can be carried to another machine.
 */

import { assert } from '@zabra/protocol';
import type { ServerAddress } from './connect-string.ts';
import { SaslLogin } from './sasl-login.ts';
import {
  BYTES_MAX,
  convert,
  converting,
  FLAG,
  INT,
  INT_MAX,
  listOf,
  MORE_THAN_0,
  optional,
  orNull,
  OPTIONS,
  record,
  type Rule,
  rule,
  SECRET_BYTES,
  TEXT,
  whole,
} from './value-rules.ts';

/** Enough to take a session over: whoever holds the password is its client. */
export interface SessionCredentials {
  readonly sessionHi: number;
  readonly sessionLo: number;
  readonly password: Uint8Array;
}

export interface SessionOptions {
  readonly servers: readonly ServerAddress[];
  /** Empty for none. */
  readonly chroot: string;
  /** Asked for, ms; the server answers with what it grants. */
  readonly sessionTimeoutMs: number;
  /**
   * How long the first session may take in all, ms, of which each server gets its part. Default:
   * no bound but the session timeout.
   */
  readonly connectTimeoutMs?: number;
  /** Whether a server in read-only mode will do. */
  readonly readOnly: boolean;
  /** Whether it asks for another session where one has expired. Default: that is the end. */
  readonly renews?: boolean;
  /** A session to resume; null for a new one. */
  readonly credentials: SessionCredentials | null;
  /** Who to be by SASL on every connection; null for nobody. */
  readonly sasl: SaslLogin | null;
  /** The owner runs a SASL mechanism, through `ready.saslStep`. Excludes `sasl`. */
  readonly hasSaslMechanism?: boolean;
  /** Longest request, bytes: a server closes the connection on a longer one. */
  readonly requestBytesMax: number;
  /** Longest reply, bytes. */
  readonly replyBytesMax: number;
}

const PORT_MAX = 65535;

const ADDRESSES = listOf(record<ServerAddress>({ host: TEXT, port: whole(1, PORT_MAX) }));

export const SERVERS: Rule = (value, name) => {
  const isEmpty = Array.isArray(value) && value.length === 0;
  return isEmpty
    ? `${name} is empty, expected at least one`
    : ADDRESSES(convert(ADDRESSES, value), name);
};

const SESSION = record<SessionOptions>({
  servers: SERVERS,
  chroot: TEXT,
  sessionTimeoutMs: converting(Math.trunc as (value: unknown) => number, whole(1, INT_MAX)),
  connectTimeoutMs: optional(MORE_THAN_0),
  readOnly: optional(FLAG),
  renews: optional(FLAG),
  credentials: orNull(
    record<SessionCredentials>({ sessionHi: INT, sessionLo: INT, password: SECRET_BYTES }),
  ),
  sasl: orNull(rule('a SaslLogin', (value) => value instanceof SaslLogin)),
  hasSaslMechanism: optional(FLAG),
  requestBytesMax: optional(BYTES_MAX),
  replyBytesMax: optional(BYTES_MAX),
});

/** Throws for options that no session can be made from. */
export function assertSessionOptions(options: SessionOptions): void {
  const fault = SESSION(convert(SESSION, options), OPTIONS);
  assert(fault === '', `Cannot create a session: ${fault}`);
  const hasBoth = options.sasl !== null && Boolean(options.hasSaslMechanism);
  assert(!hasBoth, 'Cannot create a session: sasl and hasSaslMechanism are both set, expected one');
}
