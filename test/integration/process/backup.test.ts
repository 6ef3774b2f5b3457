/** Tests backups of a running ensemble and point-in-time restores. */

import { it } from 'node:test';
import { backupUnderLoad } from './backup-under-load.ts';

it('a backup under load restores each point in time', () => backupUnderLoad('zabra', 'zabra'));
