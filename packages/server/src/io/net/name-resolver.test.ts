/**
 * Tests that names are resolved on every use, with one lookup at a time, and that the last address
 * is used if a lookup fails.
 */

import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { NameCache, NameResolver } from './name-resolver.ts';

describe('NameResolver', () => {
  for (const [host, wanted] of [
    ['10.0.0.1', '10.0.0.1'],
    ['::1', '::1'],
    ['[::1]', '::1'],
  ] as const) {
    it(`returns the literal ${host} unchanged`, async () => {
      assert.deepEqual(await new NameResolver().resolve(host), [wanted]);
    });
  }

  it('puts IPv4 first', async () => {
    assert.equal((await new NameResolver().resolve('localhost'))[0], '127.0.0.1');
  });

  it('returns a reason for an unknown name', async () => {
    await assert.rejects(new NameResolver().resolve('no-such-host.invalid'), /no-such-host/);
  });
});

/** Two resolvers with "zk" cached as 10.0.0.1 in a shared cache. The test answers later lookups. */
async function knownName() {
  const lookups: { resolve(found: string[]): void; reject(error: Error): void }[] = [];
  const cache = new NameCache(
    () => new Promise((resolve, reject) => void lookups.push({ resolve, reject })),
  );
  const warnings: string[] = [];
  const resolver = new NameResolver((message) => void warnings.push(message), cache);
  const answered = async (found: Promise<readonly string[]>, answer: string): Promise<string> => {
    assert.equal(lookups.length, 1);
    const lookup = lookups.shift();
    if (answer.startsWith('E')) lookup?.reject(Object.assign(new Error(answer), { code: answer }));
    else lookup?.resolve([answer]);
    return await found.then(String, (error: Error) => error.message);
  };
  await answered(new NameResolver(null, cache).resolve('zk'), '10.0.0.1');
  return { resolver, answered, warnings };
}

describe('NameResolver without DNS', () => {
  it('L7: uses the last known address, warns once, and updates it when DNS recovers', async () => {
    const { resolver, answered, warnings } = await knownName();
    for (let round = 0; round < 2; round++) {
      assert.equal(await answered(resolver.resolve('zk'), 'EAI_AGAIN'), '10.0.0.1');
    }
    assert.deepEqual(warnings, [
      'Cannot resolve "zk": EAI_AGAIN. Using its last known address 10.0.0.1',
    ]);
    assert.equal(await answered(resolver.resolve('other'), 'EAI_AGAIN'), 'EAI_AGAIN');
    assert.equal(await answered(resolver.resolve('zk'), '10.0.0.2'), '10.0.0.2');
  });

  it('does not wait for a lookup that hangs, starts no other, and keeps its answer', async () => {
    const { resolver, answered } = await knownName();
    for (let round = 0; round < 2; round++)
      assert.deepEqual(await resolver.resolve('zk'), ['10.0.0.1']);
    await answered(Promise.resolve([]), '10.0.0.2');
    await new Promise(setImmediate);
    assert.equal(await answered(resolver.resolve('zk'), 'EAI_AGAIN'), '10.0.0.2');
  });

  it('does not use the cached address of a removed name, except for its listeners', async () => {
    const { resolver, answered } = await knownName();
    assert.equal(await answered(resolver.resolve('zk'), 'ENOTFOUND'), 'ENOTFOUND');
    assert.equal(await answered(resolver.resolve('zk'), 'EAI_AGAIN'), 'EAI_AGAIN');
    assert.equal(await answered(resolver.resolve('zk', { isOwn: true }), 'ENOTFOUND'), '10.0.0.1');
  });
});
