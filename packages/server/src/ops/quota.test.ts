/**
 * Tests the text format, usage and limits of quotas (client-protocol.md 14; traps 40 and 42,
 * storage-and-config.md 6.4).
 */

import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  ErrorCode,
  type ErrorName,
  type MultiOp,
  OpCode,
  Prng,
  readMultiResponse,
} from '@zabra/protocol';
import { isQuotaText, parseQuota, usageText } from './quota-text.ts';
import {
  type Body,
  createBody,
  multiBody,
  NO_BODY,
  type Prepared,
  pathVersionBody,
  pathWatchBody,
  reader,
  StateFixture,
  setDataBody,
  worldAcl,
} from './state-fixture.test-kit.ts';

const LIMITS = 'zookeeper_limits';
const STATS = 'zookeeper_stats';

/** As the shell sets a quota: the znodes above, the limits, the usage. */
function setQuota(bed: StateFixture, path: string, limits: string): void {
  let parent = '/zookeeper/quota';
  for (const name of path.slice(1).split('/')) {
    parent += `/${name}`;
    if (bed.stat(parent) === null) bed.create(parent);
  }
  bed.create(`${parent}/${LIMITS}`, { data: limits });
  bed.create(`${parent}/${STATS}`, { data: 'count=0,bytes=0' });
}

function usage(bed: StateFixture, path: string): string | null {
  return bed.data(`/zookeeper/quota${path}/${STATS}`);
}

test('the text format of a quota', () => {
  const rows: readonly [string, readonly number[], ('passes over a pair' | '')?][] = [
    ['count=1,bytes=2', [1, 2, -1, -1]],
    ['count=1,bytes=2=;byteHardLimit=3;countHardLimit=4', [1, 2, 4, 3]],
    ['count=1;;,,bytes=2', [1, 2, -1, -1]],
    ['bytes=-1,count==5', [-1, -1, -1, -1]],
    ['bytes=-1,count=5=6', [5, -1, -1, -1]],
    ['bytes=7,count=', [-1, 7, -1, -1], 'passes over a pair'],
    ['=', [-1, -1, -1, -1], 'passes over a pair'],
    ['byteHardLimit=7', [-1, -1, -1, 7]],
    ['count=+5', [5, -1, -1, -1]],
    ['count=9223372036854775807', [2 ** 63, -1, -1, -1]],
    ['', [-1, -1, -1, -1]],
    [',;', [-1, -1, -1, -1]],
    ['count=3,;', [3, -1, -1, -1]],
    ['unknown=3', [-1, -1, -1, -1]],
    ['=3', [-1, -1, -1, -1], 'passes over a pair'],
    ['count=9223372036854775808000', [-1, -1, -1, -1], 'passes over a pair'],
    ['count=0000000000000000000000007', [7, -1, -1, -1]],
    ['rubbish', [-1, -1, -1, -1], 'passes over a pair'],
    ['count=x,bytes=2', [-1, 2, -1, -1], 'passes over a pair'],
    ['count=1.5', [-1, -1, -1, -1], 'passes over a pair'],
    [',count=1', [1, -1, -1, -1], 'passes over a pair'],
    ['count', [-1, -1, -1, -1], 'passes over a pair'],
  ];
  for (const [text, expected, passesOver = ''] of rows) {
    const data = new TextEncoder().encode(text);
    const found = parseQuota(data, 0, data.length);
    const numbers = [found.count, found.bytes, found.countHardLimit, found.byteHardLimit];
    assert.deepEqual(numbers, expected, text);
    assert.equal(isQuotaText(data, 0, data.length), passesOver === '', text);
  }
  assert.equal(usageText(3, 40), 'count=3,bytes=40');
});

