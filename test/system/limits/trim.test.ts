/** The gaps between live buffers are returned to the operating system. */

import assert from 'node:assert/strict';
import { it } from 'node:test';
import v8 from 'node:v8';
import vm from 'node:vm';
import { trimMemory } from '#server/io/memory-trim.js';
import { waitFor } from '../../integration/process/wait-for.ts';

it('releases most of what was freed between buffers that are still in use', async () => {
  v8.setFlagsFromString('--expose-gc');
  const collect = vm.runInNewContext('gc') as () => void;
  const buffers = Array.from({ length: 4000 }, () => new Uint8Array(50_000).fill(1));
  const fullBytes = process.memoryUsage.rss();
  const kept = buffers.splice(0).filter((_, index) => index % 4 === 0);
  await waitFor('a smaller process', 10_000, () => {
    collect();
    trimMemory();
    return process.memoryUsage.rss() < fullBytes - 100e6;
  });
  assert.ok(kept.every((buffer) => buffer[0] === 1));
});
