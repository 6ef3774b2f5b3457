/**
 * A backup of Apache's servers while clients write, restored to a moment and read by Apache's
 * servers again: nothing in it is ours alone.
 */

import { it } from 'node:test';
import { backupUnderLoad } from '../process/backup-under-load.ts';

it('a backup of 3.10.0 starts three of its own', () => {
  return backupUnderLoad('apache-3.10.0', 'apache-3.10.0');
});
