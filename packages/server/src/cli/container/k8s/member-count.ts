/** Reads a file in which the Helm chart stores a number of pods. */

import fs from 'node:fs';
import { attempt } from '../../../config/attempt.ts';
import { parseCount } from '../../terminal/quantities.ts';

export function readMemberCount(file: string): number {
  return attempt(`Cannot read "${file}"`, () => parseCount(fs.readFileSync(file, 'utf8').trim()));
}
