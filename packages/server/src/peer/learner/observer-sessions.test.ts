/** Session ownership among the observers of one follower, and who is notified of a move. */

import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import type { LearnerHandler } from '../../zab/leader/learner-handler.ts';
import { ObserverSessions } from './observer-sessions.ts';

const HI = 0x01000000;

interface Scene {
  readonly sessions: ObserverSessions;
  readonly one: LearnerHandler;
  readonly two: LearnerHandler;
  /** Returns the notifications sent to observers since the last call. */
  readonly told: () => string[];
}

function scene(): Scene {
  const said: string[] = [];
  const observer = (name: string): LearnerHandler => {
    const onSessionMoved = (_hi: number, lo: number): number => said.push(`${name} loses ${lo}`);
    return { onSessionMoved } as unknown as LearnerHandler;
  };
  const told = (): string[] => said.splice(0);
  return { sessions: new ObserverSessions(), one: observer('one'), two: observer('two'), told };
}

describe('a session among the observers of one follower', () => {
  it('belongs to the last observer that claimed it, and the previous one is notified', () => {
    const { sessions, one, two, told } = scene();
    assert.equal(sessions.mayAsk(two, HI, 1), true, 'it may be local to whoever asks');
    sessions.claim(one, HI, 1);
    sessions.claim(one, HI, 1);
    assert.deepEqual([told(), sessions.mayAsk(one, HI, 1)], [[], true]);
    sessions.claim(two, HI, 1);
    assert.deepEqual([told(), sessions.mayAsk(one, HI, 1)], [['one loses 1'], false]);
    sessions.take(HI, 1);
    assert.deepEqual([told(), sessions.mayAsk(two, HI, 1)], [['two loses 1'], false]);
  });

  it('that moves to another server is removed from its previous observer', () => {
    const { sessions, one, told } = scene();
    sessions.claim(one, HI, 1);
    sessions.onMoved(HI, 1);
    sessions.onMoved(HI, 2);
    assert.deepEqual(told(), ['one loses 1']);
  });

  it('is kept across a leadership transfer by only one observer', () => {
    const { sessions, one, two, told } = scene();
    assert.equal(sessions.keep(one, HI, 1), true);
    assert.equal(sessions.keep(two, HI, 1), false);
    sessions.claim(two, HI, 1);
    assert.deepEqual(told(), ['one loses 1']);
  });

  it('is not kept if its client reached another observer first', () => {
    const { sessions, one, two } = scene();
    sessions.claim(two, HI, 1);
    sessions.take(HI, 2);
    assert.deepEqual([sessions.keep(one, HI, 1), sessions.keep(one, HI, 2)], [false, false]);
  });

  it('is forgotten when it ends or its observer disconnects', () => {
    const { sessions, one, two } = scene();
    for (const lo of [1, 2, 3]) sessions.claim(lo === 3 ? two : one, HI, lo);
    sessions.take(HI, 9);
    assert.equal(sessions.count, 4);
    for (const lo of [3, 9]) sessions.remove(HI, lo);
    sessions.forget(one);
    assert.equal(sessions.count, 0);
  });
});
