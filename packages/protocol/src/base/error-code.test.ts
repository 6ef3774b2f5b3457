/** Checks that the table of result codes has exactly one row per code and one meaning per row. */

import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  ERROR_TABLE,
  ErrorCode,
  errorEntry,
  errorMessage,
  errorName,
  errorOutcome,
} from './error-code.ts';

test('ERROR_TABLE has exactly one row for each code, under its own name', () => {
  const codes = Object.entries(ErrorCode);
  assert.equal(ERROR_TABLE.length, codes.length);
  for (const [name, code] of codes) {
    assert.equal(errorEntry(code)?.name, name);
    assert.equal(errorName(code), name);
  }
});

test('error messages are sentence case without a full stop', () => {
  for (const { message, name } of ERROR_TABLE) assert.match(message, /^[A-Z].*[^.]$/, name);
});

test('an unassigned code has an unknown outcome and is shown as a number', () => {
  assert.equal(errorEntry(-9999), undefined);
  assert.equal(errorName(-9999), '-9999');
  assert.equal(errorMessage(-9999), 'Unknown error -9999');
  assert.equal(errorOutcome(-9999), 'unknown');
});

test('the codes that callers depend on have the outcome that the protocol specifies', () => {
  assert.equal(errorOutcome(ErrorCode.OK), 'applied');
  assert.equal(errorOutcome(ErrorCode.NONODE), 'not-applied');
  assert.equal(errorOutcome(ErrorCode.CONNECTIONLOSS), 'unknown');
  assert.equal(errorOutcome(ErrorCode.SESSIONEXPIRED), 'session-over');
});
