/** Tests that the key registry has no duplicates, and that every default parses back to itself. */

import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { ACCEPTED_PREFIXES, ALL_KEYS } from './accepted-keys.ts';
import { KEYS } from './server-keys.ts';

describe('the registry of keys', () => {
  it('has no duplicate spellings', () => {
    for (const of of ['key', 'property'] as const) {
      const names = ALL_KEYS.map((row) => row[of]).filter((name) => name !== null);
      assert.deepEqual(
        names.filter((name, index) => names.indexOf(name) !== index),
        [],
      );
    }
  });

  it('parses the text of each default back to the same value', () => {
    for (const { key, property, rule } of ALL_KEYS) {
      if (rule.code === 'y' || rule.fallback === null) continue;
      const text = String(rule.fallback);
      assert.deepEqual(
        rule.read(text, '', () => {}),
        rule.fallback,
        `${key ?? property}`,
      );
    }
  });

  it('prefixes every Zabra key, and has no prefix that hides a key', () => {
    for (const prefix of ACCEPTED_PREFIXES) {
      const hidden = Object.values(KEYS).filter(({ key }) => key?.startsWith(prefix));
      assert.deepEqual(hidden, []);
    }
  });
});
