/** Tests that a walk visits each znode once, parents first, in few round trips. */

import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import * as fc from 'fast-check';
import { PlainTree, TREES } from './trees.test-kit.ts';
import { Ancestors, everyChild, walk } from './walk.ts';

describe('walk', () => {
  it('visits each znode of either tree once, after its parent, in name order', async () => {
    await fc.assert(
      fc.property(TREES, TREES, fc.integer({ min: 1, max: 20 }), async (one, other, countMax) => {
        const trees = [new PlainTree(one), new PlainTree(other)];
        // Each tree leaves out the last paths of a round, as a live one does for wide parents.
        const subtrees = trees.map((tree, side) => {
          const read = (all: readonly string[]) => tree.read(all.slice(0, countMax + side));
          return { tree: { hasSystemZnode: false, read, close: () => tree.close() }, root: '/' };
        });
        const paths: string[] = [];
        for await (const { path, found } of walk(subtrees, everyChild)) {
          paths.push(path);
          const alone = await Promise.all(trees.map((tree) => tree.read([path || '/'])));
          assert.deepEqual(found, alone.flat());
        }
        const all = new Set(['']);
        for (const path of [...Object.keys(one), ...Object.keys(other)]) {
          for (let at = path; at !== ''; at = at.slice(0, at.lastIndexOf('/'))) all.add(at);
        }
        // A sort key that compares paths component by component.
        const byParts = (path: string): string => path.replaceAll('/', '\0');
        const wanted = [...all].toSorted((a, b) => (byParts(a) < byParts(b) ? -1 : 1));
        assert.deepEqual(paths, wanted);
      }),
      { numRuns: 60 },
    );
  });

  it('reads a thousand parents with one child each in a few round trips', async () => {
    const names = Array.from({ length: 1000 }, (_, n) => [`/p${n}/child`, {}] as const);
    const tree = new PlainTree(Object.fromEntries(names));
    const paths = new Set<string>();
    for await (const { path } of walk([{ tree, root: '/' }], everyChild)) paths.add(path);
    assert.equal(paths.size, 2001);
    assert.ok(tree.readCount < 20, `${tree.readCount} trips`);
  });
});

describe('Ancestors', () => {
  it('reports the ancestors that the walk has left, deepest first', () => {
    const above = new Ancestors<{ readonly path: string }>();
    const left = (path: string | null): readonly string[] =>
      [...above.left(path)].map((one) => one.path);
    for (const path of ['', '/a', '/a/b']) above.enter({ path });
    assert.deepEqual(left('/a/b/c'), []);
    assert.deepEqual(left('/a/bc'), ['/a/b']);
    assert.deepEqual(left('/ab'), ['/a']);
    assert.deepEqual(left(null), ['']);
  });
});
