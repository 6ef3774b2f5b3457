/** Tests that JSON keeps its layout and its literals when it is indented and put back. */

import assert from 'node:assert/strict';
import { it } from 'node:test';
import { indentJson, inlineJson } from './json-layout.ts';

const LINES = [
  '{"id":9223372036854775807,"rate":1.10,"a":[],"b":{}}',
  '{"a": 1, "b": [2, 3]}\n',
  '{"a": 1,"a": 2}',
  String.raw`["a: b, c","\"  \\",{"\u0041 ":null}]`,
];

for (const line of LINES) {
  it(`restores ${line.trim()} from its indented form`, () => {
    assert.notEqual(indentJson(line), line);
    assert.equal(inlineJson(indentJson(line), line), line);
  });
}
