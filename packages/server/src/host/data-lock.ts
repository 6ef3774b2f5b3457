/**
 * DataLock: the data directories of one server, held by one process: two that write into the same
 * log destroy it. Apache's servers know no such lock, and are found by other means (`doctor/`).
 */

import { ConfigError, EXIT_DATA_DIRECTORY, EXIT_WRITE } from '../config/config-error.ts';
import type { DataDirectories } from '../config/data-directories.ts';
import type { Fences } from '../io/disk/file-disk.ts';
import { DirectoryLock, type LockOptions } from '../io/lock/directory-lock.ts';

export interface DataLock {
  /** Stand before everything that is written. */
  readonly fences: Fences;
  release(): Promise<void>;
}

/** Throws ConfigError when another process holds one of the directories, or nobody could tell. */
export async function lockData(
  { log, snap }: DataDirectories,
  options: LockOptions,
): Promise<DataLock> {
  const paths = log === snap ? [log] : [log, snap];
  // At once, since each may have to be watched for a while.
  const results = await Promise.allSettled(paths.map((one) => lockOne(one, options)));
  const locks = results.flatMap((result) => (result.status === 'fulfilled' ? [result.value] : []));
  const release = async (): Promise<void> => {
    for (const lock of locks) await lock.release();
  };
  for (const result of results) {
    if (result.status === 'fulfilled') continue;
    await release();
    throw result.reason;
  }
  const [first, second = first] = locks as [DirectoryLock, DirectoryLock?];
  return { fences: { log: first.fence, snap: second.fence }, release };
}

async function lockOne(directory: string, options: LockOptions): Promise<DirectoryLock> {
  const outcome = await DirectoryLock.take(directory, options).catch((error) => {
    const { code, message } = error as NodeJS.ErrnoException;
    const isFull = code === 'ENOSPC' || code === 'EDQUOT';
    const why = `Cannot lock "${directory}": ${message}`;
    throw new ConfigError(why, isFull ? EXIT_WRITE : EXIT_DATA_DIRECTORY);
  });
  if (outcome.kind === 'taken') return outcome.lock;
  const why = `Cannot use the data directories: ${outcome.holder} uses "${directory}"`;
  throw new ConfigError(why, EXIT_DATA_DIRECTORY);
}
