/**
 * Manages the marker file `zabra.merging`, which prevents a server from starting after an
 * interrupted `zabra recover --merge`. That command rebuilds damaged data from the files of several
 * members. It creates the marker only if some transactions could not be recovered.
 *
 * Other members may still have the transactions that the merge could not recover. A completed merge
 * therefore gives the merged data a new history ID (an identifier of the transaction history). A
 * member that sees the new ID backs up its own data before replacing it with the merged data. An
 * interrupted merge can leave the old ID in place. If the server started in that state, the other
 * members would make no backup.
 *
 * The file has one item per line: the name of the merged snapshot, the confirmation code that the
 * operator entered, and a description of each loss.
 */

import fs from 'node:fs';
import path from 'node:path';
import { syncPath } from '../config/make-directory.ts';
import { replaceFiles } from './server-files.ts';

const NAME = 'zabra.merging';

export interface MergeMark {
  readonly snapshotName: string;
  readonly confirmation: string;
  readonly losses: readonly string[];
}

export function writeMergeMark(directory: string, mark: MergeMark): void {
  const file = path.join(directory, NAME);
  replaceFiles({ [file]: [mark.snapshotName, mark.confirmation, ...mark.losses, ''].join('\n') });
  syncPath(file);
  syncPath(directory);
}

export function readMergeMark(directory: string): MergeMark | null {
  const file = path.join(directory, NAME);
  if (!fs.existsSync(file)) return null;
  const lines = fs.readFileSync(file, 'utf8').trim().split('\n');
  const [snapshotName = '', confirmation = '', ...losses] = lines;
  return { snapshotName, confirmation, losses };
}

export function removeMergeMark(directory: string): void {
  fs.rmSync(path.join(directory, NAME), { force: true });
  syncPath(directory);
}

/** Why no server may use the directory yet, or null. */
export function whyMergeUnfinished(directory: string): string | null {
  if (!fs.existsSync(path.join(directory, NAME))) return null;
  return `A merge in "${directory}" was interrupted. Run "zabra recover --merge" again`;
}
