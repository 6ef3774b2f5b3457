/**
 * UnreadOutput: limits the total unsent output of all clients, based on the available memory (ADR
 * 33). When the limit is exceeded, the server disconnects clients that have a large backlog,
 * starting with the client whose backlog is oldest.
 *
 * One very large reply is exempt: its client may be listing a huge parent in order to delete the
 * children. Other clients that are receiving the same shared list need no further memory.
 */

import type { ClientConnection } from './clients/client-connection.ts';
import type { ServerContext } from './context/server-context.ts';
import { mibText } from './headroom/resource-headroom.ts';

/** Smaller backlogs are not counted. */
const LARGE_BYTES = 64 * 1024;
/** After this time, a very large reply loses its exemption to a newer one. */
const EXEMPT_MS = 10_000;

interface Backlog {
  readonly sinceMs: number;
  /** The last shared child list in the output. */
  list: Uint8Array | null;
}

function bytesOf({ bytes, unsentBytes, destroy }: ClientConnection): number {
  return destroy ? 0 : bytes.position + unsentBytes;
}

export class UnreadOutput {
  readonly #server: ServerContext;
  /** In the order in which their output became large. */
  readonly #holders = new Map<ClientConnection, Backlog>();

  constructor(server: ServerContext) {
    this.#server = server;
  }

  /** At the end of each turn. */
  tick(): void {
    const holders = this.#holders;
    for (const output of this.#server.ready.outputs) {
      const connection = output as ClientConnection;
      if (output.lane !== 'client' || bytesOf(connection) <= LARGE_BYTES) continue;
      const backlog = holders.get(connection) ?? { sinceMs: this.#server.nowMs(), list: null };
      backlog.list = connection.shared?.at(-1)?.bytes ?? backlog.list;
      holders.set(connection, backlog);
    }
    if (holders.size === 0) return;
    let total = 0;
    for (const connection of holders.keys()) {
      if (bytesOf(connection) > LARGE_BYTES) total += bytesOf(connection);
      else {
        holders.delete(connection);
        connection.largestReplyBytes = 0;
      }
    }
    const { bufferBytesMax } = this.#server.headroom.memory;
    if (total > bufferBytesMax) this.#shed(bufferBytesMax);
  }

  #shed(bytesMax: number): void {
    const all = [...this.#holders].map(([connection, backlog]) => {
      return { connection, bytes: bytesOf(connection), ...backlog };
    });
    const huge = all.filter(({ connection }) => connection.largestReplyBytes > bytesMax / 2);
    const nowMs = this.#server.nowMs();
    const exempt = huge.find(({ sinceMs }) => nowMs - sinceMs < EXEMPT_MS) ?? huge.at(-1);
    for (const holder of huge) {
      if (holder === exempt) holder.bytes -= holder.connection.largestReplyBytes;
      else if (holder.list === exempt?.list) holder.bytes -= holder.list?.length ?? 0;
    }
    // Close the very large ones first, so that they do not take ordinary clients with them.
    const first = all.filter(({ bytes }) => bytes > bytesMax / 2);
    const counted = [...new Set([...first, ...all])].filter(({ bytes }) => bytes > LARGE_BYTES);
    let total = counted.reduce((sum, { bytes }) => sum + bytes, 0);
    for (const { connection, bytes } of counted) {
      if (total <= bytesMax) return;
      const why = `unsent output for all clients uses too much memory, ${mibText(total)} in total`;
      const message = `Closing ${connection.address}: ${why} (see zabra.memoryLimit)`;
      this.#server.log('warn', 'Headroom', message);
      this.#server.stats.slowReaderCount++;
      total -= bytes;
      this.#holders.delete(connection);
      connection.closeNow();
    }
  }
}
