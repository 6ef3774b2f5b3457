/**
 * Writes an in-memory state to a file or standard output, as a snapshot that any ZooKeeper server
 * can load.
 */

import path from 'node:path';
import { zxidToHex } from '@zabra/protocol';
import { writeNewFile } from '../../host/new-file.ts';
import { FileReader } from '../../io/disk/file-reader.ts';
import type { DiskReader, DiskRequest } from '../../log/disk.ts';
import { DiskPort } from '../../log/disk-port.ts';
import { SnapshotCheck } from '../../log/snapshot-reader.ts';
import { SnapshotSource } from '../../log/snapshot-source.ts';
import { SnapshotWriter } from '../../log/snapshot-writer.ts';
import type { ReplicatedState } from '../../ops/replicated-state.ts';

const SLICE_BYTES = 1 << 20;
const NOTHING: DiskReader = {
  decompressors: null,
  list: () => [],
  sizeBytes: () => -1,
  read: () => 0,
};

/** Writes the snapshot and verifies it by reading it back. `-` is standard output. */
export async function writeSnapshot(file: string, state: ReplicatedState): Promise<void> {
  await writeNewFile(file, snapshotBytes(state), (written) => {
    const directory = path.dirname(written);
    const reader = new FileReader({ snap: directory, log: directory });
    const check = new SnapshotCheck(new SnapshotSource(reader, path.basename(written)));
    const found = check.step(Number.POSITIVE_INFINITY);
    reader.close();
    if (found !== 'good')
      throw new Error(`Cannot write "${file}": it fails verification when read back`);
  });
}

/** Yields copies, because streams read ahead and the writer reuses its buffers. */
function* snapshotBytes(state: ReplicatedState): Generator<Uint8Array, void, void> {
  const requests: DiskRequest[] = [];
  const port = new DiskPort(NOTHING, (request) => requests.push(request));
  const writer = new SnapshotWriter(port, {
    stream: state.openStream(),
    zxid: state.lastProcessedZxid,
    digest: state.digest(),
    withZxid: true,
    name: `snapshot.${zxidToHex(state.lastProcessedZxid)}`,
  });
  for (let step = writer.step(SLICE_BYTES); step !== 'written'; step = writer.step(SLICE_BYTES)) {
    if (step === 'failed') {
      throw new Error('Cannot write the snapshot: the data changed during the write');
    }
    for (const request of requests.splice(0)) {
      if (request.kind === 'create') yield request.bytes.slice();
      else if (request.kind === 'write') for (const piece of request.pieces) yield piece.slice();
      port.onDisk(request.token, null);
    }
  }
}
