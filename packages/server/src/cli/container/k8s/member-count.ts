/** Reads the number of pods for `zabra k8s` from a file that the Helm chart provides. */

import fs from 'node:fs';
import { attempt } from '../../../config/attempt.ts';
import { parseCount } from '../../terminal/quantities.ts';

export function readMemberCount(file: string): number {
  return attempt(`Cannot read "${file}"`, () => parseCount(fs.readFileSync(file, 'utf8').trim()));
}
