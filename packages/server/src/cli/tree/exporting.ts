/** Implements `zabra tree export`, which writes a subtree to a file or to standard output. */

import { writeNewFile } from '../../host/new-file.ts';
import { exportTree } from '../../subtree/export-file.ts';
import type { Subtree } from '../../subtree/znode.ts';
import { Progress } from '../terminal/progress.ts';
import { checkOutputName } from './output-name.ts';

export function exportToFile(
  subtree: Subtree,
  location: string,
  file: string,
  beforeEnd?: () => Promise<void>,
): Promise<void> {
  checkOutputName(file, false);
  return writeNewFile(file, exportTree(subtree, location, new Progress('Wrote'), beforeEnd));
}
