/**
 * Encodes and decodes what a connection takes along when it moves to another member (ADR 58). Only
 * members read it. A member refuses a format that it does not know.
 *
 *   state   = int format, buffer challenge, zxid, long session, int timeoutMs, bool speaksKeeper,
 *             string address, string saslUser, buffer grants, vector of identity, watch...
 *   identity = string scheme, string id
 *   watch    = byte modes, string path
 */

import { type Id, JuteReader, JuteWriter } from '@zabra/protocol';
import { WatchMode } from '../../tree/watch-mode.ts';
import type { WatchTable } from '../../tree/watch-table.ts';

const FORMAT = 1;
const IDENTITY_BYTES_MIN = 8;
const ALL_MODES = Object.values(WatchMode).reduce<number>((all, mode) => all | mode, 0);

export interface MovingState {
  /** What the next member sent in READY. It ties the state to one connection of that member. */
  readonly challenge: Uint8Array;
  /** The previous member has sent the events of all changes up to this zxid. */
  readonly zxid: number;
  readonly hi: number;
  readonly lo: number;
  readonly timeoutMs: number;
  readonly speaksKeeper: boolean;
  readonly remoteHost: string;
  readonly saslUser: string | null;
  /** See `Authentication.grantsOf`. */
  readonly grants: Uint8Array;
  readonly identities: readonly Id[];
}

/** The encoded watches of a state. */
export interface MovingWatches {
  readonly count: number;
  readonly bytes: Uint8Array;
}

export function encodeState(
  state: MovingState,
  watches: WatchTable,
  watcherId: number,
): Uint8Array {
  const w = new JuteWriter();
  w.int(FORMAT);
  w.bytes(state.challenge);
  w.zxid(state.zxid);
  w.long(state.hi, state.lo);
  w.int(state.timeoutMs);
  w.bool(state.speaksKeeper);
  w.string(state.remoteHost);
  w.string(state.saslUser);
  w.bytes(state.grants);
  w.int(state.identities.length);
  for (const { scheme, id } of state.identities) {
    w.string(scheme);
    w.string(id);
  }
  watches.forEachPathOf(watcherId, (ref, modes) => {
    w.byte(modes);
    w.string(watches.pathAt(ref));
  });
  return w.toBytes();
}

/** Returns null if the bytes are malformed, or of another format. */
export function decodeState(bytes: Uint8Array): (MovingState & { watches: MovingWatches }) | null {
  const r = new JuteReader(bytes.length).reset(bytes, 0, bytes.length);
  if (r.int() !== FORMAT) return null;
  const [challenge, zxid] = [r.bytes(), r.zxid()];
  r.long();
  const session = { hi: r.hi, lo: r.lo, timeoutMs: r.int(), speaksKeeper: r.bool() };
  const [remoteHost, saslUser, grants] = [r.string(), r.string(), r.bytes()];
  const identities = Array.from({ length: Math.max(0, r.count(IDENTITY_BYTES_MIN)) }, () => ({
    scheme: r.string() ?? '',
    id: r.string() ?? '',
  }));
  if (r.failed || challenge === null || remoteHost === null || grants === null) return null;
  const watches = { count: 0, bytes: bytes.subarray(r.position) };
  for (; r.remaining() > 0; watches.count++) {
    const modes = r.byte();
    if (modes === 0 || (modes & ~ALL_MODES) !== 0 || r.range() < 0 || r.failed) return null;
  }
  return { challenge, zxid, ...session, remoteHost, saslUser, grants, identities, watches };
}

export function addWatches({ bytes }: MovingWatches, watches: WatchTable, watcherId: number): void {
  const r = new JuteReader(bytes.length).reset(bytes, 0, bytes.length);
  while (r.remaining() > 0) {
    const modes = r.byte() as WatchMode;
    r.range();
    watches.addBytes(bytes, r.rangeStart, r.rangeEnd, watcherId, modes);
  }
}

/** The next member's zxid, and a value that it will never send again. */
export function encodeChallenge(zxid: number, nonce: Uint8Array): Uint8Array {
  const w = new JuteWriter(32);
  w.zxid(zxid);
  w.raw(nonce, 0, nonce.length);
  return w.toBytes();
}

export function zxidOfChallenge(challenge: Uint8Array): number {
  return new JuteReader().reset(challenge, 0, challenge.length).zxid();
}

/** The leader keeps this hash of a state, and lets one connection claim the session with it. */
export const TICKET_ALGORITHM = 'sha256';
