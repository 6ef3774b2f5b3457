/**
 * File names in `version-2` and how they are parsed (storage-and-config.md 2 and 5.4). Apache
 * accepts any name with the right prefix, so recovery and purge include `snapshot.4b.tmp` and
 * `log.4C.fixed`. Zabra's side files therefore use neither prefix.
 */

import { ZXID_MAX, ZXID_NONE, zxidFromHex, zxidToHex } from '@zabra/protocol';
import type { Compression } from './decompressor.ts';

/** A snapshot while it is written; worthless when found at start. */
export const SNAPSHOT_TEMPORARY = 'zabra.snapshot';
/** A snapshot received from a leader, until it has replaced what was there. */
export const RECEIVED_SNAPSHOT = 'zabra.received';
/** What a truncation or installation in progress is about to do; see `intent`. */
export const INTENT_FILE = 'zabra.intent';
/** Lower bound of what was acknowledged as synced; see `watermark`. */
export const WATERMARK_FILE = 'zabra.watermark';
/** A watermark that this version could not read. */
export const WATERMARK_ASIDE = 'zabra.watermark.aside';
/** Beside the snapshots: how far the log in the other directory has come; see `log-mark`. */
export const LOG_MARK = 'zabra.log-elsewhere';
/** The zxid of the newest log file; see `log-mark`. */
export const NEWEST_LOG_MARK = 'zabra.newest-log';
/** The other members have found this history wrong; see `log-mark`. */
export const DIVERGED_MARK = 'zabra.diverged';
/** Before the zxid and the name of each file of a history that another one has replaced. */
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

/** Zxid of the first entry as the name tells it; ZXID_NONE for a name that recovery ignores. */
export function zxidOfSegmentName(name: string): number {
  return zxidOfName(name, LOG_PREFIX);
}

export function zxidOfSnapshotName(name: string): number {
  return zxidOfName(name, SNAPSHOT_PREFIX);
}

/** Whether purge and the check of mixed directories count the file as one of the kind. */
export function isSegmentName(name: string): boolean {
  return name.startsWith(`${LOG_PREFIX}.`);
}

export function isSnapshotName(name: string): boolean {
  return name.startsWith(`${SNAPSHOT_PREFIX}.`);
}

/** Where a file of a replaced history stays, which ended at `zxid`; nothing reads or purges it. */
export function keptName(zxid: number, name: string): string {
  return `${KEPT_PREFIX}${zxidToHex(zxid)}.${name}`;
}

/** The zxid and the former name out of a `keptName`; null for any other name. */
export function parseKeptName(
  name: string,
): { readonly end: string; readonly name: string } | null {
  const [, end, former] = /^zabra\.kept\.([0-9a-f]+)\.(.+)$/.exec(name) ?? [];
  return end === undefined || former === undefined ? null : { end, name: former };
}

/** How a snapshot is to be read, by the last dotted part of its name. */
export function compressionOfName(name: string): Compression {
  const suffix = name.slice(name.lastIndexOf('.') + 1).toLowerCase();
  return suffix === 'gz' || suffix === 'snappy' ? suffix : 'none';
}

/**
 * A name of a zxid that is too big for us gives ZXID_MAX, so that recovery meets and refuses it.
 * A sign is accepted as Java does; with a minus the name is of no use to anybody.
 */
function zxidOfName(name: string, prefix: string): number {
  const parts = name.split('.');
  const digits = /^\+?([0-9a-fA-F]+)$/.exec(parts[1] ?? '')?.[1];
  if (parts[0] !== prefix || digits === undefined) return ZXID_NONE;
  const zxid = zxidFromHex(digits.replace(/^0+(?=.)/, ''));
  if (Number.isNaN(zxid)) return ZXID_NONE;
  // The top bit set prints as 16 digits that Java does not read back.
  return zxid < 0 ? ZXID_NONE : Math.min(zxid, ZXID_MAX);
}
