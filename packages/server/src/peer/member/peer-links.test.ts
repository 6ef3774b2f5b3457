/** Tests how links on the quorum and election ports are written, paused, closed and looked up. */

import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { JuteWriter, PacketType, packetName, writeQuorumPacket } from '@zabra/protocol';
import { OwnPacket } from '../../zab/own-packets.ts';
import type { Packet } from '../../zab/packet.ts';
import { Ready } from '../api/ready.ts';
import { WrongProtocolLog } from '../context/wrong-protocol-log.ts';
import { configOf } from '../fixture-config.test-kit.ts';
import { type LinksOwner, type MeshLink, PeerLinks, type QuorumLink } from './peer-links.ts';

class Owner implements LinksOwner {
  readonly ready = new Ready();
  readonly strangers = new WrongProtocolLog({ nowMs: () => 0, log: () => undefined });
  readonly links = new PeerLinks(this, configOf());
  readonly heard: string[] = [];
  /** The length of a snapshot body. Later bytes are parsed as packets again. */
  bodyBytes = 0;
  onEach: (link: QuorumLink, type: number) => void = () => undefined;

  onMeshBytes(_link: MeshLink, _buffer: Uint8Array, start: number, end: number): void {
    this.heard.push(`mesh ${end - start}`);
  }

  onPacket(link: QuorumLink, { type, zxid }: Packet): void {
    this.heard.push(`${packetName(type)} ${zxid}`);
    this.onEach(link, type);
  }

  onSnapshotBytes(_link: QuorumLink, _buffer: Uint8Array, start: number, end: number): number {
    const taken = Math.min(this.bodyBytes, end - start);
    this.bodyBytes -= taken;
    this.heard.push(`body ${taken}`);
    return taken;
  }

  onLinkFault(link: QuorumLink, message: string): void {
    this.heard.push(message);
    link.close(message);
  }

  take(): string[] {
    return this.heard.splice(0);
  }
}

function packet(type: number, zxid: number): Uint8Array {
  const w = new JuteWriter();
  writeQuorumPacket(w, type, zxid, null, null);
  return w.toBytes();
}

function joined(...parts: readonly Uint8Array[]): Uint8Array {
  return Uint8Array.from(Buffer.concat(parts));
}

describe('PeerLinks', () => {
  it('finds links by id until they are removed, and never reuses an id', () => {
    const { links } = new Owner();
    const [mesh, quorum] = [links.openMesh('a:1'), links.openQuorum('b:2')];
    assert.notEqual(mesh.id, quorum.id);
    assert.equal(links.find(mesh.id), mesh);
    assert.equal(links.remove(mesh.id), mesh);
    assert.equal(links.remove(mesh.id), undefined);
    assert.equal(links.find(mesh.id), undefined);
    assert.ok(links.openMesh('a:1').id > quorum.id);
  });

  it('asks the driver to dial, and passes it the output of the link', () => {
    const { links, ready } = new Owner();
    const link = links.openQuorum('h2:2888');
    links.dial(link, { host: 'h2', port: 2888 });
    assert.deepEqual(ready.dials, [
      { output: link.output, kind: 'quorum', host: 'h2', port: 2888 },
    ]);
  });
});

