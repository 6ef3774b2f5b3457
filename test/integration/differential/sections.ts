/** The differential test's tables of exceptions, each with its heading in the document. */

import { BARRED } from './barred.ts';
import { BARRED_BEFORE_3_9 } from './barred-before-3-9.ts';
import { BARRED_BEFORE_3_10 } from './barred-before-3-10.ts';
import { BARRED_IN_ENSEMBLES } from './barred-in-ensembles.ts';
import { ALONE, LAST } from './batch-rules.ts';
import { DIFFERENCES } from './differences.ts';
import { DIFFERENCES_BEFORE_3_9 } from './differences-before-3-9.ts';
import { DIFFERENCES_BEFORE_3_10 } from './differences-before-3-10.ts';

export interface NamedRow {
  readonly name: string;
  readonly reason: string;
}

export const SECTIONS: readonly (readonly [string, readonly NamedRow[]])[] = [
  ['Forgiven', DIFFERENCES],
  ['Left out', BARRED],
  ['Left out in ensembles', BARRED_IN_ENSEMBLES],
  ['Alone in a batch', ALONE],
  ['Last in a batch', LAST],
  ['Forgiven to 3.9.5', DIFFERENCES_BEFORE_3_10],
  ['Left out for 3.9.5', BARRED_BEFORE_3_10],
  ['Forgiven to 3.8.0', DIFFERENCES_BEFORE_3_9],
  ['Left out for 3.8.0', BARRED_BEFORE_3_9],
];
