/**
 * The operations of ClickHouse Keeper. Reads exist only if the extensions are enabled. Writes exist
 * on every server, because other members may forward them.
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