describe('a quorum link', () => {
  it('counts the bytes queued in its output and in the network', () => {
    const { links, ready } = new Owner();
    const link = links.openQuorum('b:2');
    link.send(PacketType.PING, 1, null);
    assert.equal(link.unsentBytes, 20);
    assert.deepEqual(ready.outputs, [link.output]);
    link.output.bytes.reset();
    link.output.unsentBytes = 7;
    assert.equal(link.unsentBytes, 7);
  });

  it('delivers nothing while it is paused, not even the rest of the current chunk', () => {
    const owner = new Owner();
    const link = owner.links.openQuorum('b:2');
    owner.onEach = (from, type) => {
      if (type === PacketType.NEWLEADER) from.pause();
    };
    const bytes = joined(
      packet(PacketType.NEWLEADER, 1),
      packet(PacketType.PING, 2),
      packet(PacketType.UPTODATE, 3),
    );
    link.onBytes(bytes, 0, bytes.length);
    assert.deepEqual(owner.take(), ['NEWLEADER 1']);
    assert.equal(link.output.pauseReading, true);
    link.resume();
    assert.deepEqual(owner.take(), ['PING 2', 'UPTODATE 3']);
    assert.equal(link.output.pauseReading, false);
  });

  it('passes a raw body through between packets', () => {
    const owner = new Owner();
    const link = owner.links.openQuorum('b:2');
    owner.bodyBytes = 5;
    owner.onEach = (from, type) => {
      if (type === PacketType.SNAP) from.packets.enterRaw();
    };
    const bytes = joined(packet(PacketType.SNAP, 1), new Uint8Array(5), packet(PacketType.PING, 2));
    link.onBytes(bytes, 0, bytes.length);
    assert.deepEqual(owner.take(), ['SNAP 1', 'body 5', 'PING 2']);
  });

  it('sends and receives nothing once it is closed, even within the same chunk', () => {
    const owner = new Owner();
    const link = owner.links.openQuorum('b:2');
    owner.onEach = (from) => from.close('enough');
    const bytes = joined(packet(PacketType.PING, 1), packet(PacketType.PING, 2));
    link.onBytes(bytes, 0, bytes.length);
    link.onBytes(bytes, 0, bytes.length);
    link.resume();
    assert.deepEqual(owner.take(), ['PING 1']);
    link.send(PacketType.PING, 3, null);
    link.write(bytes, 0, bytes.length);
    link.sendRange(PacketType.PING, 3, bytes, 0, 1);
    assert.equal(link.output.bytes.position, 0);
    assert.equal(link.output.destroy, true);
  });

  it('reports malformed input to its owner', () => {
    const owner = new Owner();
    const link = owner.links.openQuorum('b:2');
    const bytes = packet(PacketType.PING, 1);
    bytes[12] = 0x7f;
    link.onBytes(bytes, 0, bytes.length);
    assert.match(
      owner.take().join(),
      /^A quorum packet from b:2 has data-length \d+, but jute.maxbuffer .* on all members$/,
    );
    assert.equal(link.output.destroy, true);
  });
});

describe('a mesh link', () => {
  it('closes immediately, or after flushing its output', () => {
    const owner = new Owner();
    const [first, second] = [owner.links.openMesh('a:1'), owner.links.openMesh('a:2')];
    for (const link of [first, second]) link.write(new Uint8Array(3), 0, 3);
    first.close('enough');
    second.finish('said all');
    assert.equal(first.output.destroy, true);
    assert.equal(second.output.closeAfterFlush, true);
    assert.equal(second.output.bytes.position, 3);
    for (const link of [first, second]) link.onBytes(new Uint8Array(4), 0, 4);
    assert.deepEqual(owner.take(), ['mesh 4'], 'a link that only ends still hears');
  });
});

it('merges only consecutive commits that have not been sent', () => {
  const link = new Owner().links.openQuorum('follower:1');
  const { bytes } = link.output;
  const expectSent = (...packets: (readonly [type: number, zxid: number])[]): void => {
    const expected = packets.flatMap(([type, zxid]) => [...packet(type, zxid)]);
    assert.deepEqual([...bytes.toBytes()], expected);
    bytes.reset();
  };
  const { COMMIT, SYNC } = PacketType;
  for (const zxid of [1, 2, 3]) link.mergeCommit(zxid);
  expectSent([OwnPacket.COMMIT_RANGE, 3]);
  link.mergeCommit(4);
  link.send(SYNC, 0, null);
  link.mergeCommit(5);
  link.write(packet(SYNC, 0), 0, packet(SYNC, 0).length);
  link.mergeCommit(6);
  link.mergeCommit(7);
  expectSent([COMMIT, 4], [SYNC, 0], [COMMIT, 5], [SYNC, 0], [OwnPacket.COMMIT_RANGE, 7]);
  link.sendRange(PacketType.PROPOSAL, 8, Uint8Array.of(1), 0, 1);
  const proposal = bytes.toBytes();
  link.mergeCommit(8);
  assert.deepEqual([...bytes.toBytes()], [...proposal, ...packet(COMMIT, 8)]);
});
