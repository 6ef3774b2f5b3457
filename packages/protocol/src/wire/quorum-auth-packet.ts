/**
 * Encodes and decodes QuorumAuthPacket, which carries one step of the SASL login between two
 * servers. On the quorum port, the login precedes all other messages. On the election port, it
 * follows the initial message (INIT). The packet has no length prefix:
 *
 *   long   magic   a constant that identifies this kind of packet
 *   int    status  in progress (0), success (1) or error (-1)
 *   buffer token   the SASL token
 *
 * Its first byte, 0x5f, distinguishes it from all other messages on these ports, which start with
 * 0x00 or 0xff. See quorum-protocol.md 16 (ZooKeeper's `QuorumAuth`).
 */

import { EMPTY_BYTES } from '../base/bytes.ts';
import type { JuteReader } from './jute-reader.ts';
import type { JuteWriter } from './jute-writer.ts';

export const QuorumAuthStatus = { IN_PROGRESS: 0, SUCCESS: 1, ERROR: -1 } as const;

export interface QuorumAuthPacket {
  /** One of `QuorumAuthStatus`, or any other value that the peer sent. */
  readonly status: number;
  /** A null token is read as empty. */
  readonly token: Uint8Array;
}

/** Upstream describes the magic number as negative, but it is positive on the wire. */
const MAGIC_HI = 0x5f243501;
const MAGIC_LO = 0x3501edcc;
export const QUORUM_AUTH_FIRST_BYTE = 0x5f;

/** Magic, status and length. */
const HEAD_BYTES = 16;
/** Maximum token size, in bytes. Active Directory tickets list groups and can reach 48,000. */
const TOKEN_BYTES_MAX = 65_536;

/** Reads one packet from the bytes received so far. The cursor advances only if it is complete. */
export function readQuorumAuthPacket(r: JuteReader): QuorumAuthPacket | 'incomplete' | 'malformed' {
  const start = r.position;
  if (r.remaining() < HEAD_BYTES) return 'incomplete';
  r.long();
  if (r.hi !== MAGIC_HI || r.lo !== MAGIC_LO) return 'malformed';
  const status = r.int();
  const length = r.int();
  if (length < -1 || length > TOKEN_BYTES_MAX) return 'malformed';
  if (r.remaining() < length) {
    r.position = start;
    return 'incomplete';
  }
  const tokenStart = r.position;
  if (length <= 0) return { status, token: EMPTY_BYTES };
  r.skip(length);
  return { status, token: r.buffer.slice(tokenStart, r.position) };
}

export function writeQuorumAuthPacket(w: JuteWriter, status: number, token: Uint8Array): void {
  w.long(MAGIC_HI, MAGIC_LO);
  w.int(status);
  w.bytes(token);
}
