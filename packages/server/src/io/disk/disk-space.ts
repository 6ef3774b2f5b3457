/** Polls the free space of the server's directories once per second. */

import { execFileSync } from 'node:child_process';
import { stat, statfs } from 'node:fs/promises';
import process from 'node:process';
import { orElse } from '../../config/attempt.ts';
import type { DiskDirectory } from '../../log/disk.ts';
import type { DiskSpace, DiskSpaces } from '../../peer/overload/disk-policy.ts';

const INTERVAL_MS = 1000;
const STAT_MS_MAX = 2000;
const PAGE_BYTES = 4096;

const unitsByDirectory = new Map<string, number>();

/** Resolves after the first call of `onSpaces`; further calls follow until the process exits. */
export async function watchDiskSpace(
  directories: Readonly<Record<DiskDirectory, string>>,
  onSpaces: (spaces: DiskSpaces) => void,
): Promise<void> {
  let isShared: boolean | null = null;
  const look = async (): Promise<void> => {
    isShared ??= (await stat(directories.log)).dev === (await stat(directories.snap)).dev;
    const log = await spaceOf(directories.log);
    const snap = isShared ? log : await spaceOf(directories.snap);
    if (log.sizeBytes > 0 && snap.sizeBytes > 0) onSpaces({ log, snap, isShared });
  };
  const lookAgain = async (): Promise<void> => {
    // The server keeps running if the system cannot report free space.
    await look().catch(() => {});
    // Never overlap calls: on a hung disk they would fill the thread pool and starve log syncs.
    setTimeout(() => void lookAgain(), INTERVAL_MS).unref();
  };
  await lookAgain();
}

async function spaceOf(directory: string): Promise<DiskSpace> {
  const stats = await statfs(directory);
  const unit = blockBytes(directory, stats);
  return { freeBytes: stats.bavail * unit, sizeBytes: stats.blocks * unit };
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
  const how = { encoding: 'utf8', stdio: 'pipe', timeout: STAT_MS_MAX } as const;
  return orElse(0, () => Number(execFileSync('stat', ['-f', '-c', '%S', '--', directory], how)));
}
