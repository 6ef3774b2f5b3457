/**
 * Reports how many files and sockets this process has open, and the limit on that number. The count
 * is polled every few seconds instead of read on demand, for two reasons. First, the code that
 * reports the count does no I/O. Second, on older kernels, counting requires listing a directory
 * that has one entry per descriptor.
 */

import { readFileSync } from 'node:fs';
import fs from 'node:fs/promises';
import { orElse } from '../config/attempt.ts';

const INTERVAL_MS = 5000;
const UNKNOWN = -1;

/** Both are -1 if the system does not report them. */
export type OnOpenFiles = (count: number, countMax: number) => void;

/** Resolves after the first call of `onCount`; further calls follow until the process exits. */
export async function watchOpenFiles(onCount: OnOpenFiles, root = '/proc/self'): Promise<void> {
  const countMax = openFileMax(root);
  const read = async (): Promise<void> => onCount(await readCount(root, countMax), countMax);
  await read();
  setInterval(() => void read(), INTERVAL_MS).unref();
}

async function readCount(root: string, countMax: number): Promise<number> {
  try {
    const { size } = await fs.stat(`${root}/fd`);
    // Since Linux 6.2, the directory's size is the count; before that it is 0.
    return size > 0 ? size : (await fs.readdir(`${root}/fd`)).length;
  } catch (error) {
    // At the limit, no descriptor is left to read the directory with.
    return (error as NodeJS.ErrnoException).code === 'EMFILE' ? countMax : UNKNOWN;
  }
}

/** The soft limit, which Node raises to the hard one when it starts. */
export function openFileMax(root = '/proc/self'): number {
  const limits = orElse('', () => readFileSync(`${root}/limits`, 'latin1'));
  return Number(/^Max open files +(\d+)/m.exec(limits)?.[1] ?? UNKNOWN);
}
