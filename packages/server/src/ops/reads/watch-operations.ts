/** Lists the watch operations. They change only the watches of one connection. */

import { addWatch } from './add-watch.ts';
import { checkWatches, removeWatches } from './check-watches.ts';
import type { ReadOperation } from '../context/operation.ts';
import { setWatches, setWatches2 } from './set-watches.ts';

export const WATCH_OPERATIONS: readonly ReadOperation[] = [
  setWatches,
  setWatches2,
  addWatch,
  checkWatches,
  removeWatches,
];
