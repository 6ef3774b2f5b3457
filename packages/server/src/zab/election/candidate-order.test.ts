/** Tests the order of candidates against Apache's rules. */

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { SID_NONE } from '@zabra/protocol';
import { makeVerifier } from '../quorum-verifier.ts';
import { configOf } from '../script-host.test-kit.ts';
import { CandidateOrder } from './candidate-order.ts';

const OLD = makeVerifier(configOf('server.1=a:1:2\nserver.2=b:1:2\nserver.3=c:1:2'));
const of = (leader: number, zxid = 5, peerEpoch = 1) => ({ leader, zxid, peerEpoch });

test('candidates are ordered only by epoch, zxid and sid', () => {
  const order = new CandidateOrder(1);
  assert.equal(order.beats(of(3), of(2), [OLD]), true);
  assert.equal(order.beats(of(2), of(3), [OLD]), false);
  assert.equal(order.beats(of(2, 6), of(3), [OLD]), true);
  assert.equal(order.beats(of(2, 4, 2), of(3), [OLD]), true);
  assert.equal(order.beats(of(2), of(SID_NONE, 9, 9), [OLD]), true);
  assert.equal(order.beats(of(1, 9, 9), of(2), [OLD]), false, 'an echo of our own vote');
  assert.equal(order.beats(of(6, 9, 9), of(2), [OLD]), false, 'no voter');
});
