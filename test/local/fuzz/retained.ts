/**
 * Measures, from its buffers, what a server retains for one connection: a partial frame, queued
 * requests, queued replies and the client's identities.
 */

import type { ClientConnection } from '#server/peer/clients/client-connection.js';
import { expectThat } from './finding.ts';
import { READ_BYTES_MAX } from './fuzz-client.ts';

/** The approximate overhead of a queued object, excluding its payload. */
const REQUEST_BYTES = 256;

export function retainedBytes({ reader, queue, identities }: ClientConnection): number {
  let bytes = reader.bytesHeld;
  for (const { scheme, id } of identities) bytes += REQUEST_BYTES + 2 * (scheme.length + id.length);
  for (const { kind, buffer, reply, replyBody } of queue) {
    // Writes in flight have a limit of their own, for all connections together.
    if (kind === 'order') continue;
    bytes += REQUEST_BYTES + buffer.length + (reply?.length ?? 0) + (replyBody?.length ?? 0);
  }
  return bytes;
}

/** The limit is twice `jute.maxbuffer`, plus the read in progress when the server paused. */
export function expectBounded(connection: ClientConnection, juteMaxBufferBytes: number): void {
  const bytes = retainedBytes(connection);
  const most = 2 * juteMaxBufferBytes + READ_BYTES_MAX;
  expectThat(
    bytes <= most,
    () =>
      `A connection makes the server hold ${bytes} bytes, wanted at most ${most} ` +
      `(jute.maxbuffer is ${juteMaxBufferBytes})`,
  );
}
