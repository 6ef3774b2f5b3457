/** The packets of leaders and learners, checked against their senders' disks. */

import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { OpCode, PacketType } from '@zabra/protocol';
import { OwnPacket } from '../../zab/own-packets.ts';
import { txnBytes } from './txn.test-kit.ts';
import { EPOCH_1, ONE, TWO, WireBench } from './wire.test-kit.ts';

const { FOLLOWERINFO, LEADERINFO, ACKEPOCH, ACK, UPTODATE, PROPOSAL, COMMIT, PING } = PacketType;

function proposal(zxid: number): Uint8Array {
  return txnBytes({ zxid, type: OpCode.createSession });
}

describe('QuorumWire', () => {
  it('accepts a correct exchange between a leader and a learner', () => {
    const bench = new WireBench().serve();
    bench.says(bench.leader, PROPOSAL, ONE, proposal(ONE));
  });

  const wrong: readonly [string, RegExp, (bench: WireBench) => void][] = [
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
