/**
 * Records what Apache's servers of both versions answer to operators, for `operator-answers.test`:
 *
 *   node test/dist/integration/process/record-answers.js
 */

import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { operatorAnswers } from './operator-answers.ts';
import { ROOT } from './server-process.ts';

const directory = join(ROOT, 'test/golden/operations/answers');
mkdirSync(directory, { recursive: true });
for (const kind of ['apache-3.9.5', 'apache-3.10.0'] as const) {
  const lines = await operatorAnswers(kind);
  writeFileSync(join(directory, `${kind}.txt`), `${lines.join('\n')}\n`);
  console.log(`${kind}: ${lines.length} lines`);
}
