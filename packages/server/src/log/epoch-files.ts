/**
 * Reads the files `acceptedEpoch` and `currentEpoch` at startup (quorum-protocol.md 4.3,
 * storage-and-config.md 12.2). Each file contains one decimal number. If a file is missing or
 * outdated, this module chooses a safe replacement value:
 *
 * - For `acceptedEpoch` it errs on the high side, because too low a value could let two leaders
 *   share an epoch. It uses the upper bound saved in the file `zabra.watermark`, if available.
 * - For `currentEpoch` it errs on the low side, because too high a value could let a server with
 *   old data win an election. It uses E, the epoch of the server's last transaction.
 *
 * Using E is safe even if the lost `currentEpoch` was E + 1, because every server in epoch E + 1
 * has all of this server's transactions. If `acceptedEpoch` may be above E + 1, the lost value may
 * have been too. There is then no safe replacement, and this module returns an error.
 */

import { assert, EPOCH_MAX, epochOf, utf8Decode } from '@zabra/protocol';
import { type DiskReader, readFileStart } from './disk.ts';
import { ACCEPTED_EPOCH_FILE, CURRENT_EPOCH_FILE } from './file-names.ts';

/** The longest file that is read. No epoch has more digits. */
const FILE_BYTES_MAX = 64;
/**
 * Larger than the number of elections that a server can have joined without a trace in its history,
 * but small enough for other members to accept.
 */
export const EPOCH_LEAP = 1024;

/** An upper bound on the elections a member can have seen under Apache since it last ran Zabra. */
const INTERLUDE_EPOCHS_MAX = 65_536;

export interface Epochs {
  /** Null if the file is missing or unreadable. */
  readonly accepted: number | null;
  readonly current: number | null;
  /** What is wrong with the existing files, or null. */
  readonly damage: string | null;
}

export interface SettledEpochs {
  readonly accepted: number;
  readonly current: number;
}

export function readEpochs(reader: DiskReader): Epochs {
  const accepted = readEpoch(reader, ACCEPTED_EPOCH_FILE);
  const current = readEpoch(reader, CURRENT_EPOCH_FILE);
  const damages = [accepted, current].filter((found) => typeof found === 'string');
  return {
    accepted: typeof accepted === 'string' ? null : accepted,
    current: typeof current === 'string' ? null : current,
    damage: damages.length === 0 ? null : damages.join('; '),
  };
}

/**
 * Determines the epochs from the last zxid and the upper bound of accepted epochs (null if
 * unknown). The caller writes those that changed. Returns an error message if the server must not
 * start.
 */
export function settleEpochs(
  found: Epochs,
  lastZxid: number,
  acceptedMax: number | null,
): SettledEpochs | string {
  const lastEpoch = Math.max(0, epochOf(lastZxid));
  // A server never logs a transaction of an epoch that it has not accepted.
  const isStale = found.accepted !== null && found.accepted < lastEpoch;
  const current = isStale && (found.current ?? 0) < lastEpoch ? null : found.current;
  const floor = Math.max(lastEpoch, current ?? 0);
  // The history comes from a standalone server or was copied here.
  const isNew = found.accepted === null && current === null && found.damage === null;
  const highest = isStale ? null : found.accepted;
  if (highest !== null && highest < floor) {
    return `The accepted epoch, ${highest} is less than the current epoch, ${floor}. ${WHICH}`;
  }
  const boundMax = acceptedMax !== null && acceptedMax >= floor ? acceptedMax : null;
  const bound = highest ?? boundMax ?? (isNew ? lastEpoch : null);
  const accepted = Math.max(bound ?? Math.min(floor + EPOCH_LEAP, EPOCH_MAX), floor);
  // The server crashed between logging an epoch's history and writing currentEpoch. A contiguous
  // history with one transaction of an epoch contains all of that epoch's initial history.
  if (current !== null) return { accepted, current: floor };
  if (bound !== null && bound <= lastEpoch + 1) return { accepted, current: lastEpoch };
  const range = bound === null ? `at least ${lastEpoch}` : `between ${lastEpoch} and ${bound}`;
  const why = found.damage ?? `"${CURRENT_EPOCH_FILE}" is missing or out of date`;
  return `Cannot determine the current epoch: ${why}. The epoch is known to be ${range}`;
}

/** Rejects an absurd acceptedEpoch, which the ensemble would adopt and then run out of epochs. */
export function plausibleEpochs(found: Epochs, acceptedMax: number): Epochs {
  const { accepted, current } = found;
  const knownMax = Math.max(acceptedMax, current ?? 0);
  if (accepted === null || accepted <= knownMax + INTERLUDE_EPOCHS_MAX) return found;
  const damage = `"${ACCEPTED_EPOCH_FILE}" holds ${accepted}, expected ${acceptedMax}`;
  return { accepted: null, current, damage };
}

/**
 * Corrects the files' epochs with a valid watermark, which is written before each of them and,
 * unlike them, has a checksum.
 */
export function correctedEpochs(found: Epochs, acceptedMax: number, current: number): Epochs {
  const accepted = found.accepted === null ? null : Math.max(found.accepted, acceptedMax);
  if (current < 0) return { ...found, accepted };
  if ((found.current ?? 0) <= current) return { ...found, accepted, current };
  const damage = `"${CURRENT_EPOCH_FILE}" holds ${found.current}, expected ${current}`;
  return { accepted, current: null, damage };
}

/** Returns upper bounds of both epochs, for a damaged history that reached at least `zxid`. */
export function highestEpochs(
  found: Epochs,
  zxid: number,
  acceptedMax: number | null,
): SettledEpochs {
  const floor = Math.max(epochOf(zxid), found.current ?? 0);
  const isNew = found.accepted === null && found.current === null && found.damage === null;
  const known = Math.max(found.accepted ?? -1, acceptedMax ?? -1, isNew ? floor : -1);
  const accepted = known >= floor ? known : Math.min(floor + EPOCH_LEAP, EPOCH_MAX);
  return { accepted, current: found.current === null ? accepted : floor };
}

const WHICH = `If the current epoch is correct, write that number into "${ACCEPTED_EPOCH_FILE}"`;

export function encodeEpoch(epoch: number): Uint8Array {
  assert(epoch >= 0 && epoch <= EPOCH_MAX, `Cannot store epoch ${epoch}: it is out of range`);
  return Uint8Array.from(String(epoch), (digit) => digit.charCodeAt(0));
}

function readEpoch(reader: DiskReader, name: string): number | null | string {
  if (reader.sizeBytes('snap', name) === 0) return `"${name}" is empty`;
  const bytes = readFileStart(reader, name, FILE_BYTES_MAX);
  if (bytes === null) return null;
  const line = utf8Decode(bytes, 0, bytes.length).split('\n')[0] as string;
  const epoch = /^\d+$/.test(line) ? Number(line) : Number.NaN;
  if (epoch <= EPOCH_MAX) return epoch;
  return `"${name}" holds "${line.replaceAll('\0', '\\0')}", expected a number up to ${EPOCH_MAX}`;
}
