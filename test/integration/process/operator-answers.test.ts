/**
 * Checks that, in each role, four-letter words, AdminServer commands and metrics have the same keys
 * and types as Apache's, which `record-answers` recorded.
 */

import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { before, describe, it } from 'node:test';
import { operatorAnswers } from './operator-answers.ts';
import { OPERATOR_DIFFERENCES } from './operator-differences.ts';
import { ROOT } from './server-process.ts';

describe('answers to operators', () => {
  let ours: readonly string[] = [];
  const unused = new Set(OPERATOR_DIFFERENCES);
  before(async () => {
    ours = await operatorAnswers('zabra');
  });

  for (const version of ['3.9.5', '3.10.0']) {
    it(`match those of ${version}`, () => {
      const file = join(ROOT, `test/golden/operations/answers/apache-${version}.txt`);
      const theirs = readFileSync(file, 'utf8').trimEnd().split('\n');
      const different = [
        ...theirs.filter((line) => !ours.includes(line)).map((line) => `missing: ${line}`),
        ...ours.filter((line) => !theirs.includes(line)).map((line) => `only ours: ${line}`),
      ];
      const unexplained = different.filter((line) => {
        const answer = line.replace(/^[\w ]+: /, '');
        const known = OPERATOR_DIFFERENCES.find(({ lines }) => lines.test(answer));
        if (known !== undefined) unused.delete(known);
        return known === undefined;
      });
      assert.deepEqual(unexplained, []);
    });
  }

  it('show every listed difference', () => {
    assert.deepEqual([...unused], []);
  });
});
