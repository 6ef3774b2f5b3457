/**
 * Lists the operations that ClickHouse Keeper adds to the ZooKeeper protocol. A client may use them
 * only if the server that it is connected to has `zabra.keeperExtensions` enabled. When that server
 * forwards such a write, the leader accepts it regardless of the leader's own setting.
 */

import { checkNotExists, checkNotExistsAlone } from './check-not-exists.ts';
import { createIfNotExists } from './create-if-not-exists.ts';
import { filteredList, filteredListWithStatsAndData } from './filtered-list.ts';
import type { ReadOperation, WriteOperation } from '../context/operation.ts';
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
