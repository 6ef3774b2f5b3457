/**
 * UnreadOutput: limits the total unsent output of all clients, based on the available memory (ADR
 * 33). When the limit is exceeded, the server disconnects clients that have a large backlog,
 * starting with the client whose backlog is oldest.
 */

import type { ClientConnection } from './clients/client-connection.ts';
import type { ServerContext } from './context/server-context.ts';
import { mibText } from './headroom/resource-headroom.ts';

/** Smaller backlogs are not counted. */
const LARGE_BYTES = 64 * 1024;

function bytesOf({ bytes, unsentBytes, destroy }: ClientConnection): number {
  return destroy ? 0 : bytes.position + unsentBytes;
}

export class UnreadOutput {
  readonly #server: ServerContext;
  /** In the order in which their output became large. */
  readonly #holders = new Set<ClientConnection>();

  constructor(server: ServerContext) {
    this.#server = server;
  }

  /** At the end of each turn. */
  tick(): void {
    const { ready, headroom, stats } = this.#server;
    const holders = this.#holders;
    for (const output of ready.outputs) {
      const connection = output as ClientConnection;
      if (output.lane === 'client' && bytesOf(connection) > LARGE_BYTES) holders.add(connection);
    }
    if (holders.size === 0) return;
    let total = 0;
    for (const connection of holders) {
      if (bytesOf(connection) > LARGE_BYTES) total += bytesOf(connection);
      else holders.delete(connection);
    }
    // Spare the last connection: it may be listing a large directory in order to free memory.
    for (const connection of holders) {
      if (holders.size === 1 || total <= headroom.memory.bufferBytesMax) return;
      const why = `unsent output for all clients uses too much memory, ${mibText(total)} in total`;
      const message = `Closing ${connection.address}: ${why} (see zabra.memoryLimit)`;
      this.#server.log('warn', 'Headroom', message);
      stats.slowReaderCount++;
      total -= bytesOf(connection);
      holders.delete(connection);
      connection.closeNow();
    }
  }
}
