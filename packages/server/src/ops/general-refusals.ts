/**
 * How a request may be refused beside what its operation says of itself: for its bytes, for its
 * session, for the state of its connection or of the server. The peer has no code of its own but
 * these and those of `peer-operations.ts`, which the compiler sees to; docs/protocol.md is written
 * from here, and every reply that a client of a test gets is held to it. From client-protocol.md 5.
 */

import type { ErrorCode, ErrorName } from '@zabra/protocol';

/**
 * Which requests may meet it. `foreign`: of a number that no client may use, or not here. `write`:
 * a sync is none. `create`: whatever may make an ephemeral. `none`: it never leaves the server, or
 * only within the body of a reply.
 */
export type Refused = 'any' | 'foreign' | 'write' | 'write or sync' | 'create' | 'none';

export interface GeneralRefusal {
  readonly of: Refused;
  /** As docs/protocol.md says it, behind "the server itself says it to". */
  readonly when: string;
}

export const GENERAL_REFUSALS = {
  RUNTIMEINCONSISTENCY: {
    of: 'none',
    when: 'no request: it is the result of each part of a multi behind the one that failed',
  },
  MARSHALLINGERROR: {
    of: 'any',
    when: 'what does not decode, makes no sense, or would be too long to log or to answer',
  },
  UNIMPLEMENTED: {
    of: 'foreign',
    when:
      'a number that no client may use, then the connection ends; ' +
      "a write of ClickHouse Keeper's that the leader does not know",
  },
  SESSIONEXPIRED: { of: 'write', when: 'a write that the end of its session overtakes' },
  SESSIONMOVED: { of: 'none', when: 'nothing: the connection ends instead' },
  NOTREADONLY: { of: 'write or sync', when: 'a write or sync in read-only mode' },
  EPHEMERALONLOCALSESSION: {
    of: 'create',
    when: 'a create of an ephemeral by a local session that may not become global',
  },
  SESSIONCLOSEDREQUIRESASLAUTH: {
    of: 'any',
    when: 'what comes before the client has authenticated as it must, then the connection ends',
  },
  THROTTLEDOP: { of: 'any', when: 'what was held too long' },
  OPERATIONTIMEOUT: {
    of: 'any',
    when: 'a write or a new watch for which there is not enough memory or disk space',
  },
} as const satisfies Partial<Record<ErrorName, GeneralRefusal>>;

/** OK, or one of these codes. */
export type GeneralCode = (typeof ErrorCode)[keyof typeof GENERAL_REFUSALS | 'OK'];
