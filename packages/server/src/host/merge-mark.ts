/**
 * Manages the marker file `zabra.merging`, which exists while `zabra recover --merge` writes a
 * result that has lost transactions. The merge stores its snapshot and the new history ID in two
 * steps. Between these steps, the shortened history could be mistaken for the complete history, and
 * members that still have the lost transactions would delete them. No server may therefore use the
 * directory while the marker exists.
 *
 *   line 1: the name of the merged snapshot; line 2: the confirmation; then one line for each loss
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
