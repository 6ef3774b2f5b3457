/**
 * Encodes and decodes the report that servers exchange to check that their data trees are identical
 * (ADR 32). The report, called a testimony, contains the sender's tree digest and the results of
 * its earlier digest comparisons. It is sent in DIGEST and SNAP packets. When two digests differ,
 * the leader uses the reports to decide which server has the wrong data.
 *
 *   testimony = long digest, int standing, point copied, point agreed, int opinion
 *   point     = zxid, long digest
 */

import { JuteReader, JuteWriter } from '@zabra/protocol';
import { type Packet, readData } from './packet.ts';

/** A learner's assessment of the leader's digest. */
export const Opinion = { ABSTAINS: 0, AGREES: 1, DIFFERS: 2 } as const;

/** Halves are int32; both are 0 while digests are off. */
export interface Digest {
  readonly hi: number;
  readonly lo: number;
}

/** The digest of a tree at one zxid. The zxid is 0 if there is no such point. */
export interface Point extends Digest {
  readonly zxid: number;
}

export interface TreeWitness extends Digest {
  /**
   * How the tree compares with digests that others have computed: 0 contradicted, 1 unknown,
   * 2 matched. Negative if that is older than the dispute, and so no evidence.
   */
  readonly standing: number;
  /** The point at which this process loaded the tree from a leader's snapshot. */
  readonly copied: Point;
  /** The last point at which the tree matched a transaction's or a leader's digest. */
  readonly agreed: Point;
}

export interface Testimony extends TreeWitness {
  readonly zxid: number;
  readonly opinion: number;
}

export function encodeTestimony(
  witness: TreeWitness,
  opinion: number = Opinion.ABSTAINS,
): Uint8Array {
  const w = new JuteWriter(64);
  w.long(witness.hi, witness.lo);
  w.int(witness.standing);
  for (const { zxid, hi, lo } of [witness.copied, witness.agreed]) {
    w.zxid(zxid);
    w.long(hi, lo);
  }
  w.int(opinion);
  return w.toBytes();
}

/** Null if the packet has none. */
export function decodeTestimony(packet: Packet): Testimony | null {
  const r = readData(new JuteReader(), packet);
  const point = (zxid: number): Point => {
    r.long();
    return { zxid, hi: r.hi, lo: r.lo };
  };
  const own = { ...point(packet.zxid), standing: r.int() };
  const testimony = { ...own, copied: point(r.zxid()), agreed: point(r.zxid()), opinion: r.int() };
  return r.failed ? null : testimony;
}

export function hasDigest({ hi, lo }: Digest): boolean {
  return hi !== 0 || lo !== 0;
}

export function isSameDigest(a: Digest, b: Digest): boolean {
  return a.hi === b.hi && a.lo === b.lo;
}

/** A copied tree is evidence against a member only if it was copied while that member agreed. */
export function isIndependent({ copied }: TreeWitness, { agreed }: TreeWitness): boolean {
  return copied.zxid === 0 || copied.zxid < agreed.zxid || isSameDigest(copied, agreed);
}
