/**
 * Gives each member of a scarcity run its limits, and checks that it keeps them. The sizes come
 * from the connections, the tree and the files themselves, not from the server's ledger.
 */

import { CONNECTION_BYTES, TLS_BYTES } from '../../ops/base/tuning.ts';
import type { ClientConnection } from '../../peer/clients/client-connection.ts';
import type { Peer } from '../../peer/peer.ts';
import { expectThat } from '../checkers/violation.ts';
import type { SimServer } from '../sim-server.ts';
import type { Planned, SimClock } from '../world/sim-clock.ts';
import type { Scarcity } from './scarcity-plan.ts';

const MEMORY = 'A process stays within its memory limit';
const DISK = 'A server never runs out of disk space';
/** The manual's reserve of a small disk. */
export const RESERVE_PART = 1 / 20;
const LOCKS_BYTES = 8192;
/** As on a real server. */
const REPORT_US = 1_000_000;
const REPORT_US_MIN = 1000;
/** What any member may have queued for another, which is negligible at a real limit. */
const LINK_BYTES = 1 << 20;

export class Resources {
  readonly #clock: SimClock;
  readonly #scarcity: Scarcity;
  /** By sid - 1. */
  readonly #otherBytes: number[];
  /** By sid: the next report of free space. */
  readonly #reports = new Map<number, { readonly planned: Planned; readonly delayUs: number }>();

  constructor(clock: SimClock, scarcity: Scarcity) {
    this.#clock = clock;
    this.#scarcity = scarcity;
    this.#otherBytes = [...scarcity.otherBytes];
  }

  onStarted(server: SimServer<Peer>): void {
    const peer = server.machine as Peer;
    const { memoryBytes: limitBytes, ceilingBytes } = this.#scarcity;
    const own = ceilingBytes[server.sid - 1] as number;
    peer.onMemoryLimit({ limitBytes, source: 'the plan', ceilingBytes: own });
    this.#report(server);
  }

  #report(server: SimServer<Peer>): void {
    const sizeBytes = this.#scarcity.diskBytes[server.sid - 1] as number;
    const space = { freeBytes: this.freeBytesOf(server), sizeBytes };
    server.machine?.onDiskSpace({ log: space, snap: space, isShared: true });
    this.#reportAfter(server, REPORT_US);
  }

  #reportAfter(server: SimServer<Peer>, delayUs: number): void {
    this.#clock.cancel(this.#reports.get(server.sid)?.planned ?? null);
    const planned = this.#clock.after(delayUs, () => this.#report(server));
    this.#reports.set(server.sid, { planned, delayUs });
  }

  /** The server notices at once, as it would notice a disk that fills gradually. */
  setOtherBytes(server: SimServer<Peer>, bytes: number): void {
    this.#otherBytes[server.sid - 1] = bytes;
    this.#report(server);
  }

  /** What an operator does for a member that has fallen behind and never purges. */
  enlarge(server: SimServer<Peer>): void {
    this.setOtherBytes(server, -(this.#scarcity.diskBytes[server.sid - 1] as number));
  }

  /** A member keeps space for a snapshot of its tree, which may outgrow that in its absence. */
  isOutgrown(server: SimServer<Peer>, others: readonly SimServer<Peer>[]): boolean {
    const bytesOf = (one: SimServer<Peer>) => one.machine?.state.database.snapshotBytes ?? 0;
    const [freeBytes, neededBytes] = [this.freeBytesOf(server), Math.max(...others.map(bytesOf))];
    const isAbsent = server.machine?.status().serving === false;
    return isAbsent && bytesOf(server) <= freeBytes && freeBytes < neededBytes;
  }

  /** Whether the disk is above the manual's threshold for locks, with some of them to spare. */
  takesLocks(server: SimServer<Peer>): boolean {
    const { deletionBytes } = (server.machine as Peer).state.database;
    const reserveBytes = (this.#scarcity.diskBytes[server.sid - 1] as number) * RESERVE_PART;
    return this.freeBytesOf(server) >= deletionBytes + reserveBytes / 4 + LOCKS_BYTES;
  }

  freeBytesOf({ sid, disk }: SimServer<Peer>): number {
    const sizeBytes = this.#scarcity.diskBytes[sid - 1] as number;
    return sizeBytes - (this.#otherBytes[sid - 1] as number) - disk.usedBytes;
  }

  onStored(server: SimServer<Peer>): void {
    const freeBytes = this.freeBytesOf(server);
    expectThat(freeBytes >= 0, DISK, () => `server ${server.sid} lacks ${-freeBytes} bytes`);
  }

  /** Without autopurge, the members that the ensemble goes by keep space for a snapshot. */
  checkRejoining(voters: readonly SimServer<Peer>[]): void {
    const lacking = voters.filter(
      (server) => (server.machine as Peer).state.database.snapshotBytes > this.freeBytesOf(server),
    );
    const describe = () => `no space for a snapshot on [${lacking.map(({ sid }) => sid)}]`;
    expectThat(2 * lacking.length < voters.length, DISK, describe);
  }

  onTurnEnd(server: SimServer<Peer>): void {
    const { state, diskReportDelayMs } = server.machine as Peer;
    const { database } = state;
    const delayUs = Math.max(REPORT_US_MIN, diskReportDelayMs * 1000);
    if (delayUs < (this.#reports.get(server.sid)?.delayUs ?? 0)) this.#reportAfter(server, delayUs);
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
