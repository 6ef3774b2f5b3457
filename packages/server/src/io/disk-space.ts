/** How much room there is where a server writes, as the system says: looked at each second. */

import { execFileSync } from 'node:child_process';
import { statfs } from 'node:fs/promises';
import process from 'node:process';

const INTERVAL_MS = 1000;
const STAT_MS_MAX = 2000;
const PAGE_BYTES = 4096;

const unitsByDirectory = new Map<string, number>();

export type OnDiskSpace = (freeBytes: number, sizeBytes: number, lastFreeBytes: number) => void;

/** Resolves behind the first call of `onSpace`; the others come until the process ends. */
export async function watchDiskSpace(
  directories: readonly string[],
  onSpace: OnDiskSpace,
): Promise<void> {
  const look = async (): Promise<void> => {
    const found = await Promise.all(directories.map(spaceOf));
    const [fullest] = found.toSorted((one, other) => one.free - other.free);
    if (fullest === undefined || fullest.size <= 0) return;
    onSpace(fullest.free, fullest.size, found.at(-1)?.free ?? -1);
  };
  const lookAgain = async (): Promise<void> => {
    // A system that does not say it is no reason to stop.
    await look().catch(() => {});
    // Behind the last one: on a disk that hangs they would take all threads from the syncs.
    setTimeout(() => void lookAgain(), INTERVAL_MS).unref();
  };
  await lookAgain();
}

async function spaceOf(
  directory: string,
): Promise<{ readonly free: number; readonly size: number }> {
  const stats = await statfs(directory);
  const unit = blockBytes(directory, stats);
  return { free: stats.bavail * unit, size: stats.blocks * unit };
}

/**
 * The unit of the block counts of statfs. On Linux that is `frsize`, while `bsize` is the preferred
 * size of a transfer: 1 MiB on virtiofs. Only a Node with libuv 1.52 can report `frsize`, so where
 * `bsize` is suspiciously large, stat(1) is asked once.
 */
export function blockBytes(
  directory: string,
  { bsize, frsize = 0 }: { readonly bsize: number; readonly frsize?: number },
): number {
  if (frsize > 0) return frsize;
  if (process.platform !== 'linux' || bsize <= PAGE_BYTES) return bsize;
  const unit = unitsByDirectory.get(directory) ?? (askStat(directory) || bsize);
  unitsByDirectory.set(directory, unit);
  return unit;
}

/** 0 if the program is missing or fails. */
function askStat(directory: string): number {
  try {
    const how = { encoding: 'utf8', stdio: 'pipe', timeout: STAT_MS_MAX } as const;
    return Number(execFileSync('stat', ['-f', '-c', '%S', '--', directory], how));
  } catch {
    return 0;
  }
}
