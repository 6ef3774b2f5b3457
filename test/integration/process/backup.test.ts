/** Backups of a running ensemble, to any moment of it. */

import { it } from 'node:test';
import { backupUnderLoad } from './backup-under-load.ts';

it('a backup taken under load restores each moment', () => backupUnderLoad('zabra', 'zabra'));
