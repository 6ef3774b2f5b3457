/** SnapshotFile: gives inspection tools access to the contents of one snapshot. */

import path from 'node:path';
import { ZXID_NONE } from '@zabra/protocol';
import { FileReader } from '../io/disk/file-reader.ts';
import { nodeHashes } from '../io/hashes.ts';
import { zxidOfSnapshotName } from '../log/file-names.ts';
import type { SnapshotDigest } from '../log/snapshot-format.ts';
import { SnapshotReader } from '../log/snapshot-reader.ts';
import { SnapshotSource } from '../log/snapshot-source.ts';
import { ReplicatedState } from '../ops/replicated-state.ts';
import type { DataTree } from '../tree/data-tree.ts';
import type { SessionTable } from '../tree/session-table.ts';
import { anyOptions } from './offline-store.ts';

export interface SnapshotFile {
  readonly state: ReplicatedState;
  readonly tree: DataTree;
  readonly sessions: SessionTable;
  readonly name: string;
  /** The digest that the writer recorded; null if the snapshot has none. */
  readonly digest: SnapshotDigest | null;
}

/** Throws if the snapshot is damaged. */
export function readSnapshotFile(file: string): SnapshotFile {
  const [directory, name] = [path.dirname(path.resolve(file)), path.basename(file)];
  const reader = new FileReader({ snap: directory, log: directory });
  const state = new ReplicatedState(anyOptions().state, nodeHashes);
  const load = state.beginLoad();
  const snapshot = new SnapshotReader(new SnapshotSource(reader, name), load);
  try {
    snapshot.step(Number.POSITIVE_INFINITY);
  } finally {
    reader.close();
  }
  const { error, tail } = snapshot;
  if (error !== null) throw new Error(`Cannot read "${file}": ${error}`);
  const digest = tail?.digest ?? null;
  const named = snapshot.headerZxid === ZXID_NONE ? zxidOfSnapshotName(name) : snapshot.headerZxid;
  load.install(named === ZXID_NONE ? (tail?.lastProcessedZxid ?? digest?.zxid ?? 0) : named);
  const { tree, sessions } = state.database;
  return { state, tree, sessions, name, digest };
}
