/**
 * Gives each member of a scarcity run its limits, and checks that it keeps them. The sizes come
 * from the connections, the tree and the files themselves, not from the server's ledger.
 */

import { CONNECTION_BYTES, TLS_BYTES } from '../../ops/base/tuning.ts';
import type { ClientConnection } from '../../peer/clients/client-connection.ts';
import type { Peer } from '../../peer/peer.ts';
import { expectThat } from '../checkers/violation.ts';
import type { SimServer } from '../sim-server.ts';
import type { SimClock } from '../world/sim-clock.ts';
import type { Scarcity } from './scarcity-plan.ts';

const MEMORY = 'A process stays within its memory limit';
const DISK = 'A server never runs out of disk space';
/** As on a real server. */
const REPORT_US = 1_000_000;
/** What any member may have queued for another, which is negligible at a real limit. */
const LINK_BYTES = 1 << 20;

export class Resources {
  readonly #clock: SimClock;
  readonly #scarcity: Scarcity;

  constructor(clock: SimClock, scarcity: Scarcity) {
    this.#clock = clock;
    this.#scarcity = scarcity;
  }

  onStarted(server: SimServer<Peer>): void {
    const peer = server.machine as Peer;
    const { memoryBytes: limitBytes, ceilingBytes } = this.#scarcity;
    const own = ceilingBytes[server.sid - 1] as number;
    peer.onMemoryLimit({ limitBytes, source: 'the plan', ceilingBytes: own });
    const report = (): void => {
      if (server.machine !== peer) return;
      const sizeBytes = this.#scarcity.diskBytes[server.sid - 1] as number;
      const space = { freeBytes: this.#freeBytesOf(server), sizeBytes };
      peer.onDiskSpace({ log: space, snap: space, isShared: true });
      this.#clock.after(REPORT_US, report);
    };
    report();
  }

  #freeBytesOf({ sid, disk }: SimServer<Peer>): number {
    const { diskBytes, otherBytes } = this.#scarcity;
    return (diskBytes[sid - 1] as number) - (otherBytes[sid - 1] as number) - disk.usedBytes;
  }

  onStored(server: SimServer<Peer>): void {
    const freeBytes = this.#freeBytesOf(server);
    expectThat(freeBytes >= 0, DISK, () => `server ${server.sid} lacks ${-freeBytes} bytes`);
  }

  /** A member that deletes no files must always have space for a snapshot from the leader. */
  checkRejoining(server: SimServer<Peer>): void {
    const { sid, machine } = server;
    const freeBytes = this.#freeBytesOf(server);
    const { snapshotBytes } = (machine as Peer).state.database;
    const describe = () => `server ${sid}: a snapshot needs ${snapshotBytes} of ${freeBytes}`;
    expectThat(snapshotBytes <= freeBytes, DISK, describe);
  }

  onTurnEnd(server: SimServer<Peer>): void {
    const { database } = (server.machine as Peer).state;
    const lists = new Set<Uint8Array>();
    let bytes = database.dataBytes + database.watches.bytes + database.events.backlogBytes;
    for (const output of server.openOutputs()) {
      const outputBytes = output.bytes.position + output.unsentBytes;
      if (output.lane === 'link') {
        bytes += Math.max(0, outputBytes - LINK_BYTES);
        continue;
      }
      const { isSecure, reader, queue, lastList } = output as ClientConnection;
      const isShared = lastList !== null && lists.has(lastList) && lastList.length <= outputBytes;
      bytes += (isSecure ? TLS_BYTES : CONNECTION_BYTES) + reader.bytesHeld;
      bytes += outputBytes - (isShared ? lastList.length : 0);
      for (const { frameBytes } of queue) bytes += frameBytes;
      if (lastList !== null) lists.add(lastList);
    }
    const limitBytes = this.#scarcity.memoryBytes;
    expectThat(
      bytes <= limitBytes,
      MEMORY,
      () => `server ${server.sid}: ${bytes} of ${limitBytes}`,
    );
  }
}
