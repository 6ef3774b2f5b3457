/**
 * `zabra snapshot verify`: checks a backup by reading either all of its files, or only the files
 * needed to restore one point in time.
 */

import { counted, sizeText } from '../../host/amount-text.ts';
import { archiveAt, earlierBackupOf } from '../../offline/archive/archive-layout.ts';
import { verifyRange } from '../../offline/archive/archive-reader.ts';
import { breakText } from '../../offline/archive/archiver.ts';
import { hex, readManifest } from '../../offline/archive/manifest.ts';
import { checkExists, loadBackup } from '../../offline/backup/backup.ts';
import { directoriesOf } from '../../offline/backup/directory-backup.ts';
import { surveyBackup } from '../../offline/backup/directory-survey.ts';
import type { LoadOptions } from '../../offline/backup/snapshot-backup.ts';
import { isHistory } from '../../offline/stored-history.ts';
import { print } from '../terminal/exit.ts';

export async function verify(backup: string, wanted: LoadOptions): Promise<void> {
  checkExists(backup);
  if (wanted.moment === null) refuseDamage(backup, damageIn(backup));
  const { state, notes, damage } = await loadBackup(backup, wanted);
  refuseDamage(backup, damage);
  const { nodes } = state.database.tree;
  const size = `${nodes.count} znodes, ${sizeText(nodes.contentBytes)}`;
  print(`"${backup}" is intact up to ${hex(state.lastProcessedZxid)}: ${size}`);
  for (const note of notes) print(note);
}

function damageIn(backup: string): readonly string[] {
  const archive = archiveAt(backup);
  if (archive === null) return isHistory(backup) ? surveyBackup(directoriesOf(backup)).damage : [];
  const ranges = readManifest(archive);
  for (const [index, range] of ranges.entries()) {
    const before = ranges[index - 1];
    if (before !== undefined) print(breakText(before, range));
  }
  const earlier = earlierBackupOf(archive);
  const ofEarlier = earlier === null ? [] : damageIn(earlier);
  return [
    ...ofEarlier.map((damage) => `in "${earlier}", ${damage}`),
    ...ranges.flatMap((range) => verifyRange(archive, range)),
  ];
}

function refuseDamage(backup: string, damage: readonly string[]): void {
  if (damage.length === 0) return;
  throw new Error([`"${backup}" has ${counted(damage.length, 'fault')}:`, ...damage].join('\n  '));
}
