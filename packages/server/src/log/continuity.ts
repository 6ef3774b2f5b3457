/**
 * Checks that no transaction is missing between two consecutive log entries. Recovery, the
 * background file check (`scrub`) and the offline tools all use this check (ADR 31). A leader also
 * uses it when sending a DIFF from the log files.
 *
 * Within an epoch, zxids are consecutive, so a missing transaction is easy to detect. At a change
 * of epoch, however, the counter restarts. Suppose that 5:1 (epoch:counter) comes after 4:7. The
 * log may be complete, or 4:8 to 4:20 may be missing. To reveal such a gap, a log file that begins
 * an epoch stores the zxid of the preceding transaction. This stored zxid is called a link
 * (`log-format`). Files written by Apache ZooKeeper or by Zabra before 0.3.0 have no link.
 */

import { counterOf, ZXID_NONE, zxidToHex } from '@zabra/protocol';
import { zxidFollows } from './log-format.ts';

/**
 * Returns why `next` cannot directly follow `last`, or null. `link` is the file's link if `next` is
 * its first entry, otherwise ZXID_NONE.
 */
export function whyDiscontinuous(last: number, next: number, link: number): string | null {
  if (!zxidFollows(last, next)) return gapText(last, next);
  // A snapshot at the start of an epoch contains all earlier epochs.
  const isLinked = link === ZXID_NONE || link === last || (counterOf(last) === 0 && link < last);
  return isLinked ? null : `${gapText(last, next)}, but it was written after 0x${zxidToHex(link)}`;
}

/** Like `whyDiscontinuous`, but uses snapshots: each proves that a transaction existed. */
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
