/**
 * LockSocket ensures that only one process per machine uses a data directory. The process that
 * holds the lock listens on the Unix socket `zabra.lock`, and sends its process ID to anyone who
 * connects. If that process is killed, the kernel closes the socket, which releases the lock. This
 * also works across containers that share a volume.
 *
 * The caller may then send one line, and gets one line in reply. Connecting needs write permission
 * on the socket, which has the owner and the umask of the data files.
 *
 * The socket has two limits. Some file systems do not support sockets, and a process on another
 * machine cannot connect even if the lock holder is alive. `directory-lock` therefore makes further
 * checks before it treats a holder as dead.
 */

import { once } from 'node:events';
import fs from 'node:fs';
import net from 'node:net';
import path from 'node:path';

export const LOCK_FILE = 'zabra.lock';

/** The longest Unix socket address that all systems accept. */
const ADDRESS_BYTES_MAX = 103;
const ASK_MS_MAX = 2000;
/** How many times a dead holder's socket is removed before the lock is considered taken. */
const TRIES = 3;

/** A stalled server still gets the request, so its caller waits longer than `askHolder`. */
const ANSWER_MS_MAX = 30_000;
const REQUEST_LENGTH_MAX = 256;

export type Answer = (request: string) => string;

export class LockSocket {
  readonly #server: net.Server;
  /** The directory descriptor that a shortened socket address refers to; -1 if not needed. */
  readonly #directoryFd: number;
  readonly #file: string;
  /** Inode of the socket file. */
  readonly inode: number;

  private constructor(server: net.Server, directory: string, directoryFd: number) {
    this.#server = server;
    this.#directoryFd = directoryFd;
    this.#file = path.join(directory, LOCK_FILE);
    this.inode = inodeOf(this.#file);
  }

  /**
   * Returns the lock, or the holder's process ID (empty if unknown), or null if no socket can be
   * created.
   */
  static async take(directory: string, answer?: Answer): Promise<LockSocket | string | null> {
    const { address, directoryFd } = addressIn(directory);
    let holder: string | null = null;
    for (let attempt = 0; attempt < TRIES && holder === null; attempt++) {
      const bound = await listen(address, answer);
      if (bound instanceof net.Server) return new LockSocket(bound, directory, directoryFd);
      if (bound !== 'EADDRINUSE') {
        closeFd(directoryFd);
        return null;
      }
      holder = await askHolder(address);
      if (holder === null) await clearAway(directory);
    }
    closeFd(directoryFd);
    return holder ?? '';
  }

  /** Removes the socket file when the process exits. */
  remove(): void {
    fs.rmSync(this.#file, { force: true });
  }

  release(): Promise<void> {
    return new Promise((resolve) => {
      this.#server.close(() => {
        closeFd(this.#directoryFd);
        resolve();
      });
    });
  }
}

/** Returns the holder without taking the lock; null if there is none. */
export async function socketHolder(directory: string): Promise<string | null> {
  let directoryFd = -1;
  try {
    const at = addressIn(directory);
    directoryFd = at.directoryFd;
    return await askHolder(at.address);
  } catch {
    // The directory cannot be opened.
    return null;
  } finally {
    closeFd(directoryFd);
  }
}

/** Returns the holder's answer, which is empty if it gives none. Rejects if it cannot connect. */
export async function askLockHolder(directory: string, request: string): Promise<string> {
  const { address, directoryFd } = addressIn(directory);
  const socket = net.connect({ path: address });
  try {
    await once(socket, 'connect');
    let said = '';
    socket.setEncoding('utf8').setTimeout(ANSWER_MS_MAX, () => socket.destroy());
    socket.on('data', (text: string) => {
      said += text;
    });
    socket.write(`${request}\n`);
    // A holder that takes no requests may have closed the connection.
    await once(socket, 'close').catch(() => {});
    return said.split('\n')[1] ?? '';
  } finally {
    closeFd(directoryFd);
  }
}

/** Returns -1 if the file does not exist. */
export function inodeOf(file: string): number {
  return fs.statSync(file, { throwIfNoEntry: false })?.ino ?? -1;
}

/** Removes a dead holder's socket, but not one that another process has just created. */
async function clearAway(directory: string): Promise<void> {
  const aside = `${LOCK_FILE}.${process.pid}`;
  const [from, to] = [path.join(directory, LOCK_FILE), path.join(directory, aside)];
  fs.renameSync(from, to);
  const { address, directoryFd } = addressIn(directory, aside);
  if ((await askHolder(address)) === null) fs.rmSync(to);
  else fs.renameSync(to, from);
  closeFd(directoryFd);
}

/** A long path does not fit in a socket address. Linux has a short path for any open directory. */
function addressIn(directory: string, name = LOCK_FILE): { address: string; directoryFd: number } {
  const address = path.join(directory, name);
  const isShort = Buffer.byteLength(address) <= ADDRESS_BYTES_MAX;
  if (isShort || process.platform !== 'linux') return { address, directoryFd: -1 };
  const directoryFd = fs.openSync(directory, 'r');
  return { address: `/proc/self/fd/${directoryFd}/${name}`, directoryFd };
}

function listen(address: string, answer?: Answer): Promise<net.Server | string> {
  return new Promise((resolve) => {
    const server = net.createServer((socket) => {
      socket.on('error', () => socket.destroy());
      socket.write(`${process.pid}\n`);
      if (answer === undefined) socket.end();
      else answerLine(socket, answer);
    });
    server.once('error', (error: NodeJS.ErrnoException) => resolve(error.code ?? error.message));
    server.listen({ path: address }, () => {
      server.unref();
      resolve(server);
    });
  });
}

function answerLine(socket: net.Socket, answer: Answer): void {
  let request = '';
  socket.setEncoding('utf8').setTimeout(ASK_MS_MAX, () => socket.destroy());
  socket.on('data', (text: string) => {
    request += text;
    if (socket.writableEnded || request.length > REQUEST_LENGTH_MAX) socket.destroy();
    else if (request.endsWith('\n')) socket.end(`${answer(request.trim())}\n`);
  });
}

/** Null if nothing is listening; empty if the holder does not answer or access is denied. */
function askHolder(address: string): Promise<string | null> {
  return new Promise((resolve) => {
    let said = '';
    const socket = net.connect({ path: address });
    socket.setEncoding('utf8');
    socket.setTimeout(ASK_MS_MAX, () => socket.destroy());
    socket.once('connect', () => {
      socket.end();
      socket.on('data', (text: string) => {
        said += text;
      });
      // Ignore anything that a later version sends after its process ID.
      socket.on('close', () => resolve(said.split('\n')[0]?.trim() ?? ''));
    });
    socket.on('error', ({ code }: NodeJS.ErrnoException) => {
      resolve(code === 'ECONNREFUSED' || code === 'ENOENT' ? null : '');
    });
  });
}

function closeFd(fd: number): void {
  if (fd >= 0) fs.closeSync(fd);
}
