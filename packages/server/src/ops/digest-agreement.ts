/**
 * DigestAgreement: records whether this server's tree matches the digests in transactions (ADR 32).
 * A mismatch does not show whether this server or the proposer is wrong, so this class only
 * collects evidence.
 */

import { epochOf, ZXID_NONE } from '@zabra/protocol';

/**
 * How the tree compares with digests that another member has computed; higher is better. OUTDATED:
 * it has agreed with the leader and no longer does, so what it matched before is no evidence.
 */
export const Standing = { OUTDATED: -1, CONTRADICTED: 0, UNKNOWN: 1, MATCHED: 2 } as const;

/** Transactions between these two may be missing: mismatches began right after them. */
export interface SuspectedGap {
  readonly afterZxid: number;
  readonly beforeZxid: number;
}

const NOWHERE = { zxid: 0, hi: 0, lo: 0 };

export class DigestAgreement {
  /** Since the start of the process. */
  mismatchCount = 0;
  firstMismatchZxid: number = ZXID_NONE;
  /** The first of the mismatches that continue up to now; ZXID_NONE: the last digest matched. */
  mismatchingSinceZxid: number = ZXID_NONE;
  gap: SuspectedGap | null = null;
  /** A snapshot has shown that nothing is missing before this zxid. It outlasts a reload. */
  clearedGapZxid: number = ZXID_NONE;
  standing: number = Standing.UNKNOWN;
  /** Where the tree was taken from a leader's snapshot; halves of digests are int32. */
  copied: Readonly<typeof NOWHERE> = NOWHERE;
  /** Where it last had the digest of a transaction or of a leader. */
  readonly agreed = { ...NOWHERE };
  /** We led this epoch, or copied its leader's tree: its digests prove nothing about ours. */
  dependentEpoch = -1;
  /** A mismatch is referred to the other members, so it does not count against this server. */
  isDisputable = false;
  /** Our digest differs from another member's, and nobody has said yet who is wrong. */
  isDisputed = false;
  /** Another match would change nothing but `agreed`, which the caller may then set itself. */
  isSteady = false;
  /** The change of epochs since the last comparison. */
  #boundary: SuspectedGap | null = null;

  get isMismatching(): boolean {
    return this.mismatchingSinceZxid !== ZXID_NONE;
  }

  /** The state must not be served, not even to read-only clients. */
  get isInDoubt(): boolean {
    return this.gap !== null || this.isDisputed;
  }

  /** The first transaction of an epoch was applied. */
  onEpoch(lastZxid: number, zxid: number): void {
    this.isSteady = false;
    this.#boundary = { afterZxid: this.#boundary?.afterZxid ?? lastZxid, beforeZxid: zxid };
  }

  /** `hi` and `lo` are those of the tree. */
  onCompared(zxid: number, hi: number, lo: number, isMatch: boolean): void {
    const boundary = this.#boundary;
    this.#boundary = null;
    this.isSteady = isMatch;
    const isIndependent = epochOf(zxid) !== this.dependentEpoch;
    if (isMatch) {
      this.#agree(zxid, hi, lo);
      if (isIndependent) this.standing = Standing.MATCHED;
      return;
    }
    if (this.mismatchCount++ === 0) this.firstMismatchZxid = zxid;
    if (isIndependent && !this.isDisputable) this.standing = Standing.CONTRADICTED;
    if (this.isMismatching) return;
    this.mismatchingSinceZxid = zxid;
    this.gap = boundary?.beforeZxid === this.clearedGapZxid ? null : boundary;
  }

  /** The leader has the same tree. */
  onConfirmed({ zxid, hi, lo }: Readonly<typeof NOWHERE>): void {
    this.#agree(zxid, hi, lo);
    this.isSteady = false;
    this.isDisputed = false;
    if (this.standing === Standing.OUTDATED) this.standing = Standing.UNKNOWN;
  }

  onOutdated(): void {
    this.standing = Standing.OUTDATED;
    this.isSteady = false;
  }

  /** Another tree has replaced ours. */
  reset(): void {
    this.onConfirmed(NOWHERE);
    this.copied = NOWHERE;
    this.standing = Standing.UNKNOWN;
    this.dependentEpoch = -1;
    this.isDisputable = false;
    this.#boundary = null;
  }

  #agree(zxid: number, hi: number, lo: number): void {
    this.mismatchingSinceZxid = ZXID_NONE;
    this.gap = null;
    this.agreed.zxid = zxid;
    this.agreed.hi = hi | 0;
    this.agreed.lo = lo | 0;
  }
}
