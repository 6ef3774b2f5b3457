/**
 * Defines the payload of ROSTER, in which a member describes itself and its ensemble to a proxy
 * (ADR 66). A later release may append fields.
 *
 *   roster  = long historyId, int sid, int state, int role, int count, listing...
 *   listing = int sid, int role, string host, int port, string address
 */

import { type HostPort, JuteReader, JuteWriter } from '@zabra/protocol';
import { supersedes } from '../../zab/history-id.ts';

export const MemberState = { WAITING: 0, SERVING: 1, STOPPING: 2 } as const;
/** `UNLISTED`: standalone, joining or removed. */
export const MemberRole = { UNLISTED: 0, VOTER: 1, OBSERVER: 2 } as const;

/** Where a member probably serves clients. */
export interface Listing extends HostPort {
  readonly sid: number;
  readonly role: number;
  /** The IP address of its election connection to the sender; empty if it has none. */
  readonly address: string;
}

export interface Roster {
  /** 0 if it is unknown. */
  readonly historyId: number;
  /** The low 32 bits, as in the other frames. */
  readonly sid: number;
  readonly state: number;
  readonly role: number;
  /** Empty for a proxy that may not read the list. */
  readonly listings: readonly Listing[];
}

const LISTING_BYTES_MIN = 20;
const PORT_MAX = 65_535;

/** Whether the member's data was recovered after the other history had begun. */
export function isRecoveredSince({ historyId }: Roster, otherId: number): boolean {
  return supersedes(historyId, otherId);
}

export function encodeRoster({ historyId, sid, state, role, listings }: Roster): Uint8Array {
  const w = new JuteWriter(256);
  w.number(historyId);
  for (const value of [sid, state, role, listings.length]) w.int(value | 0);
  for (const listing of listings) {
    w.int(listing.sid | 0);
    w.int(listing.role);
    w.string(listing.host);
    w.int(listing.port);
    w.string(listing.address);
  }
  return w.toBytes();
}

/** Null if the bytes are malformed. */
export function decodeRoster(bytes: Uint8Array): Roster | null {
  const r = new JuteReader().reset(bytes, 0, bytes.length);
  const [historyId, sid, state, role] = [r.number(), r.int(), r.int(), r.int()];
  const listings = Array.from({ length: Math.max(0, r.count(LISTING_BYTES_MIN)) }, () => {
    const member = { sid: r.int(), role: r.int() };
    return { ...member, host: r.string() ?? '', port: r.int(), address: r.string() ?? '' };
  });
  const isDialable = ({ host, port }: Listing) => host !== '' && port > 0 && port <= PORT_MAX;
  return r.failed ? null : { historyId, sid, state, role, listings: listings.filter(isDialable) };
}
