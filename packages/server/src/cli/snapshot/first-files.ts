/**
 * Restores a backup into the empty data directories of a server. The data is written as one
 * snapshot in a new epoch, so that its zxid is higher than any used before. There are two reasons:
 * - A server refuses clients that have seen a higher zxid than its own.
 * - A leftover transaction log with higher zxids would be replayed on top of the restored data.
 */

import fs from 'node:fs';
import path from 'node:path';
import { makeZxid } from '@zabra/protocol';
import { type DataDirectories, giveToOwner, hasHistory } from '../../config/data-directories.ts';
import { makeDurably, syncPath } from '../../config/make-directory.ts';
import { counted } from '../../host/amount-text.ts';
import { lockData } from '../../host/data-lock.ts';
import { SECRET_FILE, snapshotName } from '../../log/file-names.ts';
import { writeSnapshot } from '../../offline/backup/snapshot-output.ts';
import { historyAt, isConfiguration, type StoredState } from '../../offline/stored-history.ts';
import { endSessions } from '../../ops/end-sessions.ts';
import { secretOfSessions } from './kept-sessions.ts';
import { claimEpoch } from './restore-epoch.ts';
import { writeIdentity } from './restored-identity.ts';
import { outwaitSessions } from './session-wait.ts';

export interface FilesFlags {
  readonly epoch?: number;
  readonly keepSessions?: boolean;
  /** Whether to wait until the sessions of the replaced data have timed out. */
  readonly wait: boolean;
}

type Print = (line: string) => void;

export async function restoreFiles(
  backup: string,
  { state, epoch: knownEpoch }: StoredState,
  to: string,
  flags: FilesFlags,
  print: Print,
): Promise<void> {
  const directories = emptyDirectories(to);
  const dataDir = path.dirname(directories.snap);
  const lock = await lockData(directories, { log: print, onLost: print });
  try {
    const keepsSessions = flags.keepSessions === true;
    const secret = keepsSessions ? secretOfSessions(state, backup, dataDir) : null;
    const askedEpoch = flags.epoch ?? null;
    const question = { backup, dataDir, zxid: state.lastProcessedZxid, knownEpoch, askedEpoch };
    const epoch = claimEpoch(question, print);
    const zxid = makeZxid(epoch, 0);
    const digest = state.digest();
    if (flags.wait && !keepsSessions) await outwaitSessions(state, to, print);
    const ended = keepsSessions ? 0 : endSessions(state, zxid);
    state.lastProcessedZxid = zxid;
    const at = (name: string): string => path.join(directories.snap, name);
    if (secret !== null) fs.writeFileSync(at(SECRET_FILE), secret, { mode: 0o640, flush: true });
    await writeSnapshot(at(snapshotName(zxid)), state);
    writeIdentity(directories.snap, { digest, epoch, keepsSessions });
    syncPath(directories.snap);
    if (ended > 0) print(`Closed ${counted(ended, 'session')} and deleted their ephemerals`);
    print(`Restored into "${directories.snap}". Repeat this on each member, then start them all`);
    print(`The new epoch is ${epoch}. Restore all members with this epoch (--epoch ${epoch})`);
  } finally {
    await lock.release();
    giveToOwner(directories);
  }
}

function emptyDirectories(to: string): DataDirectories {
  if (/^zoo\.\w+$/.test(path.basename(to)) && !isConfiguration(to) && !fs.existsSync(to)) {
    throw new Error(`Cannot restore into "${to}": it looks like a zoo.cfg, but does not exist`);
  }
  const isVersion = path.basename(to) === 'version-2';
  const directories = historyAt(isVersion ? path.dirname(to) : to);
  for (const directory of [directories.log, directories.snap]) makeDurably(directory);
  if (!hasHistory(directories)) return directories;
  const places = [...new Set([directories.snap, directories.log])].join('" and "');
  const remedy = `Stop the server that uses it, and move "${places}" elsewhere`;
  throw new Error(`Cannot restore into "${to}": it has data. ${remedy}`);
}
