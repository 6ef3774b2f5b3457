/**
 * Splits large writes to a TLS socket into smaller pieces, to save memory. For each TLS socket,
 * Node keeps a buffer as large as the largest write so far, until the socket closes. Without
 * splitting, every client that had read a large znode would keep a large buffer allocated. Smaller
 * pieces cost more CPU time, so the piece size is reduced only when many sockets are open.
 */

import { Writable } from 'node:stream';

/** With its TLS overhead, this still fits into one of Node's buffers of 16 KiB. */
const PIECE_BYTES_MIN = 16_000;
const PIECE_BYTES_MAX = 128 * 1024;
/** The buffer budget, which is divided among the open sockets of this process. */
const SHARED_BYTES = 4 << 20;

let socketCount = 0;

/** Errors are reported by the socket only. Ending the returned stream ends the socket. */
export function piecewiseWriter(socket: Writable): Writable {
  socketCount++;
  socket.once('close', () => socketCount--);
  return new Writable({
    write(chunk: Buffer, _encoding, done) {
      const share = Math.floor(SHARED_BYTES / Math.max(socketCount, 1));
      const pieceBytes = Math.min(Math.max(share, PIECE_BYTES_MIN), PIECE_BYTES_MAX);
      const writeFrom = (start: number): void => {
        const end = start + pieceBytes;
        socket.write(chunk.subarray(start, end), (error) => {
          if (error || end >= chunk.length) done();
          else writeFrom(end);
        });
      };
      writeFrom(0);
    },
    final(done) {
      socket.end();
      done();
    },
  });
}
