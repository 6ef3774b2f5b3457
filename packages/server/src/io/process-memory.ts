/** Measures the memory of this process, and collects the garbage of the calling thread. */

import fs from 'node:fs';
import process from 'node:process';
import v8 from 'node:v8';
import vm from 'node:vm';
import { orElse } from '../config/attempt.ts';

/** The resident size, on Linux without mapped files: the kernel can reclaim those. */
export function privateBytes(): number {
  const status = orElse('', () => fs.readFileSync('/proc/self/status', 'latin1'));
  const kib = /^RssAnon:\s*(\d+) kB$/m.exec(status)?.[1];
  return kib === undefined ? orElse(0, process.memoryUsage.rss) : Number(kib) * 1024;
}

type Collector = (options?: { type: 'minor' }) => void;

let collector: Collector | null = null;

export function collectGarbage(): void {
  if (collector === null) {
    v8.setFlagsFromString('--expose-gc');
    collector = vm.runInNewContext('gc') as Collector;
  }
  collector();
  // V8 frees buffers on another thread. The next collection waits until that thread has finished.
  collector({ type: 'minor' });
}
