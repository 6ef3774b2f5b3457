/**
 * The one check that a history is continuous, for recovery, DIFF from log files, the scrub and the
 * offline tools (ADR 31).
 *
 * Within an epoch, zxids show every gap. Between epochs they do not: 5:1 may follow 4:7, or 4:8 to
 * 4:20 may be missing. So a log file that begins an epoch carries a link, the zxid of the preceding
 * transaction (`log-format`). Files of Apache and of releases before 0.3.0 have no link.
 */

import { counterOf, ZXID_NONE, zxidToHex } from '@zabra/protocol';
import { zxidFollows } from './log-format.ts';

/**
 * Why `next` cannot directly follow `last`, or null. `link` is that of the file if `next` is its
 * first entry, otherwise ZXID_NONE.
 */
export function whyDiscontinuous(last: number, next: number, link: number): string | null {
  if (!zxidFollows(last, next)) return gapText(last, next);
  // A snapshot at the start of an epoch contains all earlier epochs.
  const isLinked = link === ZXID_NONE || link === last || (counterOf(last) === 0 && link < last);
  return isLinked ? null : `${gapText(last, next)}, but it was written after 0x${zxidToHex(link)}`;
}

/** As `whyDiscontinuous`, by the evidence of snapshots: each was taken after a transaction. */
export function whySkipsSnapshot(
  last: number,
  next: number,
  snapshotZxids: readonly number[],
): string | null {
  const skipped = snapshotZxids.find((zxid) => zxid > last && zxid < next && counterOf(zxid) > 0);
  if (skipped === undefined) return null;
  return `${gapText(last, next)}, but there is a snapshot of 0x${zxidToHex(skipped)}`;
}

function gapText(last: number, next: number): string {
  return `the log continues with zxid 0x${zxidToHex(next)} after 0x${zxidToHex(last)}`;
}