test('quota limits and usage that are unparsable or have no target path are refused', () => {
  const bed = new StateFixture();
  setQuota(bed, '/q', 'count=9');
  bed.create('/zookeeper/quota/new');
  for (const name of [LIMITS, STATS]) {
    const create = (path: string, data: string | null): string =>
      bed.write(OpCode.create, createBody(`/zookeeper/quota${path}/${name}`, { data })).err;
    const set = (data: string | null): string =>
      bed.write(OpCode.setData, setDataBody(`/zookeeper/quota/q/${name}`, data)).err;
    for (const data of ['rubbish', 'count=', 'count=x', null]) {
      assert.deepEqual([create('/new', data), set(data)], ['BADARGUMENTS', 'BADARGUMENTS']);
    }
    assert.deepEqual([create('/new', ''), set('')], ['OK', 'OK']);
    assert.equal(create('', 'count=1'), 'BADARGUMENTS');
  }
  // Other znodes there may hold anything.
  bed.create('/zookeeper/quota/other', { data: 'rubbish' });
});

test('usage keeps fields other than count and bytes, sorted by key', () => {
  const bed = new StateFixture();
  bed.create('/q');
  setQuota(bed, '/q', 'count=9');
  bed.setData(`/zookeeper/quota/q/${STATS}`, 'foo=3;count=1;bytes=2,countHardLimit=4;bar=+5');
  bed.create('/q/a', { data: '1' });
  assert.equal(usage(bed, '/q'), 'count=2,bytes=3=;bar=5;countHardLimit=4;foo=3');
  bed.create('/q/b', { data: '1' });
  assert.equal(usage(bed, '/q'), 'count=3,bytes=4=;bar=5;countHardLimit=4;foo=3');
});

test('a new quota counts its subtree, including the top znode, and tracks later writes', () => {
  const bed = new StateFixture();
  bed.create('/q', { data: '12' });
  bed.create('/q/a', { data: '345' });
  bed.create('/quiet', { data: 'no' });
  setQuota(bed, '/q', 'count=9,bytes=9');
  assert.equal(usage(bed, '/q'), 'count=2,bytes=5');
  bed.create('/q/a/b', { data: '6789' });
  assert.equal(usage(bed, '/q'), 'count=3,bytes=9');
  bed.setData('/q/a', '3');
  assert.equal(usage(bed, '/q'), 'count=3,bytes=7');
  bed.delete('/q/a/b');
  bed.setData('/q', '');
  assert.equal(usage(bed, '/q'), 'count=2,bytes=1');
  bed.setData('/quiet', 'noise');
  bed.create('/qq');
  bed.create('/q/null', { data: null });
  assert.equal(usage(bed, '/q'), 'count=3,bytes=1');
});

/** Writes below a quota, each with the usage after it. */
const WRITES: readonly [act: (bed: StateFixture) => void, usage: string][] = [
  [(bed) => bed.create('/q/a', { data: 'xyz' }), 'count=2,bytes=3'],
  [(bed) => bed.setData('/q/a', 'x'.repeat(1000)), 'count=2,bytes=1000'],
  [(bed) => bed.create('/q/e', { data: 'x', flags: 1 }), 'count=3,bytes=1001'],
  [(bed) => bed.write(OpCode.closeSession, NO_BODY), 'count=2,bytes=1000'],
  [
    (bed) => {
      const request = { path: '/q/a', version: 1 };
      bed.write(OpCode.multi, multiBody([{ type: OpCode.delete, request }]));
    },
    'count=1,bytes=0',
  ],
];

test('trap 40: a usage update changes only the length in the Stat, and no digest', () => {
  const bed = new StateFixture();
  bed.create('/q');
  setQuota(bed, '/q', 'count=9');
  const path = `/zookeeper/quota/q/${STATS}`;
  const before = bed.mustStat(path);
  // Read again and again, so that nobody could answer with what the same Stat had before.
  const shown = (): string[] => {
    const alone = reader(bed.read(OpCode.getData, pathWatchBody(path)));
    const ops: MultiOp[] = [{ type: OpCode.getData, request: { path, watch: false } }];
    const [part] = readMultiResponse(reader(bed.read(OpCode.multiRead, multiBody(ops)))) ?? [];
    assert.ok(part?.type === OpCode.getData);
    return [alone.string() ?? '', new TextDecoder().decode(part.data ?? new Uint8Array(0))];
  };
  assert.deepEqual(new Set(shown()), new Set(['count=1,bytes=0']));
  for (const [act, text] of WRITES) {
    act(bed);
    assert.deepEqual(new Set(shown()), new Set([text]));
    assert.deepEqual(bed.mustStat(path), { ...before, dataLength: text.length });
  }
});

