/**
 * WatchShedder: disconnects the clients with the largest watches before a member runs out of memory
 * (ADR 33). Watches are local to a member, so they can fill one member while the others have room.
 * The leader then goes on accepting writes, and this member has to store them.
 */

import type { Clients } from './clients/clients.ts';
import type { ServerContext } from './context/server-context.ts';
import { mibText } from './headroom/resource-headroom.ts';

/** The part of all watches, by size, that one round removes at least. */
const ROUND_PART = 1 / 8;

export class WatchShedder {
  readonly #server: ServerContext;
  readonly #clients: Clients;
  #version = -1;

  constructor(server: ServerContext, clients: Clients) {
    this.#server = server;
    this.#clients = clients;
  }

  /** Once a turn. Acts at most once for each measurement of memory. */
  tick(): void {
    const { headroom } = this.#server;
    if (this.#version === headroom.version) return;
    this.#version = headroom.version;
    if (headroom.needsWatchMemory) this.#shed();
  }

  #shed(): void {
    const { watches } = this.#server.state.database;
    const holders = [...this.#clients.connections()]
      .map((connection) => ({ connection, bytes: watches.bytesOf(connection.watcherId) }))
      .sort((a, b) => b.bytes - a.bytes);
    let leftBytes = holders.reduce((sum, { bytes }) => sum + bytes, 0) * ROUND_PART;
    for (const { connection, bytes } of holders) {
      if (leftBytes <= 0) return;
      leftBytes -= bytes;
      if (connection.destroy) continue;
      const why = `its watches use ${mibText(bytes)} of the memory that the data needs`;
      const message = `Closing ${connection.address}: ${why} (see zabra.memoryLimit)`;
      this.#server.log('warn', 'Headroom', message);
      connection.closeNow();
    }
  }
}
