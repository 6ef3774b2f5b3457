/**
 * Encodes and decodes the report that servers exchange in DIGEST and SNAP packets to check that
 * their data trees are identical (ADR 32). It holds the digest of the sender's tree, and evidence
 * that helps the leader decide which server is wrong if the digests differ:
 *
 *   digest      long        the digest of the sender's tree
 *   standing    int         whether the tree matched other servers' digests in earlier checks:
 *                           0 no, 1 unknown, 2 yes; negative if those checks predate the dispute
 *   copied      zxid, long  the zxid and digest of the snapshot that the sender got from a leader
 *   agreed      zxid, long  the zxid and digest of the tree when it last matched a leader's
 *   comparison  int         whether the tree matches the leader's now: 0 unchecked, 1 yes, 2 no
 */

import { JuteReader, JuteWriter } from '@zabra/protocol';
import { type Packet, readData } from './packet.ts';

/** A learner's assessment of the leader's digest. */
export const DigestComparison = { NOT_COMPARED: 0, MATCHES: 1, DIFFERS: 2 } as const;

/** Halves are int32; both are 0 while digests are off. */
export interface Digest {
  readonly hi: number;
  readonly lo: number;
}

/** The digest of a tree at one zxid. The zxid is 0 if there is no such point. */
export interface DigestAtZxid extends Digest {
  readonly zxid: number;
}

export interface DigestEvidence extends Digest {
  /**
   * How the tree compares with digests that others have computed: 0 contradicted, 1 unknown,
   * 2 matched. Negative if that is older than the dispute, and so no evidence.
   */
  readonly standing: number;
  /** The point at which this process loaded the tree from a leader's snapshot. */
  readonly copied: DigestAtZxid;
  /** The last point at which the tree matched a transaction's or a leader's digest. */
  readonly agreed: DigestAtZxid;
}

export interface DigestReport extends DigestEvidence {
  readonly zxid: number;
  readonly comparison: number;
}

export function encodeDigestReport(
  evidence: DigestEvidence,
  comparison: number = DigestComparison.NOT_COMPARED,
): Uint8Array {
  const w = new JuteWriter(64);
  w.long(evidence.hi, evidence.lo);
  w.int(evidence.standing);
  for (const { zxid, hi, lo } of [evidence.copied, evidence.agreed]) {
    w.zxid(zxid);
    w.long(hi, lo);
  }
  w.int(comparison);
  return w.toBytes();
}

/** Null if the packet has none. */
export function decodeDigestReport(packet: Packet): DigestReport | null {
  const r = readData(new JuteReader(), packet);
  const point = (zxid: number): DigestAtZxid => {
    r.long();
    return { zxid, hi: r.hi, lo: r.lo };
  };
  const own = { ...point(packet.zxid), standing: r.int() };
  const report = { ...own, copied: point(r.zxid()), agreed: point(r.zxid()), comparison: r.int() };
  return r.failed ? null : report;
}

export function hasDigest({ hi, lo }: Digest): boolean {
  return hi !== 0 || lo !== 0;
}

export function isSameDigest(a: Digest, b: Digest): boolean {
  return a.hi === b.hi && a.lo === b.lo;
}

/** A copied tree is evidence against a member only if it was copied while that member agreed. */
export function isIndependent({ copied }: DigestEvidence, { agreed }: DigestEvidence): boolean {
  return copied.zxid === 0 || copied.zxid < agreed.zxid || isSameDigest(copied, agreed);
}
