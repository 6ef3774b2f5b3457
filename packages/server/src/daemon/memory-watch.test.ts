/** Tests the collection on demand against the real garbage collector. */

import assert from 'node:assert/strict';
import { it } from 'node:test';
import type { MemorySample } from '../peer/headroom/memory-headroom.ts';
import { watchMemory } from './memory-watch.ts';

const MIB = 1 << 20;

it('has released unused buffers by the time that reclaim returns', () => {
  const buffers = [1, 2, 3].map((value) => new Uint8Array(48 * MIB).fill(value));
  const samples: MemorySample[] = [];
  watchMemory(1000 * MIB, { connectionCount: 0, onMemory: (sample) => samples.push(sample) });
  buffers.length = 0;
  const [before] = samples;
  const after = before?.reclaim?.();
  assert.ok(before && after);
  const size = process.platform === 'linux' ? 'residentBytes' : 'allocatedBytes';
  assert.ok(after[size] < before[size] - 120 * MIB, `${before[size]} to ${after[size]} bytes`);
});
