/**
 * Whether a port can be had, found out by listening on it for a moment, which disturbs nobody who
 * has it.
 */

import net from 'node:net';
import { listenAt } from '../io/net/listening.ts';

/** Null when it is free; else the system's code, `EADDRINUSE` for one that is taken. */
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
