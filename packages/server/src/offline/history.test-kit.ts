/**
 * Builds a data directory with a synthetic history for tests of offline commands. The server's
 * storage code writes it, one transaction at a time.
 */

import fs from 'node:fs';
import {
  type Acl,
  JuteWriter,
  OPEN_ACL_UNSAFE,
  OpCode,
  utf8Encode,
  writeCreateTxn,
  writeTxnHeader,
} from '@zabra/protocol';
import { loadSettings } from '../config/zoo-cfg.ts';
import { UNFENCED } from '../io/disk/file-disk.ts';
import type { StateDigest } from '../ops/replicated-state.ts';
import { stateOptions, storageOptions } from '../peer/api/options.ts';
import { OfflineStore, RealDisk } from './offline-store.ts';

export interface Creation {
  readonly zxid: number;
  readonly path: string;
  readonly data?: string;
  readonly acl?: readonly Acl[];
  /** The owner of an ephemeral znode. The session itself is not created. */
  readonly session?: number;
  /** The sequence counter of the parent afterwards. */
  readonly parentCversion?: number;
}

export interface HistoryOptions {
  readonly isEnsemble?: boolean;
  readonly acceptedEpoch?: number;
  /** With `takesSnapshot`, the final snapshot records this digest instead of the correct one. */
  readonly snapshotDigest?: Omit<StateDigest, 'zxid'>;
  readonly takesSnapshot?: boolean;
}

const NOBODY = { onStored: () => {}, onTruncated: () => {} };

/** Creates the directory, which holds the snapshots and the logs. */
export async function writeHistory(
  versionDir: string,
  creations: readonly Creation[],
  options: HistoryOptions = {},
): Promise<void> {
  fs.mkdirSync(versionDir, { recursive: true });
  const { peer } = loadSettings(['0', versionDir], {}, '');
  const { isEnsemble = false, acceptedEpoch = 0 } = options;
  const store = new OfflineStore(new RealDisk({ log: versionDir, snap: versionDir }, UNFENCED), {
    storage: { ...storageOptions(peer, NOBODY), isEnsemble, isLogDirectorySeparate: false },
    state: stateOptions(peer, 1),
  });
  const { state, storage } = store;
  const failure = await store.recover();
  if (failure !== null) throw new Error(failure.message);
  if (storage.wantsSnapshot()) storage.startSnapshot(state.openStream(), 0, state.digest());
  if (acceptedEpoch > 0) {
    await store.fulfil(storage.storeAcceptedEpoch(acceptedEpoch));
    await store.fulfil(storage.storeCurrentEpoch(acceptedEpoch));
  }
  for (const creation of creations) {
    const txn = encode(creation);
    state.apply(txn, 0, txn.length);
    storage.txnLog.append(creation.zxid, txn, 0, txn.length);
  }
  storage.flush();
  await store.fulfil(storage.syncBeforeLeading());
  if (options.takesSnapshot === true) {
    const digest = options.snapshotDigest ?? state.digest();
    await store.fulfil(
      storage.installSnapshot(state.openStream(), state.lastProcessedZxid, digest),
    );
  }
  await store.fulfil(storage.settle());
  await store.close();
}

function encode({
  zxid,
  path,
  data = '',
  acl = OPEN_ACL_UNSAFE,
  session = 0,
  parentCversion = -1,
}: Creation): Uint8Array {
  const w = new JuteWriter();
  const type = OpCode.create;
  writeTxnHeader(w, { clientHi: 0, clientLo: session, cxid: 1, zxid, timeMs: 1, type });
  writeCreateTxn(w, {
    path,
    data: utf8Encode(data),
    acl: [...acl],
    ephemeral: session !== 0,
    parentCversion,
  });
  return w.toBytes();
}
