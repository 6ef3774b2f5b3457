/**
 * Implements `connect` and `open`, which create a client from a connect string and options.
 * `connect` waits for a session, whereas `open` returns at once. Both functions validate their
 * arguments before the first connection attempt.
 */

import { createHash, randomBytes } from 'node:crypto';
import {
  int64FromBigInt,
  JUTE_MAXBUFFER_DEFAULT,
  OPEN_ACL_UNSAFE,
  PASSWORD_BYTES,
} from '@zabra/protocol';
import { isConnected, SaslLogin, type SessionOptions } from '../session/index.ts';
import { check, checkAcl, checkOptions, checkText, connectTarget } from './arguments.ts';
import { ZooKeeperClient } from './client.ts';
import type { ConnectOptions, SaslIdentity, SessionToResume } from './client-options.ts';
import { ClientSession } from './client-session.ts';
import { type Dial, dialPlain, dialTls } from './dialing.ts';
import { makeError, refusal } from './errors.ts';
import { SessionDriver, TIMER_MAX_MS } from './session-driver.ts';

const SESSION_TIMEOUT_DEFAULT_MS = 30000;

/** Servers limit the size of requests but not of replies, and a list of children may be long. */
const REPLY_BYTES_MAX_DEFAULT = 64 * 1024 * 1024;

/**
 * Connects to an ensemble, and returns a client once a server has granted a session.
 * @param servers `host:port,host:port/chroot`
 * @throws BADARGUMENTS, AUTHFAILED
 * @throws CONNECTIONLOSS if no server grants a session within `connectTimeoutMs`
 * @throws SESSIONEXPIRED if the session given in the `session` option no longer exists
 * @example
 * const zk = await connect('127.0.0.1:2181');
 * await zk.create('/hello', 'world');
 * await zk.close();
 */
export async function connect(
  servers: string,
  connectOptions: ConnectOptions = {},
): Promise<ZooKeeperClient> {
  const options = checkConnect(servers, connectOptions);
  options.signal?.throwIfAborted();
  const { sessionTimeoutMs = SESSION_TIMEOUT_DEFAULT_MS } = options;
  const { connectTimeoutMs: timeoutMs = sessionTimeoutMs } = options;
  const timeout = AbortSignal.timeout(Math.min(Math.ceil(timeoutMs), TIMER_MAX_MS));
  const client = begin(servers, options, timeoutMs);
  const signals = options.signal === undefined ? [timeout] : [timeout, options.signal];
  try {
    await client.connected({ signal: AbortSignal.any(signals) });
    return client;
  } catch (error) {
    // Close a session that was granted at the last moment instead of letting it time out. Never
    // close a resumed session, which this client did not create.
    if (isConnected(client.state) && options.session === undefined) await client.close();
    else client.abandon();
    if (!timeout.aborted || options.signal?.aborted === true) throw error;
    const why = client.lastFailure === '' ? 'no server answered' : client.lastFailure;
    const message = `Cannot connect to "${servers}" within ${timeoutMs} ms: ${why}`;
    const details = { code: 'CONNECTIONLOSS', op: 'connect', outcome: 'not-applied' } as const;
    throw makeError(message, { ...details, cause: new Error(why) });
  }
}

function checkConnect(servers: string, options: ConnectOptions): ConnectOptions {
  checkText('connect', servers, 'servers');
  return checkOptions('connect', servers, options);
}

/**
 * Returns a client immediately and connects in the background. Calls on the client wait until a
 * session is established. `connectTimeoutMs` and `signal` are ignored.
 */
export function open(servers: string, options: ConnectOptions = {}): ZooKeeperClient {
  return begin(servers, checkConnect(servers, options), Infinity);
}

/** `connectTimeoutMs` is divided among the servers, so that each one is tried. */
function begin(
  servers: string,
  options: ConnectOptions,
  connectTimeoutMs: number,
): ZooKeeperClient {
  const ofSession = { ...sessionOptions(servers, options), connectTimeoutMs };
  const dial = dialOf(servers, options);
  const { renew: renews = false, defaultAcl = OPEN_ACL_UNSAFE } = options;
  checkAcl('connect', servers, defaultAcl);
  const session = new ClientSession(
    (onHappening) => new SessionDriver(ofSession, dial, onHappening, options.saslMechanism),
    { renews, defaultAcl },
  );
  const client = new ZooKeeperClient(session);
  for (const { scheme, auth } of options.auth ?? []) {
    // A rejection ends the session, and every call then reports it.
    client.addAuth(scheme, auth).catch(() => {});
  }
  return client;
}

/** Reports unusable keys before the first connection attempt. */
function dialOf(servers: string, { tls = false }: ConnectOptions): Dial {
  if (tls === false) return dialPlain;
  try {
    return dialTls(tls === true ? {} : tls);
  } catch (error) {
    const reason = `the key or the certificates cannot be used: ${(error as Error).message}`;
    throw refusal('BADARGUMENTS', 'connect', servers, reason);
  }
}

function sessionOptions(text: string, options: ConnectOptions): SessionOptions {
  const { servers, chroot } = connectTarget('connect', text);
  const { sessionTimeoutMs = SESSION_TIMEOUT_DEFAULT_MS, session } = options;
  const hasSaslMechanism = options.saslMechanism !== undefined;
  const hasBoth = hasSaslMechanism && options.sasl !== undefined;
  check('connect', text, hasBoth ? 'sasl and saslMechanism are both set, expected one' : '');
  return {
    servers,
    chroot,
    sessionTimeoutMs,
    readOnly: options.readOnly ?? false,
    renews: options.renew ?? false,
    credentials: session === undefined ? null : credentials(text, session),
    sasl: options.sasl === undefined ? null : saslLogin(text, options.sasl),
    hasSaslMechanism,
    requestBytesMax: options.requestBytesMax ?? JUTE_MAXBUFFER_DEFAULT,
    replyBytesMax: options.replyBytesMax ?? REPLY_BYTES_MAX_DEFAULT,
  };
}

function saslLogin(text: string, { username, password }: SaslIdentity): SaslLogin {
  check('connect', text, username === '' ? 'the SASL user name is empty' : '');
  return new SaslLogin(username, password, {
    md5: (bytes) => createHash('md5').update(bytes).digest(),
    randomBytes,
  });
}

function credentials(text: string, session: SessionToResume): SessionOptions['credentials'] {
  if (session.password.length !== PASSWORD_BYTES) {
    const reason = `the session password has ${session.password.length} bytes, expected 16`;
    throw refusal('BADARGUMENTS', 'connect', text, reason);
  }
  const { hi, lo } = int64FromBigInt(session.id);
  return { sessionHi: hi, sessionLo: lo, password: session.password.slice() };
}
