/**
 * Returns freed memory to the operating system. The GNU C library does not release free memory that
 * lies between allocated buffers, so a process with little data can still reach its memory limit.
 * `malloc_trim` releases the unused pages in those gaps. Calling that function requires the
 * optional package `koffi`.
 */

import { createRequire } from 'node:module';
import process from 'node:process';
import { orElse } from '../config/attempt.ts';

let trim: ((padBytes: number) => number) | null | undefined;

/** Does nothing where this is not possible. */
export function trimMemory(): void {
  if (trim === undefined) trim = process.platform === 'linux' ? orElse(null, loadTrim) : null;
  trim?.(0);
}

function loadTrim(): (padBytes: number) => number {
  const koffi = createRequire(import.meta.url)('koffi');
  return koffi.load('libc.so.6').func('int malloc_trim(size_t)');
}
