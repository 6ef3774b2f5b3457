/**
 * Tests servers that each regard the other as a non-voter: queries get replies, but replies do not.
 */

import assert from 'node:assert/strict';
import test from 'node:test';
import { ServerState, SID_NONE, ZXID_MIN } from '@zabra/protocol';
import { makeVerifier } from '../quorum-verifier.ts';
import { configOf, THREE_TEXT } from '../script-host.test-kit.ts';
import { ElectionFixture, looking, settled, show, started } from './election-fixture.test-kit.ts';
import { ReplyLimiter } from './reply-limiter.ts';

const { FOLLOWING } = ServerState;
/** The notification of a non-voter in its second round. */
const asking = looking(SID_NONE, 0, 2, 0);
const question = looking(SID_NONE, 7, 1, ZXID_MIN);

test('a query is answered, but the same answer is not repeated before the next poll', () => {
  const fixture = started(1);
  assert.equal(fixture.hear(9, question).length, 1);
  assert.deepEqual(fixture.hear(9, question), []);
  assert.equal(fixture.hear(8, question).length, 1, 'somebody else');
  assert.equal(fixture.hear(9, looking(SID_NONE, 7, 2, ZXID_MIN)).length, 1, 'of another round');
  assert.equal(fixture.hear(9, question).length, 1);
  fixture.now += 100;
  assert.equal(fixture.hear(9, question).length, 1, 'the next poll');
});

test('a query is answered immediately if the answer has changed', () => {
  const fixture = started(1);
  assert.match(fixture.hear(9, question)[0] ?? '', /LOOKING/);
  fixture.election.appoint(3, 5, 1);
  assert.deepEqual(fixture.hear(9, question), ['9 FOLLOWING 3 5 r1 e1']);
});

test('a message from a server that has found its leader is not a query', () => {
  const fixture = started(1);
  assert.deepEqual(fixture.hear(9, settled(FOLLOWING, 3, 1, 1)), []);
});

test('two servers do not answer each other forever', () => {
  const asker = new ElectionFixture(4);
  const other = new ElectionFixture(5);
  // Server 4 sees server 5 as a voter that is one round behind; 5 sees 4 as a non-voter.
  asker.verifiers = [makeVerifier(configOf(`${THREE_TEXT}\nserver.5=h5:1:2`))];
  other.verifiers = [makeVerifier(configOf(THREE_TEXT))];
  other.election.start(0, 0);
  asker.election.start(0, 0);
  asker.election.start(0, 0);
  let asks = asker.sent.splice(0).includes(`5 ${show(asking)}`);
  let messages = 0;
  while (asks && messages < 100) {
    messages++;
    const answers = other.hear(4, asking).filter((line) => line.startsWith('4 '));
    asks = answers.length > 0 && asker.hear(5, looking(SID_NONE, 0, 1, 0)).length > 0;
  }
  assert.equal(messages, 2);
});

test('the votes of only a limited number of querying servers are remembered', () => {
  const askers = new ReplyLimiter();
  const answer = settled(FOLLOWING, 3, 1, 1);
  const shouldReply = (sid: number): boolean => askers.shouldReply(sid, question, answer, 0);
  for (let sid = 10; sid < 74; sid++) assert.equal(shouldReply(sid), true);
  assert.equal(shouldReply(73), false);
  assert.equal(shouldReply(74), true);
  assert.equal(shouldReply(10), true, 'the first one is forgotten');
});
