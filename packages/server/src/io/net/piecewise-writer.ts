/**
 * Writes to a TLS socket in pieces. Node keeps a buffer of the size of a TLS socket's largest
 * write until the socket closes. Without this, each client that has once read a large znode would
 * occupy that much memory. Small pieces cost CPU time, so they shrink as sockets get more numerous.
 */

import { Writable } from 'node:stream';

/** The most that one TLS record holds. */
const PIECE_BYTES_MIN = 16 * 1024;
const PIECE_BYTES_MAX = 128 * 1024;
/** Divided among the open sockets of this process. */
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
