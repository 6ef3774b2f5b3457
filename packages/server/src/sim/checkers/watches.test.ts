/**
 * Tests the checker that compares watch events with the history of the tree: missed events, false
 * events, and events delivered after a reconnection.
 */

import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { EventType, OpCode, ZXID_NONE } from '@zabra/protocol';
import { votersOf } from './configurations.test-kit.ts';
import { Ledger } from './ledger.ts';
import { makeTxn, SESSION, type TxnSketch } from './txn.test-kit.ts';
import { ModelWatch, Watches } from './watches.ts';

const PAST: readonly TxnSketch[] = [
  SESSION,
  { zxid: 2, type: OpCode.create, path: '/a', value: 1 },
  { zxid: 4, type: OpCode.setData, path: '/a', value: 1 },
  { zxid: 6, type: OpCode.setData, path: '/a', value: 2 },
  { zxid: 8, type: OpCode.create, path: '/a/b', value: 1 },
];

function bench(): { watches: Watches; watch: ModelWatch } {
  const ledger = new Ledger(
    votersOf(1),
    () => null,
    () => undefined,
  );
  for (const sketch of PAST) ledger.model.apply(makeTxn(sketch));
  return { watches: new Watches(ledger), watch: new ModelWatch('/a') };
}

function changed(zxid: number) {
  return { type: EventType.NODE_DATA_CHANGED, path: '/a', zxid };
}

describe('Watches', () => {
  it('requires the event before any reply that reflects the change', () => {
    const { watches, watch } = bench();
    watches.arm(watch, 'data', 2);
    watches.onReply('client', 3);
    assert.throws(() => watches.onReply('client', 4), /A watch fires before/);
    watches.onEvent('client', changed(4), [watch]);
    watches.onReply('client', 9);
  });

  it('accepts an event only for the first change', () => {
    const { watches, watch } = bench();
    watches.arm(watch, 'data', 2);
    assert.throws(() => watches.onEvent('client', changed(6), [watch]), /first was 4/);
    watches.arm(watch, 'data', 5);
    watches.onEvent('client', changed(6), [watch]);
  });

  it('rejects events that did not happen or have no watch', () => {
    const { watches, watch } = bench();
    watches.arm(watch, 'data', 2);
    assert.throws(() => watches.onEvent('client', changed(5), [watch]));
    const deleted = { type: EventType.NODE_DELETED, path: '/a', zxid: 4 };
    assert.throws(() => watches.onEvent('client', deleted, [watch]));
    watches.onEvent('client', changed(4), [watch]);
    assert.throws(() => watches.onEvent('client', changed(6), [watch]), /no watch is set/);
  });

  it('matches each kind of watch with its event types', () => {
    const { watches, watch } = bench();
    watches.arm(watch, 'child', 6);
    watches.onReply('client', 7);
    assert.throws(() => watches.onReply('client', 8), /children/);
    const exist = bench();
    exist.watches.arm(exist.watch, 'exist', 1);
    assert.throws(() => exist.watches.onReply('client', 2), /created/);
  });

  it('accepts an event without a zxid after a reconnection only', () => {
    const { watches, watch } = bench();
    watches.arm(watch, 'data', 2);
    assert.throws(() => watches.onEvent('client', changed(ZXID_NONE), [watch]), /on a new watch/);
    watches.arm(watch, 'data', 2);
    watches.onReconnected();
    watches.onEvent('client', changed(ZXID_NONE), [watch]);
    watches.onReply('client', 9);
  });

  it('allows missing a create that was undone while the client was disconnected', () => {
    const { watches, watch } = bench();
    watches.arm(watch, 'exist', 1);
    watches.onReconnected();
    watches.onReply('client', 7);
    watches.onReply('client', 9);
  });
});
