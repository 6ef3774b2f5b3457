/**
 * Free loopback ports for servers under test. They are below the ephemeral port range, so that a
 * server that is killed and restarted finds its port free.
 *
 * A port stays unbound until its server starts. To keep other tests from picking it, the process
 * reserves the UDP port with the same number until it exits.
 */

import { createSocket } from 'node:dgram';
import { createServer } from 'node:net';

const HOST = '127.0.0.1';
/** Above the ports that go-zookeeper's tests pick without checking that they are free. */
const PORT_MIN = 16_100;
const PORT_MAX = 32_000;
const TRIES = 1000;

export async function freePorts(count: number): Promise<number[]> {
  const ports: number[] = [];
  for (let attempt = 0; ports.length < count; attempt++) {
    if (attempt > TRIES) throw new Error(`Cannot find ${count} free ports on loopback`);
    const port = PORT_MIN + Math.floor(Math.random() * (PORT_MAX - PORT_MIN));
    if ((await claim(port)) && (await isFree(port))) ports.push(port);
  }
  return ports;
}

export async function freePort(): Promise<number> {
  const [port] = await freePorts(1);
  return port as number;
}

/** Returns the first of `count` consecutive free ports, for harnesses that take a base port. */
export async function freePortsInARow(count: number): Promise<number> {
  for (let attempt = 0; attempt < TRIES; attempt++) {
    const first = PORT_MIN + Math.floor(Math.random() * (PORT_MAX - PORT_MIN - count));
    let port = first;
    while (port < first + count && (await claim(port)) && (await isFree(port))) port++;
    if (port === first + count) return first;
  }
  throw new Error(`Cannot find ${count} free ports in a row on loopback`);
}

/** Reserves the port for this process. Resolves to false if it is already reserved. */
function claim(port: number): Promise<boolean> {
  return new Promise((resolve) => {
    const socket = createSocket('udp4');
    socket.once('error', () => resolve(false));
    socket.bind({ port, address: HOST, exclusive: true }, () => {
      socket.unref();
      resolve(true);
    });
  });
}

function isFree(port: number): Promise<boolean> {
  return new Promise((resolve) => {
    const server = createServer();
    server.once('error', () => resolve(false));
    server.listen(port, HOST, () => server.close(() => resolve(true)));
  });
}
