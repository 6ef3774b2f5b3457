/** The packets of leaders and learners, checked against their senders' disks. */

import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { OpCode, PacketType, utf8Encode, zxidToHex } from '@zabra/protocol';
import { OwnPacket } from '../../zab/own-packets.ts';
import { type TxnSketch, txnBytes } from './txn.test-kit.ts';
import { EPOCH_1, ONE, TWO, WireBench } from './wire.test-kit.ts';

const { FOLLOWERINFO, LEADERINFO, ACKEPOCH, ACK, UPTODATE, PROPOSAL, COMMIT, PING } = PacketType;

function proposal(zxid: number): Uint8Array {
  return txnBytes({ zxid, type: OpCode.createSession });
}

/**
 * Commits a session, a znode, and a configuration with `voters`. Server 2, whose disk ends at
 * `heldZxid`, then claims to have no epoch.
 */
function giveUp(bench: WireBench, heldZxid: number, voters: readonly number[]): void {
  const zxid = TWO + 1;
  const lines = voters.map((sid) => `server.${sid}=10.0.0.${sid}:2888:3888:participant`);
  const data = utf8Encode([...lines, `version=${zxidToHex(zxid)}`].join('\n'));
  const sketches: TxnSketch[] = [
    { zxid: ONE, type: OpCode.createSession },
    { zxid: TWO, type: OpCode.create, cxid: 1, path: '/a', value: 1 },
    { zxid, type: OpCode.reconfig, cxid: 2, path: '/zookeeper/config', data },
  ];
  bench.serve();
  for (const bytes of sketches.map(txnBytes)) bench.ledger.onSeen(bytes, 0, bytes.length);
  bench.ledger.onApplied(1, zxid, bench.durability.history(1));
  bench.store(2, `snapshot.${zxidToHex(heldZxid)}`, '');
  bench.says(bench.learner, ACKEPOCH, 0, new Uint8Array(4));
}

describe('QuorumWire', () => {
  it('accepts a correct exchange between a leader and a learner', () => {
    const bench = new WireBench().serve();
    bench.says(bench.leader, PROPOSAL, ONE, proposal(ONE));
  });

  it('lets a removed voter give up a history that has only sessions', () => {
    assert.doesNotThrow(() => giveUp(new WireBench(), ONE, [1]));
  });

  const wrong: readonly [string, RegExp, (bench: WireBench) => void][] = [
    ['a voter that gives up a session', /epoch 0, on disk 1/, (b) => giveUp(b, ONE, [1, 2])],
    ['a removed voter that gives up a znode', /epoch 0, on disk 1/, (b) => giveUp(b, TWO, [1])],
    [
      'NEWLEADER before the epoch is stored',
      /that it reports is on disk/,
      (b) => {
        b.says(b.leader, LEADERINFO, EPOCH_1, new Uint8Array(4));
        b.says(b.leader, PacketType.NEWLEADER, EPOCH_1);
      },
    ],
    [
      'ACKEPOCH before the epoch is stored',
      /that it reports is on disk/,
      (b) => {
        b.epoch(1, 'acceptedEpoch', 1).says(b.leader, LEADERINFO, EPOCH_1, new Uint8Array(4));
        b.says(b.learner, ACKEPOCH, 0, new Uint8Array(4));
      },
    ],
    [
      'FOLLOWERINFO of another epoch',
      /that it reports is on disk/,
      (b) => b.says(b.learner, FOLLOWERINFO, EPOCH_1),
    ],
    [
      'ACKEPOCH of a history that is not on disk',
      /its disk ends at 0$/,
      (b) => {
        b.epoch(1, 'acceptedEpoch', 1).says(b.leader, LEADERINFO, EPOCH_1, new Uint8Array(4));
        b.epoch(2, 'acceptedEpoch', 1).says(b.learner, ACKEPOCH, ONE, new Uint8Array(4));
      },
    ],
    [
      'ACKEPOCH that asks for SNAP with zxid -1 but counts toward the quorum',
      /its disk ends at 0$/,
      (b) => {
        b.epoch(1, 'acceptedEpoch', 1).says(b.leader, LEADERINFO, EPOCH_1, new Uint8Array(4));
        b.epoch(2, 'acceptedEpoch', 1).says(b.learner, ACKEPOCH, -1, new Uint8Array(4));
      },
    ],
    [
      'ACK of NEWLEADER before currentEpoch is stored',
      /currentEpoch on disk 0/,
      (b) => b.synchronise().says(b.learner, ACK, EPOCH_1),
    ],
    [
      'ACK of a proposal that is not on disk',
      /it is not on its disk/,
      (b) => {
        b.serve().says(b.leader, PROPOSAL, ONE, proposal(ONE)).says(b.learner, ACK, ONE);
      },
    ],
    [
      'ACK of a proposal before that of NEWLEADER',
      /before its ACK of NEWLEADER/,
      (b) => b.synchronise().says(b.learner, ACK, ONE),
    ],
    [
      'UPTODATE before the ACK of NEWLEADER',
      /before its ACK of NEWLEADER/,
      (b) => b.synchronise().says(b.leader, UPTODATE, -1),
    ],
    [
      'PROPOSAL between NEWLEADER and UPTODATE',
      /before UPTODATE/,
      (b) => b.synchronise().says(b.leader, PROPOSAL, ONE, proposal(ONE)),
    ],
    [
      'a packet of our own to a learner that has not declared itself',
      /sends 23043/,
      (b) => b.serve().says(b.leader, OwnPacket.HAND_OVER, EPOCH_1, new Uint8Array(8)),
    ],
    [
      'a packet of our own to a leader that has not',
      /sends 23045/,
      (b) => b.serve().says(b.learner, OwnPacket.REQUEST_LEADERSHIP, -1),
    ],
    [
      'our pauses in a PING to a learner that has not',
      /with data/,
      (b) => b.serve().says(b.leader, PING, EPOCH_1, new Uint8Array(4)),
    ],
    [
      'COMMIT before its PROPOSAL',
      /before its PROPOSAL/,
      (b) => b.serve().says(b.leader, COMMIT, ONE),
    ],
    [
      'COMMIT before a quorum has it on disk',
      /is on the disks of $/,
      (b) => b.serve().says(b.leader, PROPOSAL, ONE, proposal(ONE)).says(b.leader, COMMIT, ONE),
    ],
    [
      'proposals out of order',
      /in order/,
      (b) =>
        b
          .serve()
          .says(b.leader, PROPOSAL, TWO, proposal(TWO))
          .says(b.leader, PROPOSAL, ONE, proposal(ONE)),
    ],
  ];
  for (const [name, message, act] of wrong) {
    it(`rejects ${name}`, () => {
      assert.throws(() => act(new WireBench()), message);
    });
  }
});
