/**
 * Tests reads that collect the data of many znodes. A one-megabyte request can ask for a terabyte,
 * so an oversized reply must be rejected while it is being written, not afterwards.
 */

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { JuteWriter, type MultiOp, OpCode, readMultiResponse } from '@zabra/protocol';
import { keeperFixture, listBody } from './keeper-fixture.test-kit.ts';
import {
  multiBody,
  pathBody,
  pathWatchBody,
  reader,
  StateFixture,
} from './state-fixture.test-kit.ts';

const REPLY_BYTES_MAX = 10_000;
const DATA = 'x'.repeat(1000);

const readOf = (path: string): MultiOp => ({
  type: OpCode.getData,
  request: { path, watch: false },
});

test('a multiRead is refused as soon as its reply is too long', () => {
  const fixture = new StateFixture({ replyBytesMax: REPLY_BYTES_MAX });
  fixture.create('/big', { data: DATA });
  const reads = (count: number) => multiBody(Array.from({ length: count }, () => readOf('/big')));
  const fits = fixture.read(OpCode.multiRead, reads(9));
  assert.equal(readMultiResponse(reader(fits))?.length, 9);
  const w = new JuteWriter(16);
  const request = fixture.request(OpCode.multiRead, reads(100_000));
  assert.equal(fixture.state.read(request, null, w), -5);
  assert.equal(w.position, 0);
  assert.ok(w.buffer.length <= 4 * REPLY_BYTES_MAX, `It wrote ${w.buffer.length} bytes`);
});

test('a list with data is refused as soon as it is too long', () => {
  const fixture = keeperFixture({ replyBytesMax: REPLY_BYTES_MAX });
  fixture.create('/p');
  for (let index = 0; index < 200; index++) fixture.create(`/p/${index}`, { data: DATA });
  const names = fixture.read(OpCode.filteredListWithStatsAndData, listBody('/p'));
  assert.equal(names.err, 'OK');
  const w = new JuteWriter(16);
  const body = listBody('/p', { withData: true });
  const request = fixture.request(OpCode.filteredListWithStatsAndData, body);
  assert.equal(fixture.state.read(request, null, w), -5);
  assert.ok(w.buffer.length <= 4 * REPLY_BYTES_MAX, `It wrote ${w.buffer.length} bytes`);
});

test('getEphemerals is refused as soon as its reply is too long', () => {
  const fixture = new StateFixture({ replyBytesMax: REPLY_BYTES_MAX });
  for (let index = 0; index < 200; index++) fixture.create(`/${index}-${DATA}`, { flags: 1 });
  assert.equal(fixture.read(OpCode.getEphemerals, pathBody('/7-')).err, 'OK');
  const w = new JuteWriter(16);
  assert.equal(
    fixture.state.read(fixture.request(OpCode.getEphemerals, pathBody('/')), null, w),
    -5,
  );
  assert.ok(w.buffer.length <= 4 * REPLY_BYTES_MAX, `It wrote ${w.buffer.length} bytes`);
});

test('a read of one znode is answered however long it is', () => {
  const fixture = new StateFixture({ replyBytesMax: REPLY_BYTES_MAX });
  fixture.create('/huge', { data: 'x'.repeat(2 * REPLY_BYTES_MAX) });
  assert.equal(fixture.read(OpCode.getData, pathWatchBody('/huge')).err, 'OK');
});
