/**
 * Tests whether a port is available by listening on it briefly. The test does not affect a process
 * that is already using the port.
 */

import net from 'node:net';
import { listenAt } from '../io/net/listening.ts';

/** Null if the port is free; otherwise the system's error code, such as `EADDRINUSE`. */
export async function tryListen(host: string, port: number): Promise<string | null> {
  const server = net.createServer();
  try {
    await listenAt(server, { host, port, exclusive: true });
    await new Promise((resolve) => server.close(resolve));
    return null;
  } catch (error) {
    return (error as NodeJS.ErrnoException).code ?? (error as Error).message;
  }
}
