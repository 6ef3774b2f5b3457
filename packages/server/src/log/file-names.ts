/**
 * Builds and parses the names of the files in `version-2` (storage-and-config.md 2 and 5.4). Apache
 * treats any name that starts with `snapshot` or `log` as a data file, even `snapshot.4b.tmp` or
 * `log.4C.fixed`. Zabra does not (`stray-files.ts`). Apache must not mistake Zabra's additional
 * files for data files, so their names avoid both prefixes.
 */

import { ZXID_MAX, ZXID_NONE, zxidFromHex, zxidToHex } from '@zabra/protocol';
import type { Compression } from './decompressor.ts';

/** A snapshot that is being written. One that is found at startup is discarded. */
export const SNAPSHOT_TEMPORARY = 'zabra.snapshot';
/** A snapshot received from a leader, until it has replaced the old history. */
export const RECEIVED_SNAPSHOT = 'zabra.received';
/** Describes a truncation or installation in progress; see `intent`. */
export const INTENT_FILE = 'zabra.intent';
/** Lower bound of what was acknowledged as synced; see `watermark`. */
export const WATERMARK_FILE = 'zabra.watermark';
/** A watermark that this version could not read. */
export const WATERMARK_ASIDE = 'zabra.watermark.aside';
/** In the snapshot directory: the progress of the log in the other directory; see `log-mark`. */
export const LOG_MARK = 'zabra.log-elsewhere';
/** The zxid of the newest log file; see `log-mark`. */
export const NEWEST_LOG_MARK = 'zabra.newest-log';
/** Records that the other members found this history to have diverged; see `log-mark`. */
export const DIVERGED_MARK = 'zabra.diverged';
/** The history ID of a restored snapshot; see `restore-mark`. */
export const RESTORE_MARK = 'zabra.restored';
/** The secret from which session passwords are computed; see `secret-file`. */
export const SECRET_FILE = 'zabra.session-secret';
/** An empty file by which the operator ends a member's wait (ADR 62). */
export const PERMIT_FILE = 'zabra.proceed';
/** Files of a replaced history are named with this prefix, a zxid and their original name. */
const KEPT_PREFIX = 'zabra.kept.';
export const ACCEPTED_EPOCH_FILE = 'acceptedEpoch';
export const CURRENT_EPOCH_FILE = 'currentEpoch';

const SNAPSHOT_PREFIX = 'snapshot';
const LOG_PREFIX = 'log';

export function segmentName(zxid: number): string {
  return `${LOG_PREFIX}.${zxidToHex(zxid)}`;
}

export function snapshotName(zxid: number): string {
  return `${SNAPSHOT_PREFIX}.${zxidToHex(zxid)}`;
}

/** Returns the first zxid according to the name, or ZXID_NONE for a name without one. */
export function zxidOfSegmentName(name: string): number {
  return zxidOfName(name, LOG_PREFIX);
}

export function zxidOfSnapshotName(name: string): number {
  return zxidOfName(name, SNAPSHOT_PREFIX);
}

/** Whether a server could have given this name to a log file. */
export function isSegmentName(name: string): boolean {
  return /^log\.[0-9a-f]+$/i.test(name) && name.startsWith(LOG_PREFIX);
}

export function isSnapshotName(name: string): boolean {
  return /^snapshot\.[0-9a-f]+(\.gz|\.snappy)?$/i.test(name) && name.startsWith(SNAPSHOT_PREFIX);
}

/**
 * Returns the name for a file of a replaced history that ended at `zxid`. Such files are never read
 * or purged.
 */
export function keptName(zxid: number, name: string): string {
  return `${KEPT_PREFIX}${zxidToHex(zxid)}.${name}`;
}

/** Extracts the zxid and original name from a `keptName`. Returns null for any other name. */
export function parseKeptName(
  name: string,
): { readonly end: string; readonly name: string } | null {
  const [, end, former] = /^zabra\.kept\.([0-9a-f]+)\.(.+)$/.exec(name) ?? [];
  return end === undefined || former === undefined ? null : { end, name: former };
}

/** Returns a snapshot's compression, based on its file extension. */
export function compressionOfName(name: string): Compression {
  const suffix = name.slice(name.lastIndexOf('.') + 1).toLowerCase();
  return suffix === 'gz' || suffix === 'snappy' ? suffix : 'none';
}

/**
 * A zxid that is too large yields ZXID_MAX, so that recovery finds and rejects the file. As in
 * Java, a sign is accepted, but a name with a negative zxid is ignored.
 */
function zxidOfName(name: string, prefix: string): number {
  const parts = name.split('.');
  const digits = /^\+?([0-9a-fA-F]+)$/.exec(parts[1] ?? '')?.[1];
  if (parts[0] !== prefix || digits === undefined) return ZXID_NONE;
  const zxid = zxidFromHex(digits.replace(/^0+(?=.)/, ''));
  if (Number.isNaN(zxid)) return ZXID_NONE;
  // A zxid with the top bit set is printed as 16 digits, which Java cannot parse.
  return zxid < 0 ? ZXID_NONE : Math.min(zxid, ZXID_MAX);
}
