/** Tests the suggestions for misspelled client options. */

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { nearName } from './near-name.ts';

const CREATE = ['signal', 'ephemeral', 'sequential', 'container', 'ttlMs', 'acl'];
const CONNECT = ['sessionTimeoutMs', 'connectTimeoutMs', 'readOnly', 'auth', 'sasl', 'tls'];

const ROWS: readonly [unknown: string, names: readonly string[], near: string | null][] = [
  ['ephemral', CREATE, 'ephemeral'],
  ['Ephemeral', CREATE, 'ephemeral'],
  ['sequence', CREATE, 'sequential'],
  ['ttl', CREATE, 'ttlMs'],
  ['acls', CREATE, 'acl'],
  ['sessionTimeout', CONNECT, 'sessionTimeoutMs'],
  ['timeout', CONNECT, 'sessionTimeoutMs'],
  ['readonly', CONNECT, 'readOnly'],
  ['watcher', ['type', 'watch', 'local'], 'watch'],
  ['mode', CREATE, null],
  ['', CREATE, null],
  ['x', [], null],
];

for (const [unknown, names, near] of ROWS) {
  test(`nearName finds ${near} for "${unknown}"`, () => {
    assert.equal(nearName(unknown, names), near);
  });
}
