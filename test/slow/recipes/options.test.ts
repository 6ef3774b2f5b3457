/**
 * Recipes refuse a misspelt option before they send anything, and accept fields of the application.
 */

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { acquireLease, count, open, put, withReadLock } from '@zabra/client';

const zk = open('127.0.0.1:1');
zk.abandon();

const RECIPES: Readonly<Record<string, (options: object) => Promise<unknown>>> = {
  withReadLock: (options) => withReadLock(zk, '/a', async () => {}, options),
  acquireLease: (options) => acquireLease(zk, '/a', 1, options),
  put: (options) => put(zk, '/a', 'x', options),
  count: (options) => count(zk, '/a', 1, options),
};

for (const [name, recipe] of Object.entries(RECIPES)) {
  test(`${name} refuses misspelt options, and only those`, async () => {
    const { signal } = new AbortController();
    for (const options of [{ znode: 'kazoo' }, { singal: signal }, { from: 'int' }]) {
      await assert.rejects(recipe(options), { code: 'BADARGUMENTS' });
    }
    await assert.rejects(recipe({ znode: '/b', from: 'here', signal }), { code: 'CLOSING' });
  });
}
