/**
 * Encodes and decodes what Zabra adds to the PING packets of the quorum protocol (ADR 45).
 *
 * Every PING carries a stamp, which tells when the leader sent it. The stamp travels in the
 * packet's authinfo field, which learners of every version, including Apache's, copy into their
 * reply. The leader therefore knows how recently each learner was still following it.
 *
 * Between members that support leases, the packets have these fields too:
 *
 *   leader's PING    = long confirmedMs, int unheardMs, int suspectAfterMs
 *   learner's report = list of active sessions, long sentMs, int behindMs
 *
 * A learner that stops in order says so with a `behindMs` of -1 (ADR 56).
 */

import { type Id, JuteReader, JuteWriter } from '@zabra/protocol';
import { type Packet, readData } from './packet.ts';

const STAMP_SCHEME = 'zabra';
const BEAT_BYTES = 16;
const FINAL = -1;
/** The size of the fields that follow the sessions in a report. */
export const REPORT_BYTES = 12;
/** A stamp is a time in microseconds, so that PINGs of the same millisecond can be told apart. */
export const STAMPS_PER_MS = 1000;

/** What a leader, or an observer master, tells a learner. */
export interface Beat {
  /** The start of the learner's lease, on the learner's own clock. */
  readonly confirmedMs: number;
  /** For how long the leader's PINGs have gone unanswered. */
  readonly unheardMs: number;
  /** For how long the leader may be silent before it is suspected. */
  readonly suspectAfterMs: number;
}

/** What a learner tells its leader. */
export interface Report {
  /** On the learner's clock. */
  readonly sentMs: number;
  /** By how much the news from the learner's own observers is older than the report. */
  readonly behindMs: number;
  /** The learner serves nobody any more, so this report covers all later times too. */
  readonly isFinal: boolean;
}

export function encodeStamp(stamp: number): readonly Id[] {
  return [{ scheme: STAMP_SCHEME, id: String(stamp) }];
}

/** Returns the stamp that a learner has sent back, or 0 if there is none. */
export function decodeStamp({ auth }: Packet): number {
  const stamp = auth?.[0]?.scheme === STAMP_SCHEME ? Number(auth[0].id) : 0;
  return Number.isSafeInteger(stamp) ? stamp : 0;
}

export function encodeBeat({ confirmedMs, unheardMs, suspectAfterMs }: Beat): Uint8Array {
  const w = new JuteWriter(BEAT_BYTES);
  // No session is older than its server's clock, so 0 grants nothing.
  w.number(Math.max(0, Math.floor(confirmedMs)));
  w.int(unheardMs);
  w.int(suspectAfterMs);
  return w.toBytes();
}

/** Returns null for a PING that is too short. */
export function decodeBeat(packet: Packet): Beat | null {
  const r = readData(new JuteReader(), packet);
  const beat = { confirmedMs: r.number(), unheardMs: r.int(), suspectAfterMs: r.int() };
  return r.failed ? null : beat;
}

export function writeReport(w: JuteWriter, { sentMs, behindMs, isFinal }: Report): void {
  w.number(Math.floor(sentMs));
  w.int(isFinal ? FINAL : Math.ceil(behindMs));
}

export function readReport(r: JuteReader): Report {
  const sentMs = r.number();
  const behindMs = r.int();
  return { sentMs, behindMs: Math.max(0, behindMs), isFinal: behindMs === FINAL };
}
