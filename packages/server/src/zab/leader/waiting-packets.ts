/**
 * WaitingPackets: queues the packets that follow a snapshot or a long DIFF while that is being sent
 * to a learner: the proposals that were outstanding at its start, and NEWLEADER.
 */

import {
  JuteWriter,
  QUORUM_PACKET_BYTES_MIN,
  writeQuorumPacket,
  writeQuorumPacketRange,
} from '@zabra/protocol';
import type { PacketLink } from '../links.ts';

const BLOCK_BYTES = 256 * 1024;
/** The size of the first block, which is small because the queue is usually short. */
const FIRST_BYTES = 1024;

export class WaitingPackets {
  /** The blocks, oldest first. The last may have space for more packets. */
  readonly #blocks: JuteWriter[] = [];
  bytes = 0;

  add(type: number, zxid: number, data: Uint8Array | null): void {
    const block = this.#blockFor(data?.length ?? 0);
    const before = block.position;
    writeQuorumPacket(block, type, zxid, data, null);
    this.bytes += block.position - before;
  }

  addRange(type: number, zxid: number, buffer: Uint8Array, start: number, end: number): void {
    const block = this.#blockFor(end - start);
    const before = block.position;
    writeQuorumPacketRange(block, type, zxid, buffer, start, end);
    this.bytes += block.position - before;
  }

  /** Writes all packets. */
  leave(link: PacketLink): void {
    for (const { buffer, position } of this.#blocks.splice(0)) link.write(buffer, 0, position);
    this.bytes = 0;
  }

  /** Returns a block with space for the whole packet, which may exceed the usual block size. */
  #blockFor(dataBytes: number): JuteWriter {
    const last = this.#blocks.at(-1);
    const bytes = dataBytes + QUORUM_PACKET_BYTES_MIN;
    if (last !== undefined && last.position + bytes <= last.buffer.length) return last;
    const usual = last === undefined ? FIRST_BYTES : BLOCK_BYTES;
    const block = new JuteWriter(Math.max(usual, bytes));
    this.#blocks.push(block);
    return block;
  }
}