test('only the deepest quota applies, and paths are matched by component', () => {
  const bed = new StateFixture();
  bed.create('/q');
  bed.create('/q/deep');
  setQuota(bed, '/q', 'count=9');
  setQuota(bed, '/q/deep', 'count=9');
  bed.create('/q/deep/x', { data: '1' });
  bed.create('/q/deeper', { data: '22' });
  assert.deepEqual(
    [usage(bed, '/q'), usage(bed, '/q/deep')],
    ['count=3,bytes=2', 'count=2,bytes=1'],
  );
});

test('deleting the limits removes the quota', () => {
  const bed = new StateFixture({ enforceQuota: true });
  bed.create('/q');
  setQuota(bed, '/q', 'countHardLimit=1');
  assert.equal(bed.write(OpCode.create, createBody('/q/a')).err, 'QUOTAEXCEEDED');
  bed.delete(`/zookeeper/quota/q/${LIMITS}`);
  bed.create('/q/a');
  assert.equal(usage(bed, '/q'), 'count=1,bytes=0');
});

test('a missing usage znode is not updated or recreated', () => {
  const bed = new StateFixture();
  bed.create('/q');
  setQuota(bed, '/q', 'count=9');
  bed.delete(`/zookeeper/quota/q/${STATS}`);
  bed.create('/q/b');
  assert.equal(usage(bed, '/q'), null);
});

interface Row {
  readonly limits: string;
  readonly data?: string;
  readonly child?: ErrorName;
  readonly set?: ErrorName;
}

test('hard limits refuse writes that exceed them, and soft limits do not', () => {
  const rows: readonly Row[] = [
    // In use: two znodes, 4 bytes; the child would add one of 3, the set put `data` for "1234".
    { limits: 'count=1,bytes=1', child: 'OK', set: 'OK' },
    { limits: 'countHardLimit=3,byteHardLimit=7', child: 'OK', set: 'OK' },
    { limits: 'countHardLimit=2', child: 'QUOTAEXCEEDED', set: 'OK' },
    { limits: 'countHardLimit=1', child: 'QUOTAEXCEEDED', set: 'OK' },
    { limits: 'byteHardLimit=6', child: 'QUOTAEXCEEDED', data: '1234567', set: 'QUOTAEXCEEDED' },
    { limits: 'byteHardLimit=6', data: '123456', set: 'OK' },
    { limits: 'byteHardLimit=2', data: '123', set: 'QUOTAEXCEEDED' },
    { limits: 'byteHardLimit=2', data: '4321', set: 'OK' },
    { limits: 'byteHardLimit=0', data: '', set: 'OK' },
    { limits: 'byteHardLimit=-1', child: 'OK' },
  ];
  for (const { limits, data = '12345', child, set } of rows) {
    for (const enforceQuota of [true, false]) {
      const bed = new StateFixture({ enforceQuota });
      bed.create('/q');
      bed.create('/q/n', { data: '1234' });
      setQuota(bed, '/q', limits);
      const expected = (code: ErrorName): ErrorName => (enforceQuota ? code : 'OK');
      if (set !== undefined) {
        const reply = bed.prepare(OpCode.setData, setDataBody('/q/n', data));
        bed.state.discardPending();
        assert.equal(reply.code === 0, expected(set) === 'OK', `${limits}: set ${data}`);
      }
      if (child !== undefined) {
        const reply = bed.write(OpCode.create, createBody('/q/c', { data: '123' }));
        assert.equal(reply.err, expected(child), `${limits}: create`);
      }
    }
  }
});

test('trap 42: a setData that shrinks is refused while usage stays above the limit', () => {
  const bed = new StateFixture({ enforceQuota: true });
  bed.create('/q');
  bed.create('/q/n', { data: '12345678' });
  setQuota(bed, '/q', 'byteHardLimit=3');
  const set = (data: string): string => bed.write(OpCode.setData, setDataBody('/q/n', data)).err;
  assert.deepEqual([set('1234'), set('87654321'), set('123')], ['QUOTAEXCEEDED', 'OK', 'OK']);
});

