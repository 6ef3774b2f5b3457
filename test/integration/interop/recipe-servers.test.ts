/** Runs the recipes whose requests differ between server versions on Apache's servers. */

import assert from 'node:assert/strict';
import { it } from 'node:test';
import * as z from '@zabra/client';
import { TestEnsemble } from '../process/ensemble.ts';

for (const kind of ['apache-3.8.0', 'apache-3.9.5'] as const) {
  it(`R8: watchTree misses nothing beside other watches of its path on ${kind}`, () =>
    TestEnsemble.run({ kinds: [kind] }, async (ensemble) => {
      await ensemble.start();
      await using zk = await z.connect(ensemble.connectString);
      await using other = await z.connect(ensemble.connectString);
      const options = { signal: AbortSignal.timeout(60_000) };
      await z.ensurePath(zk, '/t');
      const tree = z.watchTree(zk, '/t', { ...options, changes: true });
      const [value, group] = [
        z.watchValue(zk, '/t', String, options),
        z.members(zk, '/t', options),
      ];
      for (const loop of [tree, value, group]) await loop.next();
      const next = async (): Promise<string | undefined> =>
        (await tree.next()).value?.changes.map(({ type, path }) => `${type} ${path}`).join();

      await other.create('/t/a');
      assert.equal(await next(), 'created /t/a');
      assert.ok((await group.next()).value?.has('a'));
      await other.setData('/t', 'x');
      assert.deepEqual([await next(), (await value.next()).value], ['changed /t', 'x']);
      await Promise.all([value.return(), group.return()]);
      await other.create('/t/a/b');
      assert.equal(await next(), 'created /t/a/b');
      await other.delete('/t/a/b');
      assert.equal(await next(), 'deleted /t/a/b');
      await tree.return();
      for (const path of ['/t', '/t/a']) assert.equal(await zk.checkWatches(path), false);

      await z.enqueue(zk, '/t/queue', 'item');
      assert.equal(await z.withItem(other, '/t/queue', (data) => data?.length, options), 4);
      await z.withLease(zk, '/t/leases', 1, () => {}, { ...options, znodes: 'kazoo' });
      await Promise.all([zk, other].map((one) => z.together(one, '/t/b', 2, () => {}, options)));
      await z.deleteRecursive(zk, '/t');
      assert.equal(await zk.exists('/t'), null);
    }));
}
