/** The Kerberos exchange between servers, with scripted token validation. */

import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { JuteReader, JuteWriter, QuorumAuthStatus, writeQuorumAuthPacket } from '@zabra/protocol';
import type { AuthExchange, Verdict } from './auth-exchange.ts';
import { AcceptedTicket, DialedTicket } from './ticket-exchange.ts';

const { IN_PROGRESS, SUCCESS, ERROR } = QuorumAuthStatus;
const WORD = Uint8Array.of(7);
const MORE = { token: WORD, userName: null, failure: null };

function hear(exchange: AuthExchange, status: number): Verdict {
  const w = new JuteWriter();
  writeQuorumAuthPacket(w, status, WORD);
  return exchange.step(new JuteReader().reset(w.buffer, 0, w.position));
}

/** Records the status of each packet sent, and each token passed to the I/O layer. */
function side() {
  const said: number[] = [];
  const asked: Uint8Array[] = [];
  const send = (status: number): void => void said.push(status);
  const ask = (token: Uint8Array): void => void asked.push(token);
  return { said, asked, send, ask };
}

describe('AcceptedTicket', () => {
  const accept = (of: ReturnType<typeof side>, isRequired = true): AcceptedTicket =>
    new AcceptedTicket(of.ask, of.send, isRequired, (name) =>
      name.includes('/zk1@') ? null : name,
    );

  it('admits a principal of a member', () => {
    for (const userName of ['zkquorum/zk1@REALM', 'learner/zk1@REALM']) {
      const us = side();
      const exchange = accept(us);
      assert.equal(hear(exchange, IN_PROGRESS), 'more');
      assert.equal(exchange.onAnswer(MORE), 'more');
      assert.equal(hear(exchange, IN_PROGRESS), 'more');
      assert.equal(exchange.onAnswer({ token: null, userName, failure: null }), 'passed');
      assert.equal(exchange.userName, userName);
      assert.deepEqual(us.said, [IN_PROGRESS, SUCCESS]);
      assert.equal(us.asked.length, 2);
    }
  });

  it('refuses a second token while one is being validated', () => {
    const us = side();
    const exchange = accept(us);
    hear(exchange, IN_PROGRESS);
    hear(exchange, IN_PROGRESS);
    assert.equal(us.asked.length, 1);
  });

  it('refuses a non-member, an invalid ticket and a missing ticket', () => {
    for (const answer of [
      { token: null, userName: 'zkquorum/elsewhere@REALM', failure: null },
      { token: null, userName: null, failure: 'expired' },
    ]) {
      const us = side();
      const exchange = accept(us);
      hear(exchange, IN_PROGRESS);
      assert.match(JSON.stringify(exchange.onAnswer(answer)), /elsewhere|expired/);
      assert.deepEqual(us.said, [ERROR]);
    }
    const plain = new JuteReader().reset(Uint8Array.of(0, 0, 0, 11), 0, 4);
    assert.deepEqual(accept(side()).step(plain), { refusal: 'it does not authenticate' });
    assert.equal(accept(side(), false).step(plain), 'passed');
  });
});

describe('DialedTicket', () => {
  it('sends the first token, and succeeds once both sides are done', () => {
    const us = side();
    const exchange = new DialedTicket(us.ask, us.send);
    assert.equal(exchange.onAnswer(MORE), 'more');
    hear(exchange, IN_PROGRESS);
    assert.equal(exchange.onAnswer({ ...MORE, userName: 'zkquorum/zk1' }), 'more');
    assert.equal(hear(exchange, SUCCESS), 'passed');
    assert.deepEqual(us.said, [IN_PROGRESS, IN_PROGRESS]);
  });

  it('rejects a server that accepts it too early or not at all', () => {
    for (const status of [SUCCESS, ERROR]) {
      const us = side();
      const exchange = new DialedTicket(us.ask, us.send);
      exchange.onAnswer(MORE);
      assert.match(JSON.stringify(hear(exchange, status)), /refusal/);
    }
  });
});
