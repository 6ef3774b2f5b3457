/** Tests that a backup schedule that starts with an older manifest destroys no archived data. */

import assert from 'node:assert/strict';
import { randomBytes } from 'node:crypto';
import fs from 'node:fs';
import { test } from 'node:test';
import { makeDirectory } from '#server/host/program.test-kit.js';
import type { Range } from '#server/offline/archive/manifest.js';
import { setTailAside } from '#server/offline/archive/unlisted-tail.js';

test('the listed part and the tail make the whole segment', (t) => {
  const directory = makeDirectory();
  t.after(() => fs.rmSync(directory, { recursive: true }));
  const [file, whole] = [`${directory}/1/log.1`, randomBytes(2_500_000)];
  fs.mkdirSync(`${directory}/1`);
  fs.writeFileSync(file, whole);
  const range = { id: 1, segments: [{ name: 'log.1', bytes: 90 }] } as Range;
  const parts = [file, setTailAside(directory, range) ?? ''].map((one) => fs.readFileSync(one));
  assert.equal(parts[0]?.length, 90);
  assert.ok(Buffer.concat(parts).equals(whole));
  assert.equal(setTailAside(directory, range), null);
});
