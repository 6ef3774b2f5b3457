/**
 * Chooses the leader epoch for an ensemble that is restored from a backup (ADR 36):
 * - It must be higher than all earlier epochs, because servers refuse a client that has seen a
 *   higher zxid than their own.
 * - It must be the same on all members. Otherwise a member with a higher epoch could start late,
 *   win an election, and erase the writes made since the restore.
 */

import fs from 'node:fs';
import os from 'node:os';
import path from 'node:path';
import { EPOCH_MAX } from '@zabra/protocol';
import { orElse } from '../../config/attempt.ts';
import { readMyid } from '../../config/myid-file.ts';
import { replaceFiles } from '../../host/server-files.ts';
import { timeText } from '../../host/time-text.ts';
import { EPOCH_LEAP } from '../../log/epoch-files.ts';
import { ACCEPTED_EPOCH_FILE } from '../../log/file-names.ts';
import { RESTORE_RECORD_FILE, readRestoreRecord } from '../../offline/backup/restored-directory.ts';

/** Other members that are restored to the same zxid within this time get the same epoch. */
const ROUND_MS = 6 * 3_600_000;

export interface EpochQuestion {
  readonly backup: string;
  readonly dataDir: string;
  /** The zxid to restore, and the highest epoch in the backup. */
  readonly zxid: number;
  readonly knownEpoch: number;
  readonly askedEpoch: number | null;
}

/** Chooses and records the epoch. Throws if the requested epoch is too low. */
export function claimEpoch(question: EpochQuestion, print: (line: string) => void): number {
  const { backup, dataDir, zxid, knownEpoch, askedEpoch } = question;
  const own = path.join(dataDir, RESTORE_RECORD_FILE);
  const shared = path.join(homeOf(backup), RESTORE_RECORD_FILE);
  const member = String(readMyid(dataDir) ?? `${os.hostname()}:${dataDir}`);
  const last = readRestoreRecord(shared);
  const seen = Math.max(knownEpoch, readRestoreRecord(own)?.epoch ?? 0);
  const isRound =
    last !== null &&
    last.zxid === zxid &&
    last.epoch > seen &&
    Date.now() - last.timeMs < ROUND_MS &&
    !last.members.includes(member);
  const highest = Math.max(seen, epochMovedAside(dataDir));
  // Round up, so that members that have seen different epochs choose the same one.
  const next = (Math.floor(Math.max(highest, last?.epoch ?? 0) / EPOCH_LEAP) + 2) * EPOCH_LEAP;
  const epoch = askedEpoch ?? (isRound && last.epoch > highest ? last.epoch : next);
  if (epoch <= highest || epoch >= EPOCH_MAX) {
    throw new Error(
      `Cannot restore with epoch ${epoch}: --epoch must be from ${highest + 1} to ${EPOCH_MAX - 1}`,
    );
  }
  if (askedEpoch === null && epoch === last?.epoch) {
    const earlier = `Another member was restored at ${timeText(last.timeMs)}; using its epoch`;
    print(`${earlier}. If the ensemble has run since then, restore again with --epoch ${next}`);
  }
  const members = [...(last?.epoch === epoch ? last.members : []), member];
  const text = `${JSON.stringify({ epoch, zxid, timeMs: Date.now(), members })}\n`;
  replaceFiles({ [own]: text }, { flush: true });
  try {
    replaceFiles({ [shared]: text }, { flush: true });
  } catch (error) {
    print(
      `Cannot save the new epoch (${epoch}) in "${shared}": ${(error as Error).message}. ` +
        'A later restore of the ensemble could reuse this epoch; ' +
        `to prevent that, run the later restore with --epoch ${epoch + 2 * EPOCH_LEAP}`,
    );
  }
  return epoch;
}

/** The directory for the record. Backups from `zabra k8s backup` share their parent directory. */
function homeOf(backup: string): string {
  const isOwn =
    fs.statSync(backup).isDirectory() && !/^zookeeper-\d{8}T/.test(path.basename(backup));
  return isOwn ? backup : path.dirname(backup);
}

/** The epoch of a `version-2` that was renamed within the data directory. */
function epochMovedAside(dataDir: string): number {
  const epochs = fs.readdirSync(dataDir).map((name) => {
    const file = path.join(dataDir, name, ACCEPTED_EPOCH_FILE);
    return Number(orElse('', () => fs.readFileSync(file, 'latin1')));
  });
  return Math.max(0, ...epochs.filter((epoch) => Number.isInteger(epoch) && epoch < EPOCH_MAX / 2));
}
