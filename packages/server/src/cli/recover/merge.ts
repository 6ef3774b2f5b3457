/**
 * `zabra recover --merge`: reads the data directories of all given members, and shows a plan for
 * merging them. It then replaces this server's log and snapshots with a snapshot of the merged
 * data. The replacement is atomic, so an interrupted merge leaves either the old files or the new
 * snapshot. It is safe to run the command again after an interruption.
 */

import fs from 'node:fs';
import path from 'node:path';
import process from 'node:process';
import { zxidToHex } from '@zabra/protocol';
import type { DataDirectories } from '../../config/data-directories.ts';
import type { ServerSettings } from '../../config/settings.ts';
import {
  type MergeMark,
  readMergeMark,
  removeMergeMark,
  writeMergeMark,
} from '../../host/merge-mark.ts';
import type { Fences } from '../../io/disk/file-disk.ts';
import { snapshotName } from '../../log/file-names.ts';
import { OfflineStore, offlineOptions, RealDisk } from '../../offline/offline-store.ts';
import { ReadProgress } from '../../offline/read-progress.ts';
import { historyAt } from '../../offline/stored-history.ts';
import { recoveredHistoryId } from '../../zab/history-id.ts';
import { makeVerifier } from '../../zab/quorum-verifier.ts';
import { findRunningServer } from '../doctor/running-server.ts';
import { copyData } from './data-copy.ts';
import { type MergePlan, mergePlanText, moveToNewZxid, planMerge } from './merge-plan.ts';
import { examineSource, type MergeSource } from './merge-source.ts';

export interface MergeOrder {
  /** The caller must have locked the data directories. */
  readonly settings: ServerSettings;
  readonly fences: Fences;
  readonly places: readonly string[];
  readonly epoch: number | null;
  readonly backup: string | null;
  readonly acceptsLoss: boolean;
  readonly confirm: (confirmation: string) => Promise<boolean>;
  readonly print: (text: string) => void;
}

export async function merge(order: MergeOrder): Promise<void> {
  const { settings, print } = order;
  const { directories } = settings.edge;
  const plan = await examine(order);
  const backup = path.resolve(order.backup ?? freeBackup(directories, plan.zxid));
  print(mergePlanText(plan, backup));
  if (plan.losses.length > 0 && !order.acceptsLoss) {
    throw new Error(
      'Cannot merge without loss; nothing was changed. Name more directories or backups with ' +
        '--merge, or add --accept-loss to accept the losses listed above',
    );
  }
  if (!(await order.confirm(plan.confirmation))) return;
  print(`Copying the current files to "${backup}"\n`);
  copyData(backup, directories, []);
  print('Writing the merged snapshot\n');
  if (plan.losses.length > 0) {
    writeMergeMark(directories.snap, { ...plan, snapshotName: snapshotName(plan.zxid) });
  }
  await install(plan, order);
  removeMergeMark(directories.snap);
  const others = ', then the other members. They will copy their data from this server';
  print(`Done. Start this server${plan.epoch === null ? '' : others}.\n`);
}

async function examine({ settings, places, epoch }: MergeOrder): Promise<MergePlan> {
  const { directories } = settings.edge;
  const { ensemble, sid } = settings.peer;
  if (ensemble !== null && !makeVerifier(ensemble).voters.includes(sid)) {
    throw new Error(
      `Cannot merge into server ${sid}: it does not vote, so it cannot become the leader. ` +
        "Run the merge on a voter, and pass this server's data directory to --merge",
    );
  }
  const options = offlineOptions(settings);
  const progress = new ReadProgress();
  const own = await examineSource(directories, options, progress);
  const sources: [MergeSource, ...MergeSource[]] = [own];
  try {
    const mark = readMergeMark(directories.snap);
    if (mark !== null && isInstalled(own, mark)) {
      const { confirmation, losses } = mark;
      const notes = ['the other directories, because this run only finishes an interrupted merge'];
      const plan = planMerge({ sources, ensemble, options, epoch: null });
      return { ...plan, confirmation, losses: [...losses], notes };
    }
    const seen = new Set([fs.realpathSync(directories.snap)]);
    for (const place of places) {
      const other = directoriesAt(place);
      if (seen.has(fs.realpathSync(other.snap))) continue;
      seen.add(fs.realpathSync(other.snap));
      if ((await findRunningServer(path.resolve(place), other)) !== null) {
        throw new Error(`Cannot merge: a server is using "${other.snap}"; stop it first`);
      }
      sources.push(await examineSource(other, options, progress));
    }
    return planMerge({ sources, ensemble, options, epoch });
  } finally {
    for (const source of sources) await source.close();
  }
}

function isInstalled({ segments, snapshots }: MergeSource, mark: MergeMark): boolean {
  return segments.length === 0 && snapshots.some(({ name }) => name === mark.snapshotName);
}

function directoriesAt(place: string): DataDirectories {
  if (!fs.existsSync(place)) throw new Error(`Cannot merge: "${place}" does not exist`);
  const found = historyAt(place);
  const missing = [found.snap, found.log].find((directory) => !fs.existsSync(directory));
  if (missing === undefined) return found;
  if (missing === found.snap && fs.existsSync(found.log)) {
    process.stderr.write(`"${missing}" does not exist; only the log of "${place}" is used\n`);
    return { snap: found.log, log: found.log };
  }
  if (missing === found.snap) {
    const reason = `"${place}" has no snapshots or log files, and "${missing}" does not exist`;
    throw new Error(`Cannot merge: ${reason}. Omit this location`);
  }
  process.stderr.write(`"${missing}" does not exist; only the snapshots of "${place}" are used\n`);
  return { snap: found.snap, log: found.snap };
}

/** Finds an unused backup name, because an interrupted merge may have left a partial copy. */
function freeBackup({ snap }: DataDirectories, zxid: number): string {
  const first = path.join(path.dirname(snap), `before-recovery-${zxidToHex(zxid)}`);
  let name = first;
  for (let count = 2; fs.existsSync(name); count++) name = `${first}-${count}`;
  return name;
}

async function install(plan: MergePlan, { settings, fences }: MergeOrder): Promise<void> {
  const { epoch, zxid, voters } = plan;
  const { state } = plan.replay;
  const disk = new RealDisk(settings.edge.directories, fences);
  const store = new OfflineStore(disk, { ...offlineOptions(settings), toleratesDamage: true });
  const { storage } = store;
  try {
    const failure = await store.recover();
    if (failure !== null) throw new Error(failure.message);
    if (epoch !== null) await store.fulfil(storage.storeAcceptedEpoch(epoch));
    moveToNewZxid(plan);
    const digest = settings.peer.digestEnabled ? state.digest() : null;
    await store.fulfil(storage.installSnapshot(state.openStream(), zxid, digest));
    // With a new history ID, members that still have the lost transactions keep their files.
    const isSame = plan.losses.length === 0;
    const id = isSame ? plan.historyId : recoveredHistoryId(Date.now(), settings.peer.sid);
    if (epoch !== null)
      await store.fulfil(storage.storeCurrentEpoch(epoch, id, isSame ? voters : []));
    else if (!isSame) storage.nameOrigin({ id, voters: [] });
    await store.fulfil(storage.settle());
  } finally {
    await store.close();
  }
}
