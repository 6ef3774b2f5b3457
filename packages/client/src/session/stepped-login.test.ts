/**
 * Tests logins with an application's SASL mechanism. A session never connects without the login.
 */

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ErrorCode } from '@zabra/protocol';
import { SyncRequest } from './requests.ts';
import { ScriptedPeer } from './scripted-peer.test-kit.ts';
import type { SaslStepResult } from './session-ready.ts';

const PAUSE_MS = 1000;
const CONNECT_MS = 3000;
const MORE = { token: Uint8Array.of(1), isComplete: false };
const LAST = { token: Uint8Array.of(2), isComplete: true };

function reply(peer: ScriptedPeer, token: readonly number[] | null): void {
  peer.answer(0, ErrorCode.OK, (w) => w.bytes(token === null ? null : Uint8Array.from(token)));
}

function sendFirst(peer: ScriptedPeer, result = MORE): void {
  peer.answerStep(result);
  peer.grant(5);
}

function challenge(peer: ScriptedPeer): void {
  sendFirst(peer);
  reply(peer, [7]);
}

function logIn(peer: ScriptedPeer): void {
  challenge(peer);
  peer.answerStep(LAST);
  reply(peer, null);
}

function accepted(): ScriptedPeer {
  const peer = new ScriptedPeer({ hasSaslMechanism: true, requestBytesMax: 100 });
  peer.accept();
  return peer;
}

function reconnecting(): ScriptedPeer {
  const peer = accepted();
  logIn(peer);
  peer.cut();
  peer.pass(PAUSE_MS);
  peer.accept();
  peer.take();
  return peer;
}

test('SteppedLogin holds all requests back until the server accepts the last token', () => {
  const peer = accepted();
  peer.addAuth('digest', 'a:b');
  peer.submit(new SyncRequest('/a'));
  assert.deepEqual(peer.take(), ['dial a:1', 'step 1 a []']);
  challenge(peer);
  peer.answerStep(LAST);
  assert.deepEqual(peer.take().slice(1), ['> sasl xid=1', 'step 1 a [7]', '> sasl xid=2']);
  assert.deepEqual([...(peer.frames[0]?.body.bytes() ?? [])], [2]);
  reply(peer, null);
  assert.deepEqual(peer.take(), ['> auth xid=-4', '> sync xid=3', 'state CONNECTED']);
  assert.equal(peer.machine.isLoggingIn, false);
});

test('SteppedLogin may finish with a token from the server', () => {
  const peer = accepted();
  challenge(peer);
  peer.answerStep({ token: null, isComplete: true });
  assert.equal(peer.machine.state, 'CONNECTED');
});

type Move = (peer: ScriptedPeer) => void;
const step =
  (result: unknown): Move =>
  (peer) =>
    peer.answerStep(result as SaslStepResult);
const says =
  (token: readonly number[] | null): Move =>
  (peer) =>
    reply(peer, token);
const refuses: Move = (peer) => peer.answer(0, ErrorCode.AUTHFAILED);

const FAILURES: readonly (readonly [string, readonly Move[], RegExp])[] = [
  ['the server has no SASL', [sendFirst, says(null)], /offers no SASL/],
  ['a single token is ignored', [(peer) => sendFirst(peer, LAST), says(null)], /offers no SASL/],
  ['the server ends early', [challenge, step(MORE), says(null)], /ended the SASL exchange/],
  ['the server refuses the last token', [challenge, step(LAST), refuses], /refused.*AUTHFAILED/],
  ['the server wants more', [challenge, step(LAST), says([8])], /continued the SASL exchange/],
  ['a later step fails', [challenge, step('no proof')], /mechanism failed: no proof$/],
  ['the mechanism sends nothing', [step({ token: null, isComplete: true })], /no token/],
  ['a step has no token', [challenge, step({ token: null, isComplete: false })], /no token/],
  ['a step returns nothing', [step(undefined)], /invalid step/],
  ['a token is text', [step({ token: 'a', isComplete: false })], /invalid step/],
  ['a token is too long', [challenge, step({ ...LAST, token: new Uint8Array(200) })], /limit/],
];

for (const [name, moves, reason] of FAILURES) {
  test(`SteppedLogin ends the session when ${name}, also on a reconnection`, () => {
    for (const peer of [accepted(), reconnecting()]) {
      const request = new SyncRequest('/a');
      peer.submit(request);
      for (const move of moves) move(peer);
      assert.equal(peer.machine.state, 'AUTH_FAILED');
      assert.match(peer.take().at(-1) ?? '', reason);
      assert.deepEqual([request.wasSent, request.code], [false, ErrorCode.AUTHFAILED]);
    }
  });
}

test('SteppedLogin creates no session if its first step fails', () => {
  const peer = accepted();
  peer.take();
  peer.answerStep('no ticket');
  const state = 'state AUTH_FAILED: the SASL mechanism failed: no ticket';
  assert.deepEqual(peer.take(), ['hang up 1', state]);
});

test('SteppedLogin retries a failed first step of a reconnection, without a handshake', () => {
  const peer = reconnecting();
  peer.answerStep('no KDC');
  assert.deepEqual(peer.take(), ['hang up 2', 'unreachable: the SASL mechanism failed: no KDC']);
  peer.pass(PAUSE_MS);
  peer.accept();
  logIn(peer);
  assert.match(peer.take().join('\n'), /connect session=5\/[^]*state CONNECTED$/);
});

for (const [name, moves] of [
  ['first', []],
  ['later', [challenge]],
] as const) {
  test(`SteppedLogin times out a ${name} step and ignores its late result`, () => {
    const peer = accepted();
    for (const move of moves) move(peer);
    peer.pass(CONNECT_MS);
    assert.equal(peer.machine.lastFailure, 'the SASL mechanism did not answer in time');
    peer.answerStep(LAST, 1);
    peer.pass(PAUSE_MS);
    peer.accept();
    peer.take();
    peer.answerStep(LAST, 1);
    peer.answerStep('late', 1);
    assert.deepEqual(peer.take(), []);
    logIn(peer);
    assert.equal(peer.machine.state, 'CONNECTED');
  });
}
