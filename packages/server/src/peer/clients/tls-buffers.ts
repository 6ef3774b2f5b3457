/**
 * Frees the buffers of TLS connections when the process nears its memory limit (ADR 33). After a
 * large message, Node keeps up to 130 KiB of extra buffers for a TLS socket until it closes. The
 * server therefore closes the connections whose last large message is oldest. Their clients
 * reconnect with small buffers (see `vacated-slots.ts`).
 */

import type { ServerContext } from '../context/server-context.ts';
import type { ClientConnection } from './client-connection.ts';

const SMALL_BYTES_MAX = 4096;
/** This many enlarged connections use too little memory to be worth closing. */
export const ENLARGED_KEPT = 64;

export class TlsBuffers {
  readonly #server: ServerContext;
  /** Ordered by their last large message, oldest first. */
  readonly #enlarged = new Set<ClientConnection>();
  /** Uncounted traffic in this turn. A large message can arrive in many small TLS records. */
  readonly #bytesOf = new Map<ClientConnection, number>();

  constructor(server: ServerContext) {
    this.#server = server;
  }

  /** At the end of each turn, before its output is sent. */
  tick(): void {
    for (const output of this.#server.ready.outputs) {
      if (output.lane !== 'client') continue;
      const sharedBytes = output.shared?.[0]?.bytes.length ?? 0;
      const connection = output as ClientConnection;
      // A throttled socket reads ahead, and the server does not see how much.
      const { throttled, reader, queuedBytes } = connection;
      const isBusy = reader.bytesHeld > 0 || queuedBytes > SMALL_BYTES_MAX / 4;
      const unseenBytes = throttled && isBusy ? SMALL_BYTES_MAX + 1 : 0;
      this.onTraffic(connection, output.bytes.position + sharedBytes + unseenBytes);
    }
    if (this.#bytesOf.size > 0) this.#bytesOf.clear();
  }

  onTraffic(connection: ClientConnection, bytes: number): void {
    if (!connection.isSecure || connection.destroy) return;
    const total = (this.#bytesOf.get(connection) ?? 0) + bytes;
    this.#bytesOf.set(connection, total > SMALL_BYTES_MAX ? 0 : total);
    if (total <= SMALL_BYTES_MAX) return;
    this.#enlarged.delete(connection);
    this.#enlarged.add(connection);
    this.makeRoom();
  }

  /** Closes at most one connection, so that memory is freed as fast as it is taken. */
  makeRoom(): void {
    if (this.#enlarged.size <= ENLARGED_KEPT || this.#server.headroom.memory.hasBufferRoom) return;
    const [oldest] = this.#enlarged;
    if (oldest === undefined) return;
    this.#enlarged.delete(oldest);
    const why = 'its TLS buffers have grown, and memory is short (see zabra.memoryLimit)';
    this.#server.log('warn', 'Headroom', `Closing ${oldest.address}: ${why}`);
    oldest.closeNow();
  }

  forget(connection: ClientConnection): void {
    this.#enlarged.delete(connection);
  }
}
