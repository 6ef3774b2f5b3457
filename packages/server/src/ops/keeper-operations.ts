/**
 * Lists the operations that ClickHouse Keeper adds to the ZooKeeper protocol. The read operations
 * are available only if the Keeper extensions are enabled. The write operations are always
 * available, because a leader must handle the writes that other members forward to it.
 */

import { checkNotExists, checkNotExistsAlone } from './check-not-exists.ts';
import { createIfNotExists } from './create-if-not-exists.ts';
import { filteredList, filteredListWithStatsAndData } from './filtered-list.ts';
import type { ReadOperation, WriteOperation } from './operation.ts';
import { removeRecursive } from './remove-recursive.ts';

export const KEEPER_READ_OPERATIONS: readonly ReadOperation[] = [
  filteredList,
  filteredListWithStatsAndData,
  checkNotExistsAlone,
];

export const KEEPER_WRITE_OPERATIONS: readonly WriteOperation[] = [
  checkNotExists,
  createIfNotExists,
  removeRecursive,
];
