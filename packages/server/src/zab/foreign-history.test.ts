/** Tests the verdict on another server's history, for each kind of evidence. */

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { makeZxid as z } from '@zabra/protocol';
import { type Evidence, whyForeign } from './foreign-history.ts';
import { recoveredHistoryId, restoredHistoryId } from './history-id.ts';

const RECOVERED = recoveredHistoryId(1000, 1);
const [A, B] = [Uint8Array.of(1, 2), Uint8Array.of(1, 3)];

const RESTORED = restoredHistoryId(5);
const VOTE = { kind: 'vote', ownId: 7, id: 7, since: z(2, 5), unwrittenZxid: null } as const;
const NO_ID = { ...VOTE, id: 0 };
const EPOCH = { kind: 'epoch', ownEpoch: 3, epoch: 3 } as const;
const DIFF = { kind: 'DIFF', zxid: z(2, 5), ownPoint: A, point: A, ownId: 7, id: 7 } as const;
const TRUNC = {
  ...DIFF,
  kind: 'TRUNC',
  ownId: 7,
  writtenSince: z(1, 2),
  committedZxid: z(2, 5),
  lastLoggedZxid: z(2, 9),
  mayHaveRunStandalone: false,
} as const;
const STANDALONE = { ...TRUNC, mayHaveRunStandalone: true };
const COPY = { ...TRUNC, ownId: 0, writtenSince: z(2, 6), point: null };
const SNAP = { kind: 'SNAP', ownId: 7, id: 7 } as const;
const TREE = { kind: 'tree', zxid: z(2, 5), committedZxid: z(2, 5), mayDescend: true } as const;

const ROWS: readonly (readonly [name: string, evidence: Evidence, why: RegExp | null])[] = [
  ['our ID', VOTE, null],
  ['another ID', { ...VOTE, id: 8 }, /another ID/],
  ['another ID without client writes', { ...VOTE, id: 8, since: 0 }, /another ID/],
  ['our ID, whatever its zxids', { ...VOTE, unwrittenZxid: z(2, 9) }, null],
  ['no ID', NO_ID, null],
  ['an ID, while we have none', { ...VOTE, ownId: 0, id: RECOVERED }, null],
  ['a write where we have none', { ...NO_ID, unwrittenZxid: z(2, 5) }, /not in our history/],
  ['a write after our end', { ...NO_ID, unwrittenZxid: z(2, 4) }, null],
  ['a write in an earlier epoch', { ...NO_ID, unwrittenZxid: z(3, 9) }, null],
  ['a standalone write', { ...NO_ID, since: 5, unwrittenZxid: z(1, 0) }, /not in our history/],
  ['no write', { ...NO_ID, since: 0, unwrittenZxid: z(1, 0) }, null],
  ['our epoch', EPOCH, null],
  ['a later epoch', { ...EPOCH, epoch: 4 }, /epoch 4 is from another ensemble/],
  ['the same match point', DIFF, null],
  ['another match point', { ...DIFF, point: B }, /200000005 differs/],
  ['another ID at the same match point', { ...DIFF, id: 8 }, null],
  ['the same restore', { ...DIFF, ownId: RESTORED, id: RESTORED }, null],
  ['another restore', { ...DIFF, ownId: RESTORED, id: RESTORED + 1 }, /another ID/],
  ['no ID, after our restore', { ...DIFF, ownId: RESTORED, id: 0 }, null],
  ['no match point', { ...DIFF, point: null }, null],
  ['a match point that we cannot compare', { ...DIFF, ownPoint: null, point: B }, null],
  ['of uncommitted proposals', TRUNC, null],
  ['of a commit', { ...TRUNC, zxid: z(2, 4) }, /undo committed/],
  ['at our end, below our commits', { ...TRUNC, zxid: z(2, 9), committedZxid: z(3, 1) }, null],
  ['of a standalone log', STANDALONE, /standalone/],
  ['at the end of a standalone log', { ...STANDALONE, zxid: z(2, 9) }, null],
  ['at another match point', { ...TRUNC, point: B }, /differs/],
  ['of all writes of a copy', COPY, /all client writes/],
  ['of some writes of a copy', { ...COPY, writtenSince: z(2, 5) }, null],
  ['of all writes after a match point', { ...COPY, point: A }, null],
  ['of all writes of a history with an ID', { ...COPY, ownId: 7 }, null],
  ['our ID', SNAP, null],
  ['another ID', { ...SNAP, id: 8 }, /another ID/],
  ['no ID', { ...SNAP, id: 0 }, null],
  ['an ID, while we have none', { ...SNAP, ownId: 0 }, null],
  ['a recovery, while we have no ID', { ...SNAP, ownId: 0, id: RECOVERED }, /recovered/],
  ['all our commits', TREE, null],
  ['too few commits', { ...TREE, zxid: z(2, 4) }, /lacks committed/],
  ['another oldest znode', { ...TREE, mayDescend: false }, /does not descend/],
];

for (const [name, evidence, why] of ROWS) {
  test(`${evidence.kind}, ${name}: ${why === null ? 'may be ours' : 'foreign'}`, () => {
    if (why === null) assert.equal(whyForeign(evidence), null);
    else assert.match(whyForeign(evidence) ?? '', why);
  });
}
