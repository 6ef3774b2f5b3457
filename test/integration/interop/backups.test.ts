/**
 * Backs up Apache servers while clients write, restores to a point in time, and reads the result
 * with Apache servers, to show that it contains nothing specific to Zabra.
 */

import { it } from 'node:test';
import { backupUnderLoad } from '../process/backup-under-load.ts';

it('a backup of 3.10.0 starts three of its own', () => {
  return backupUnderLoad('apache-3.10.0', 'apache-3.10.0');
});
