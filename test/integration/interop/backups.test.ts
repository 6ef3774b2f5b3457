/**
 * Backs up Apache servers while clients write, restores to a point in time, and reads the result
 * with Apache servers, to show that it contains nothing specific to Zabra.
 */

import { it } from 'node:test';
import { backupUnderLoad } from '../process/backup-under-load.ts';

it('three servers of 3.10.0 start from a backup of that version', () => {
  return backupUnderLoad('apache-3.10.0', 'apache-3.10.0');
});
