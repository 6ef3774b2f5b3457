/**
 * The clients of `reconnect-storm.ts`, in a process of their own. On each message, they all drop
 * their connections and resume their sessions. The reply is their number.
 *
 *   argv   the target in JSON, the number of clients
 */

import type { Socket } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';
import { dial, pingRegularly, type Target } from './crowd.ts';
import { openSession, type Session } from './raw-session.ts';

/** A server may give up on a handshake while it has too many. */
const ATTEMPTS_MAX = 10;
/** The Java client waits for up to a second before it tries again. */
const BACKOFF_MS_MAX = 1000;
/** The sessions are created gradually, because only their reconnection is measured. */
const OPENER_COUNT = 20;

const target: Target = JSON.parse(process.argv[2] as string);
const count = Number(process.argv[3]);
const connected = new Map<Session, Socket>();

async function connect(session?: Session, attempt = 1): Promise<void> {
  const socket = dial(target).on('error', () => {});
  try {
    connected.set(await openSession(socket, session), socket.resume());
  } catch (error) {
    socket.destroy();
    if (attempt === ATTEMPTS_MAX) throw error;
    await sleep(BACKOFF_MS_MAX * Math.random());
    await connect(session, attempt + 1);
  }
}

async function reconnect(): Promise<void> {
  const sessions = [...connected.keys()];
  for (const socket of connected.values()) socket.destroy();
  connected.clear();
  await Promise.all(sessions.map((session) => connect(session)));
  process.send?.(connected.size);
}

pingRegularly(() => connected.values());
process.on('disconnect', () => process.exit(0));
process.on('message', () => void reconnect());
let leftCount = count;
const openers = Array.from({ length: OPENER_COUNT }, async () => {
  while (leftCount-- > 0) await connect();
});
await Promise.all(openers);
process.send?.(connected.size);
