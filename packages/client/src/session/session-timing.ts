/**
 * Derives all timeouts of a session from the negotiated session timeout. Until a server grants a
 * session, the timeout that the client requested is used instead. See client-protocol.md 18
 * (ZooKeeper's `ClientCnxn`).
 */

/** Maximum idle time before a ping, in ms, regardless of the session timeout. */
const PING_MAX_MS = 10000;
/** Safety margin in ms by which a ping precedes one third of the session timeout. */
const PING_GUARD_MS = 1000;

/** How long one server may take to accept the connection, and again to grant the session, ms. */
export function connectTimeoutMs(sessionTimeoutMs: number, serverCount: number): number {
  return Math.max(1, Math.floor(sessionTimeoutMs / serverCount));
}

/** How long a connection may be silent, in ms. The rest of the timeout is left for reconnecting. */
export function readTimeoutMs(sessionTimeoutMs: number): number {
  return Math.max(1, Math.floor((sessionTimeoutMs * 2) / 3));
}

/** Idle time after which the client sends a ping, in ms. */
export function pingAfterMs(sessionTimeoutMs: number): number {
  const thirdMs = Math.floor(readTimeoutMs(sessionTimeoutMs) / 2);
  if (thirdMs <= PING_GUARD_MS) return Math.max(1, thirdMs);
  return Math.min(Math.max(PING_GUARD_MS, thirdMs - PING_GUARD_MS), PING_MAX_MS);
}
