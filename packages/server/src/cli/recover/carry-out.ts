/**
 * Applies the plan of `zabra recover`, which restarts an ensemble from one surviving member. The
 * steps run in this order:
 * 1. Copy the current files as a backup.
 * 2. Write the new epoch and a snapshot of the surviving data.
 * 3. Write a JSON file that documents the recovery.
 * 4. Write the new server list.
 *
 * An interruption is safe, because the old server list stays in effect until the last step. The old
 * list still includes the lost members, so the server cannot form a quorum and accepts no writes. A
 * retry is safe, because each attempt uses a higher epoch.
 */

import fs from 'node:fs';
import path from 'node:path';
import { int64Hex, utf8Encode, zxidToHex } from '@zabra/protocol';
import { backupPath, dynamicPath, dynamicText, nextPath } from '../../config/dynamic-files.ts';
import type { ServerSettings } from '../../config/settings.ts';
import { versionText } from '../../host/version.ts';
import { ConfigFiles } from '../../io/disk/config-files.ts';
import type { Fences } from '../../io/disk/file-disk.ts';
import { OfflineStore, offlineOptions, RealDisk } from '../../offline/offline-store.ts';
import { endSessions } from '../../ops/end-sessions.ts';
import { formatEnsembleText } from '../../zab/ensemble-text.ts';
import { recoveredHistoryId } from '../../zab/history-id.ts';
import { copyData } from './data-copy.ts';
import type { RecoveryPaths, RecoveryPlan } from './plan.ts';
import type { Survivor } from './survivor.ts';

interface Order {
  readonly plan: RecoveryPlan;
  readonly places: RecoveryPaths;
  readonly settings: ServerSettings;
  readonly fences: Fences;
  readonly wallMs: number;
}

export async function carryOut(order: Order): Promise<void> {
  const { plan, places, settings } = order;
  const { directories } = settings.edge;
  copyData(places.backup, directories, configFilesOf(places.configFile, settings));
  await rewriteHistory(order);
  const record = `${JSON.stringify(recordOf(order), null, 2)}\n`;
  fs.writeFileSync(places.record, record, { flag: 'wx', flush: true });
  await writeConfiguration(places.configFile, plan);
}

async function rewriteHistory(order: Order): Promise<void> {
  const { plan, settings, wallMs } = order;
  const { directories } = settings.edge;
  const store = new OfflineStore(new RealDisk(directories, order.fences), offlineOptions(settings));
  const { state, storage } = store;
  try {
    const failure = await store.recover();
    if (failure !== null) throw new Error(failure.message);
    checkSame(plan.survivor, store);
    await store.fulfil(storage.storeAcceptedEpoch(plan.epoch));
    endSessions(state, plan.zxid);
    const text = utf8Encode(formatEnsembleText(plan.ensemble));
    state.database.tree.setConfigNode(text, plan.zxid, wallMs);
    const digest = settings.peer.digestEnabled ? state.digest() : null;
    await store.fulfil(storage.installSnapshot(state.openStream(), plan.zxid, digest));
    // Store the epoch after the snapshot. Otherwise an interruption could let the old history win
    // elections with the new epoch. The history gets a new ID and no other voters, so this server
    // does not wait for a member that might have more transactions.
    const historyId = recoveredHistoryId(wallMs, plan.survivor.sid);
    await store.fulfil(storage.storeCurrentEpoch(plan.epoch, historyId, []));
    await store.fulfil(storage.settle());
  } finally {
    await store.close();
  }
}

/** Checks that the data still matches the confirmed plan. */
function checkSame(survivor: Survivor, { storage, state }: OfflineStore): void {
  const { hi, lo } = state.digest();
  const isSame =
    storage.lastLoggedZxid === survivor.lastZxid &&
    hi === survivor.digest.hi &&
    lo === survivor.digest.lo;
  if (isSame) return;
  const found = `0x${zxidToHex(storage.lastLoggedZxid)}`;
  const wanted = `0x${zxidToHex(survivor.lastZxid)}`;
  throw new Error(`The recovery plan is out of date: the last zxid is now ${found}, not ${wanted}`);
}

/** Returns zoo.cfg and the files of the current and any proposed dynamic configuration. */
function configFilesOf(configFile: string, { peer }: ServerSettings): readonly string[] {
  const version = peer.ensemble?.version ?? 0;
  const files = [configFile, dynamicPath(configFile, version), nextPath(configFile)];
  return [...files, backupPath(configFile)].filter((file) => fs.existsSync(file));
}

async function writeConfiguration(configFile: string, plan: RecoveryPlan): Promise<void> {
  const error = await new Promise<string | null>((resolve) => {
    const files = new ConfigFiles(configFile, plan.survivor.sid, (_, failed) => resolve(failed));
    files.submit({ token: 1, kind: 'committed', config: plan.ensemble, isSettled: true });
  });
  if (error !== null) throw new Error(error);
}

function recordOf({ plan, places, wallMs }: Order): Record<string, unknown> {
  const { survivor, epoch, zxid, ensemble, lost } = plan;
  const { hi, lo } = survivor.digest;
  return {
    what: 'recovery from the permanent loss of a quorum',
    at: new Date(wallMs).toISOString(),
    by: versionText(),
    server: survivor.sid,
    before: {
      zxid: `0x${zxidToHex(survivor.lastZxid)}`,
      acceptedEpoch: survivor.acceptedEpoch,
      currentEpoch: survivor.currentEpoch,
      znodes: survivor.znodes,
      sessions: survivor.sessions,
      digest: `0x${int64Hex(hi | 0, lo | 0)}`,
      ensemble: dynamicText(survivor.ensemble, true).split('\n'),
    },
    after: {
      zxid: `0x${zxidToHex(zxid)}`,
      epoch,
      ensemble: dynamicText(ensemble, true).split('\n'),
      dynamicConfigFile: path.basename(dynamicPath(places.configFile, zxid)),
    },
    givenUp: lost,
    copy: places.backup,
  };
}
