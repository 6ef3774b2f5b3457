/**
 * Lists why a client connection can end. The reason decides whether output that is already written
 * is still sent, and it is the key under which `zabra_closed_connections` counts the connection.
 */

interface Closing {
  /** Whether the connection stays open until its output has been sent. */
  readonly flushes: boolean;
  /** docs/reference/metrics.md is generated from this text. */
  readonly meaning: string;
}

const flushing = (meaning: string): Closing => ({ flushes: true, meaning });
const abrupt = (meaning: string): Closing => ({ flushes: false, meaning });

export const CLOSE_REASONS = {
  disconnected: abrupt('The client or the network closed the connection first'),
  command: flushing('The server answered a four-letter word'),
  session_closed: flushing('The client closed its session'),
  session_expired: abrupt('The session expired, or was closed through another connection'),
  session_moved: abrupt('The client reconnected, or its proxy moved the session'),
  session_invalid: flushing('The client asked for an expired session, or had a wrong password'),
  session_refused: abrupt('The server or its leader refused to create a session'),
  move_refused: flushing('The server refused a session that a proxy tried to move to it'),
  client_ahead: abrupt('The client has seen a transaction that this server lacks'),
  lease_expired: abrupt('No quorum confirmed the session in time'),
  idle: abrupt('The client sent nothing for its session timeout'),
  no_handshake: abrupt('The client did not establish a session within 10 seconds'),
  not_serving: abrupt(
    'The server had no leader or no disk space, or was read-only, stopping or just restored',
  ),
  role_ended: abrupt('The role of the server ended, and the client could not wait for the next'),
  maintenance: flushing('The server stopped, or a reconfiguration ended its role'),
  shed: abrupt('An operator told the server to shed connections'),
  connection_limit: abrupt('There were too many connections, or too many new ones at once'),
  overload: abrupt("The client's requests or watches needed too much memory or time"),
  slow_reader: abrupt('The unsent output exceeded `zabra.clientOutputBytesMax`'),
  auth_failed: flushing('The client failed to authenticate, or did not although it must'),
  login_changed: flushing("A reload changed or revoked what the client's login grants"),
  wrong_ensemble: abrupt('The client asked for an ensemble with another name'),
  unknown_request: flushing('The client sent a request of an unknown type'),
  malformed: abrupt('The client sent a frame that is too long or cannot be decoded'),
} as const;

export type CloseReason = keyof typeof CLOSE_REASONS;
