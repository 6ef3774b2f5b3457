/** Tests backups of a running ensemble and point-in-time restores. */

import { it } from 'node:test';
import { backupUnderLoad } from './backup-under-load.ts';

it('a backup taken under load restores each moment', () => backupUnderLoad('zabra', 'zabra'));
