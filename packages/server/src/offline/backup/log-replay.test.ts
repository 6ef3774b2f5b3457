/** Tests replay of directories written by Apache servers, whose logs do not link their epochs. */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import os from 'node:os';
import path from 'node:path';
import { it } from 'node:test';
import { adler32, JuteWriter, makeZxid, ZXID_NONE, zxidToHex } from '@zabra/protocol';
import { segmentName, snapshotName } from '../../log/file-names.ts';
import { LOG_HEADER_BYTES, writeLogHeader } from '../../log/log-format.ts';
import { SlabWriter } from '../../log/slab.ts';
import { writeSeal, writeSnapshotHeader } from '../../log/snapshot-format.ts';
import { StateFixture } from '../../ops/state-fixture.test-kit.ts';
import { replayHistory } from './log-replay.ts';

interface Scene {
  /** Whether the log lacks 1:3, the last transaction of the first epoch. */
  readonly hasGap: boolean;
  /** The zxid in the name of a snapshot taken between the epochs. */
  readonly snapshotZxid?: number;
  readonly digestEnabled: boolean;
}

/** Returns the zxids that the replay delivered, and "gap" for each reported gap. */
async function replay({ hasGap, snapshotZxid, digestEnabled }: Scene): Promise<string> {
  const directory = fs.mkdtempSync(path.join(os.tmpdir(), 'zabra-replay-'));
  const fixture = new StateFixture({ digestEnabled });
  const snapshot = (zxid: number): void => {
    const w = new JuteWriter();
    writeSnapshotHeader(w, ZXID_NONE);
    fixture.state.openStream().next(w, Number.POSITIVE_INFINITY);
    writeSeal(w, adler32(w.buffer, 0, w.position));
    fs.writeFileSync(path.join(directory, snapshotName(zxid)), w.toBytes());
  };
  const logEpoch = (epoch: number, loggedCount: number): void => {
    fixture.zxid = makeZxid(epoch, 0);
    for (const name of 'abc') fixture.create(`/${name}${epoch}`);
    const header = new Uint8Array(LOG_HEADER_BYTES);
    writeLogHeader(header, ZXID_NONE);
    const slab = new SlabWriter();
    for (const txn of fixture.entries.splice(0).slice(0, loggedCount)) {
      slab.append(txn, 0, txn.length);
    }
    const file = path.join(directory, segmentName(makeZxid(epoch, 1)));
    fs.writeFileSync(file, Buffer.concat([header, slab.buffer]));
  };
  const seen: string[] = [];
  try {
    snapshot(0);
    logEpoch(1, hasGap ? 2 : 3);
    if (snapshotZxid !== undefined) snapshot(snapshotZxid);
    logEpoch(2, 1);
    await replayHistory(directory, {
      onBase: () => undefined,
      onGap: () => seen.push('gap'),
      onTxn(_txn, zxid, _isExact, apply) {
        apply();
        seen.push(zxidToHex(zxid).replace(/0+/, ':'));
        return null;
      },
    });
  } finally {
    fs.rmSync(directory, { recursive: true });
  }
  return seen.join(' ');
}

for (const digestEnabled of [true, false]) {
  for (const snapshotZxid of [makeZxid(1, 3), makeZxid(2, 0)]) {
    const scene = { digestEnabled, snapshotZxid };
    it(`finds a gap by ${snapshotName(snapshotZxid)}, with digests ${digestEnabled}`, async () => {
      assert.equal(await replay({ ...scene, hasGap: true }), '1:1 1:2 gap 2:1');
      assert.equal(await replay({ ...scene, hasGap: false }), '1:1 1:2 1:3 2:1');
    });
  }
}

it('finds a gap by the next digest, and withholds that transaction', async () => {
  assert.equal(await replay({ digestEnabled: true, hasGap: true }), '1:1 1:2 gap');
  assert.equal(await replay({ digestEnabled: true, hasGap: false }), '1:1 1:2 1:3 2:1');
});
