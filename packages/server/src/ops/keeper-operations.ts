/**
 * Lists the operations of ClickHouse Keeper. The read operations are available only if Keeper's
 * extensions are enabled. The write operations are available on every server, because other members
 * may forward them.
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
