/** Tests that a command reports the error if it cannot write its snapshot. */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import path from 'node:path';
import { it } from 'node:test';
import { makeDirectory } from '../host/program.test-kit.ts';
import { CREATING_PREFIX } from '../io/disk/disk-channel.ts';
import { UNFENCED } from '../io/disk/file-disk.ts';
import { RECEIVED_SNAPSHOT } from '../log/file-names.ts';
import { anyOptions, OfflineStore, RealDisk } from './offline-store.ts';

it('OfflineStore reports a snapshot that cannot be written', async (context) => {
  const directory = makeDirectory();
  context.after(() => fs.rmSync(directory, { recursive: true }));
  const disk = new RealDisk({ log: directory, snap: directory }, UNFENCED);
  const store = new OfflineStore(disk, anyOptions());
  assert.equal(await store.recover(), null);
  fs.mkdirSync(path.join(directory, CREATING_PREFIX + RECEIVED_SNAPSHOT));
  const token = store.storage.installSnapshot(store.state.openStream(), 1, null);
  await assert.rejects(store.fulfil(token), /Cannot create .*EISDIR/);
  await store.close();
});
