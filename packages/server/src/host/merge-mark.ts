/**
 * Manages the marker file `zabra.merging`, which prevents a server from starting after an
 * interrupted `zabra recover --merge`. That command rebuilds damaged data, and uses the marker only
 * if some transactions cannot be recovered. The command creates the marker before it writes the
 * rebuilt data, and removes the marker afterwards.
 *
 * Starting the server after an interrupted merge could destroy the last copy of those transactions.
 * The merge first writes a snapshot, and then gives the data a new identifier (the history ID). The
 * new ID tells the other members to save their own data before they replace it. If the server
 * started with the new snapshot but the old ID, the other members would overwrite their data
 * without saving it.
 *
 * Line 1 of the file is the name of the snapshot, and line 2 is the confirmation code of the merge.
 * Each further line describes data that could not be recovered.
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
