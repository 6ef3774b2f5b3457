/**
 * Frees memory when the server has almost none left, by disconnecting the clients whose watches use
 * the most memory (ADR 33). The server cannot rely on the leader to stop sending it writes: watches
 * are not replicated, so the other members may still have plenty of memory.
 */

import type { ClientConnection } from './clients/client-connection.ts';
import type { Clients } from './clients/clients.ts';
import type { ServerContext } from './context/server-context.ts';
import { mibText } from './headroom/resource-headroom.ts';

/** The minimum fraction of all watches, by size, that one call removes. */
const SHED_PART = 1 / 8;

interface Holder {
  readonly connection: ClientConnection;
  readonly bytes: number;
}

/** The connections whose watches use more than `sparedBytes`, the largest first. */
export function largestWatchers(
  server: ServerContext,
  clients: Clients,
  sparedBytes = 0,
): Holder[] {
  const { watches } = server.state.database;
  return [...clients.connections()]
    .map((connection) => ({ connection, bytes: watches.bytesOf(connection.watcherId) }))
    .filter(({ bytes }) => bytes > sparedBytes)
    .sort((a, b) => b.bytes - a.bytes);
}

/** Spares connections whose watches use at most `sparedBytes`. */
export function shedWatchers(server: ServerContext, clients: Clients, sparedBytes = 0): void {
  const holders = largestWatchers(server, clients, sparedBytes);
  let leftBytes = holders.reduce((sum, { bytes }) => sum + bytes, 0) * SHED_PART;
  for (const { connection, bytes } of holders) {
    if (leftBytes <= 0) break;
    leftBytes -= bytes;
    if (connection.destroy) continue;
    const why = `the server is low on memory, and this client's watches use ${mibText(bytes)}`;
    server.log('warn', 'Headroom', `Closing ${connection.address}: ${why} (see zabra.memoryLimit)`);
    connection.closeNow();
  }
}
