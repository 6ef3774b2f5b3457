/** Tests the watch against the real garbage collector. */

import assert from 'node:assert/strict';
import { it } from 'node:test';
import v8 from 'node:v8';
import { kernelMemory } from '../io/net/kernel-queues.ts';
import type { MemoryLimit } from '../peer/overload/budget.ts';
import { MemoryWatch } from './memory-watch.ts';

const MIB = 1 << 20;

it('lowers the capacity for live buffers, and frees them as soon as they are garbage', () => {
  const limits: MemoryLimit[] = [];
  const onMemoryLimit = (limit: MemoryLimit) => void limits.push(limit);
  const server = { connectionCount: 0, storedBytes: 100 * MIB, throughputBytes: 0, onMemoryLimit };
  const watch = new MemoryWatch(256 * MIB, server);
  const fill = () => [1, 2, 3, 4, 5].map((value) => new Uint8Array(48 * MIB).fill(value));
  const buffers = fill();
  server.throughputBytes += 240 * MIB;
  watch.afterTurn(1);
  assert.deepEqual(
    limits.map(({ ceilingBytes = 0 }) => ceilingBytes < 100 * MIB),
    [false, true],
  );
  assert.ok(watch.isShort);
  buffers.length = 0;
  buffers.push(new Uint8Array(16 * MIB).fill(1));
  watch.afterTurn(1000);
  assert.ok(v8.getHeapStatistics().external_memory < 48 * MIB);
});

it("counts the kernel's queues as soon as they have grown", () => {
  const limits: MemoryLimit[] = [];
  const onMemoryLimit = (limit: MemoryLimit) => void limits.push(limit);
  const server = { connectionCount: 0, storedBytes: 0, throughputBytes: 0, onMemoryLimit };
  const watch = new MemoryWatch(1024 * MIB, server);
  kernelMemory.queuedBytes = 900 * MIB;
  watch.afterTurn(1);
  kernelMemory.queuedBytes = 0;
  watch.afterTurn(1000);
  assert.deepEqual(
    limits.map(({ isNear }) => isNear),
    [false, true, false],
  );
});

it('lets the heap triple while half of a small limit is free, and always with a large one', (t) => {
  const setFlags = t.mock.method(v8, 'setFlagsFromString', () => undefined);
  const growthFlagsAt = (limitMib: number): unknown[] => {
    setFlags.mock.resetCalls();
    const onMemoryLimit = () => undefined;
    const server = { connectionCount: 0, storedBytes: 0, throughputBytes: 0, onMemoryLimit };
    const watch = new MemoryWatch(limitMib * MIB, server);
    kernelMemory.queuedBytes = (limitMib / 2) * MIB;
    watch.afterTurn(1000);
    kernelMemory.queuedBytes = 0;
    watch.afterTurn(2000);
    const flags = setFlags.mock.calls.map((call) => call.arguments[0]);
    return flags.filter((flag) => flag?.startsWith('--heap-growing'));
  };
  const [triple, usual] = ['--heap-growing-percent=200', '--heap-growing-percent=0'];
  assert.deepEqual(growthFlagsAt(1023), [triple, usual, triple]);
  assert.deepEqual(growthFlagsAt(1024), [triple]);
});