test('pipelined writes count against a hard quota until they are applied or discarded', () => {
  const bed = new StateFixture({ enforceQuota: true });
  bed.create('/q');
  setQuota(bed, '/q', 'countHardLimit=2');
  const create = (path: string) => bed.prepare(OpCode.create, createBody(path));
  assert.deepEqual([create('/q/a').code, create('/q/b').code], [0, ErrorCode.QUOTAEXCEEDED]);
  bed.state.discardPending();
  const prepared = [
    create('/q/c'),
    bed.prepare(OpCode.delete, pathVersionBody('/q/c', -1)),
    create('/q/d'),
    create('/q/e'),
  ];
  assert.deepEqual(
    prepared.map((one) => bed.commit(one).err),
    ['OK', 'OK', 'OK', 'QUOTAEXCEEDED'],
  );
});

test('the operations of a multi count against a hard quota, unless the multi fails', () => {
  const bed = new StateFixture({ enforceQuota: true });
  bed.create('/q');
  setQuota(bed, '/q', 'countHardLimit=3');
  const multi = (...names: string[]): number =>
    bed.prepare(OpCode.multi, multiBody(names.map((name) => createOp(`/q/${name}`, 0)))).code;
  assert.deepEqual([multi('a', 'b', 'c'), multi('a', 'b')], [ErrorCode.QUOTAEXCEEDED, 0]);
});

test('a quota counts the writes that were in flight when it was set', () => {
  const bed = new StateFixture({ enforceQuota: true });
  for (const path of ['/q', '/zookeeper/quota/q']) bed.create(path);
  bed.create(`/zookeeper/quota/q/${STATS}`);
  const limits = createBody(`/zookeeper/quota/q/${LIMITS}`, { data: 'countHardLimit=2' });
  const setting = bed.prepare(OpCode.create, limits);
  bed.prepare(OpCode.create, createBody('/q/a'));
  bed.commit(setting);
  assert.equal(bed.prepare(OpCode.create, createBody('/q/b')).code, ErrorCode.QUOTAEXCEEDED);
});

function createOp(path: string, bytes: number, flags = 0): MultiOp {
  const request = { path, data: new Uint8Array(bytes), acl: worldAcl(31), flags };
  return { type: OpCode.create, request };
}

function randomWrite(prng: Prng): readonly [opcode: number, body: Body] {
  if (prng.chance(1, 20)) return [OpCode.closeSession, NO_BODY];
  const ops = Array.from({ length: 1 + prng.below(3) }, (): MultiOp => {
    const path = `${prng.pick(['/q', '/q/inner', '/free'])}/${prng.below(4)}`;
    const data = prng.chance(1, 8) ? null : new Uint8Array(prng.below(12));
    return prng.pick<MultiOp>([
      createOp(path, prng.below(12), prng.below(2)),
      { type: OpCode.setData, request: { path, data, version: -1 } },
      { type: OpCode.delete, request: { path, version: -1 } },
    ]);
  });
  return [OpCode.multi, multiBody(ops)];
}

test('hard quotas give the same answers at any depth of the pipeline', () => {
  const answers = (depthMax: number): number[] => {
    const bed = new StateFixture({ enforceQuota: true });
    for (const path of ['/q', '/q/inner', '/free']) bed.create(path);
    setQuota(bed, '/q', 'countHardLimit=4;byteHardLimit=15');
    setQuota(bed, '/q/inner', 'countHardLimit=3;byteHardLimit=12');
    const [writes, depths] = [new Prng(1), new Prng(2)];
    const inFlight: Prepared[] = [];
    return Array.from({ length: 2000 }, () => {
      const prepared = bed.prepare(...randomWrite(writes));
      inFlight.push(prepared);
      while (inFlight.length > depths.below(depthMax + 1)) bed.commit(inFlight.shift() as Prepared);
      return prepared.code;
    });
  };
  const oneByOne = answers(0);
  assert.ok(oneByOne.filter((code) => code === ErrorCode.QUOTAEXCEEDED).length > 50);
  for (const depthMax of [5, 300]) assert.deepEqual(answers(depthMax), oneByOne);
});
