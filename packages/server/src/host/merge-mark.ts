/**
 * Manages the file `zabra.merging`, which prevents a server from starting after an interrupted
 * `zabra recover --merge`. The file exists only during a merge that cannot recover all
 * transactions.
 *
 * Such a merge first writes a snapshot, and then gives the data a new history ID. The new ID tells
 * the other members to keep a copy of their old data before they replace it. If this server started
 * between the two steps, it would still have the old ID, and the other members would keep no copy.
 * Their old data might contain the transactions that the merge could not recover.
 *
 * Line 1 of the file is the name of the snapshot, and line 2 is the confirmation code of the merge.
 * Each further line describes one loss.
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
