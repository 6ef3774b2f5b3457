/** A tree that was written as a text comes back the same, and one that was spoilt says where. */

import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import fc from 'fast-check';
import { Progress } from '../progress.ts';
import { exportTree } from './reading.ts';
import { contentsOf, PlainTree, TREES } from './trees.test-kit.ts';
import { WrittenTree } from './written-tree.ts';

/** One for all exports, since each listens for signals. */
const progress = new Progress('Wrote');

async function textOf(tree: PlainTree): Promise<string> {
  let text = '';
  const subtree = { tree, root: '/' };
  for await (const part of exportTree(subtree, 'zk1:2181/', progress)) text += part;
  return text;
}

const read = (text: string): WrittenTree => new WrittenTree(Buffer.from(text), 'x.yaml');

describe('WrittenTree', () => {
  it('is the tree that was written', async () => {
    await fc.assert(
      fc.asyncProperty(TREES, async (znodes) => {
        const tree = new PlainTree(znodes);
        const back = read(await textOf(tree));
        assert.deepEqual(
          await contentsOf({ tree: back, root: '/' }),
          await contentsOf({ tree, root: '/' }),
        );
      }),
      { numRuns: 100 },
    );
  });

  it('takes what editors make of the file', async () => {
    const text = '# remark\n/: ~\n/a: |\n  one\n  two\n/b: 8080\n';
    const wanted = await contentsOf({ tree: read(text), root: '/' });
    const utf16 = Buffer.from(`\ufeff${text}`, 'utf16le');
    const forms = {
      'a mark in front': Buffer.from(`\ufeff${text}`),
      'line ends of Windows': Buffer.from(text.replaceAll('\n', '\r\n')),
      'line ends of old': Buffer.from(text.replaceAll('\n', '\r')),
      'UTF-16': utf16,
      'UTF-16, the other way round': Buffer.from(utf16).swap16(),
      'no line end at the end': Buffer.from(text.trimEnd()),
      'blank lines and other order': Buffer.from('\n/b: 8080\n\n\n/a: |\n  one\n  two\n\n/: ~\n'),
    };
    for (const [name, bytes] of Object.entries(forms)) {
      const tree = new WrittenTree(bytes, 'x.yaml');
      const found = await contentsOf({ tree, root: '/' });
      assert.deepEqual(found.toSorted(), wanted.toSorted(), name);
    }
  });

  const WRONG: readonly (readonly [text: string, message: RegExp])[] = [
    ['/a: x\n/b: [x\n/c: y\n', /^Cannot read "x.yaml", line [23]: .*flow/i],
    ['/a: x\nb: y\n', /line 2: "b" is no path/],
    ['/a: x\n/b: y\n/a: z\n', /line 3: "\/a" comes twice/],
    ['/a:\n  b: c\n', /line 1: of "\/a" "b" is not known, wanted data, acl, kind/],
    ['/a: [1, 2]\n', /line 1: of "\/a" the data is a list or a map/],
    ['/a:\n  acl: bob:rw\n', /line 1: of "\/a" the ACL "bob:rw" cannot be read/],
    ['/a: { data: x, acl: [] }\n', /line 1: of "\/a" the ACL is empty/],
    ['/a:\n  kind: ephemeral\n', /line 1: of "\/a" the kind is "ephemeral"/],
    ['/a/: many\n', /line 1: behind "\/a\/" wanted the next child's number/],
    ['some words\n', /line 1: wanted "\/path: data"/],
    ['/a: x\n\t/b: y\n', /line 1: Tabs /],
  ];
  for (const [text, message] of WRONG) {
    it(`refuses ${JSON.stringify(text)} by its line`, () => {
      assert.throws(() => read(text), { message });
    });
  }

  it('names the line of a fault far into a long file', () => {
    const lines = Array.from({ length: 20_000 }, (_, n) => `/n${n}: value ${n}`);
    lines[15_000] = '/n15000: "open';
    assert.throws(() => read(lines.join('\n')), { message: /line 1500[12]: / });
  });

  for (const text of ['', '\n', '# all that a broken export has left\n']) {
    it(`refuses ${JSON.stringify(text)}, which a mirror would delete everything for`, () => {
      assert.throws(() => read(text), { message: 'Cannot use "x.yaml": there is no znode in it' });
    });
  }

  it('refuses an export that was cut off anywhere', async () => {
    const text = await textOf(new PlainTree({ '/a': { data: Buffer.from([0, 1, 2]) }, '/b': {} }));
    for (let length = text.indexOf('\n') + 1; length < text.trimEnd().length; length++) {
      assert.throws(() => read(text.slice(0, length)), { message: /its end is missing|no znode/ });
    }
  });

  it('refuses bytes that are no text', () => {
    assert.throws(() => new WrittenTree(Buffer.from([0x2f, 0xff, 0xfe, 0x80]), 'x.yaml'), {
      message: 'Cannot read "x.yaml": it is no text in UTF-8',
    });
  });
});
