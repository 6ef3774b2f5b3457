/**
 * Checks that the tests named in docs/internals/protocol.md exist, and that each opcode has an
 * operation.
 */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import path from 'node:path';
import { test } from 'node:test';
import { fileURLToPath } from 'node:url';
import { OPERATIONS } from '@zabra/protocol';
import { FACTS } from './operation-facts.test-kit.ts';
import { OPERATION_TESTS } from './protocol-tables.test-kit.ts';

/** The package root, resolved from the compiled test. */
const PACKAGE = fileURLToPath(new URL('../../', import.meta.url));

/** Returns the source of a test and of the declarations it uses; '' if there is no such test. */
function textOf(file: string, name: string): string {
  const source = fs.readFileSync(path.join(PACKAGE, 'src', file), 'utf8');
  const parts = source.split(/\n(?=(?:const|function|describe|test| {2}it)\b)/);
  const isNamed = (part: string): boolean => /^(?:test| {2}it)\('(.+?)',/.exec(part)?.[1] === name;
  const found = new Set(parts.filter(isNamed));
  for (const part of found) {
    for (const other of parts) {
      const symbol = /^(?:const|function) (\w+)/.exec(other)?.[1];
      if (symbol !== undefined && new RegExp(`\\b${symbol}\\b`).test(part)) found.add(other);
    }
  }
  return [...found].join('\n');
}

test('every test named in the document exists and covers its operation', () => {
  for (const [name, [file, title]] of Object.entries(OPERATION_TESTS)) {
    const text = textOf(file, title);
    assert.notEqual(text, '', `There is no test "${title}" in ${file}`);
    // A notification is never sent as a request.
    if (name === 'notification') continue;
    assert.match(text, new RegExp(`\\bOpCode\\.${name}\\b`), `"${title}" is not about ${name}`);
  }
});

test('every opcode except error and notification is a server operation', () => {
  const unanswered = OPERATIONS.filter(({ opcode }) => {
    return !FACTS.some((facts) => facts.opcode === opcode);
  });
  assert.deepEqual(
    unanswered.map(({ name }) => name),
    ['error', 'notification'],
  );
});
