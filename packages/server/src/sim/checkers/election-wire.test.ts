/** Tests the checker that compares votes with the disks of their senders. */

import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { JuteWriter, ServerState, writeInit, writeNotification } from '@zabra/protocol';
import { DamageDrill } from '../damage-drill.test-kit.ts';
import { Drill } from '../drill.test-kit.ts';
import { ELECTION_PORT } from '../world/member-config.ts';
import { ElectionWire } from './election-wire.ts';
import { ONE, WireBench } from './wire.test-kit.ts';

describe('ElectionWire', () => {
  function votes(bench: WireBench, wire: ElectionWire, epoch: number, zxid: number): void {
    const w = new JuteWriter();
    const start = w.reserve(4);
    const vote = { state: ServerState.LOOKING, leader: 2, zxid, electionEpoch: 1 };
    writeNotification(w, { ...vote, peerEpoch: epoch, version: 2, config: null });
    w.patchInt(start, w.position - 4);
    wire.onSent(bench.learner, 2, w.toBytes());
  }

  it('requires a vote for oneself to match the current or an earlier disk state', () => {
    const bench = new WireBench(ELECTION_PORT);
    const wire = new ElectionWire(bench.ledger, bench.durability, () => undefined);
    const history = bench.durability.history(2);
    wire.forgetEarlier(2, history);
    const w = new JuteWriter();
    writeInit(w, 2, [{ host: '10.0.0.2', port: 3888 }], false);
    wire.onSent(bench.learner, 2, w.toBytes().slice(0, 10));
    wire.onSent(bench.learner, 2, w.toBytes().slice(10));
    votes(bench, wire, 0, 0);
    bench.epoch(2, 'acceptedEpoch', 1).epoch(2, 'currentEpoch', 1);
    assert.throws(() => votes(bench, wire, 1, 0), /votes for epoch 1/);
    wire.onDisk(2, history);
    votes(bench, wire, 1, 0);
    votes(bench, wire, 0, 0);
    assert.throws(() => votes(bench, wire, 1, ONE), /zxid 100000001/);
  });

  it('does not let a member with the znodes of clients yield', () => {
    const { ledger, durability } = new DamageDrill().ensemble.checkers;
    const bench = new WireBench(ELECTION_PORT);
    const wire = new ElectionWire(ledger, durability, () => undefined);
    const history = durability.history(2);
    wire.forgetEarlier(2, history);
    const w = new JuteWriter();
    writeInit(w, 2, [{ host: '10.0.0.2', port: 3888 }], false);
    wire.onSent(bench.learner, 2, w.toBytes());
    votes(bench, wire, history.currentEpoch, history.lastZxid);
    assert.throws(() => votes(bench, wire, 0, 0), /votes for epoch 0/);
  });

  it('lets a member whose log holds only a session yield', () => {
    const drill = new Drill();
    drill.start();
    drill.settle();
    drill.client([2], () => undefined);
    drill.run(200);
    const { ledger, durability } = drill.ensemble.checkers;
    const bench = new WireBench(ELECTION_PORT);
    const wire = new ElectionWire(ledger, durability, () => undefined);
    assert.equal(durability.history(2).lastZxid, ONE);
    wire.forgetEarlier(2, durability.history(2));
    const w = new JuteWriter();
    writeInit(w, 2, [{ host: '10.0.0.2', port: 3888 }], false);
    wire.onSent(bench.learner, 2, w.toBytes());
    votes(bench, wire, 0, 0);
    assert.throws(() => votes(bench, wire, 1, 0), /votes for epoch 1/);
  });

  it('forgets disk states from before the process started', () => {
    const bench = new WireBench(ELECTION_PORT);
    bench.epoch(2, 'acceptedEpoch', 2).epoch(2, 'currentEpoch', 2);
    const wire = new ElectionWire(bench.ledger, bench.durability, () => undefined);
    wire.forgetEarlier(2, bench.durability.history(2));
    const w = new JuteWriter();
    writeInit(w, 2, [{ host: '10.0.0.2', port: 3888 }], false);
    wire.onSent(bench.learner, 2, w.toBytes());
    assert.throws(() => votes(bench, wire, 1, 0), /votes for epoch 1/);
  });
});
