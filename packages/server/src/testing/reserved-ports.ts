/**
 * Reserves loopback ports for test servers. A port is unbound before its server starts and while
 * the server is killed, so it must be protected in two ways. It lies below the range from which the
 * system assigns ports, and the holder binds the UDP port with the same number, which keeps other
 * test processes from choosing it.
 */

import { randomInt } from 'node:crypto';
import { createSocket, type Socket } from 'node:dgram';
import { createServer } from 'node:net';

const HOST = '127.0.0.1';
/** Above the ports that go-zookeeper's tests pick without checking that they are free. */
const PORT_MIN = 16_100;
const PORT_MAX = 32_000;
const TRIES = 1000;

export interface Reservation {
  /** The first of the consecutive ports. */
  readonly first: number;
  /** Without this call, the reservation ends with the process. */
  release(): void;
}

/** Reserves `count` consecutive ports that are free. */
export async function reservePorts(count: number): Promise<Reservation> {
  for (let attempt = 0; attempt < TRIES; attempt++) {
    const first = randomInt(PORT_MIN, PORT_MAX - count);
    const claims: Socket[] = [];
    const release = (): void => {
      for (const socket of claims.splice(0)) socket.close();
    };
    let port = first;
    for (; port < first + count; port++) {
      const socket = createSocket('udp4').unref();
      claims.push(socket);
      if (!(await claim(socket, port)) || !(await isFree(port))) break;
    }
    if (port === first + count) return { first, release };
    release();
  }
  throw new Error(
    `Cannot reserve ${count} TCP and UDP ports between ${PORT_MIN} and ${PORT_MAX} on ${HOST}. ` +
      'Stop unused test servers, and check that this process may bind ports.',
  );
}

function claim(socket: Socket, port: number): Promise<boolean> {
  return new Promise((resolve) => {
    socket.once('error', () => resolve(false));
    socket.bind({ port, address: HOST, exclusive: true }, () => resolve(true));
  });
}

function isFree(port: number): Promise<boolean> {
  return new Promise((resolve) => {
    const server = createServer();
    server.once('error', () => resolve(false));
    server.listen(port, HOST, () => server.close(() => resolve(true)));
  });
}
