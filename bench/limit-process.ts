/** LimitProcesses: runs the servers of `limit.ts` as child processes, in place of an ensemble. */

import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

const PROGRAM = join(import.meta.dirname, 'limit.js');

export class LimitProcesses {
  /** The leader is the last one, as it usually is in a new ensemble. */
  readonly servers: { readonly clientPort: number; readonly pid: number }[] = [];
  readonly #directory = mkdtempSync(join(tmpdir(), 'zabra-limit-'));
  readonly #children = new Map<ChildProcess, Promise<null>>();

  static async start(count: number, environment: object): Promise<LimitProcesses> {
    const processes = new LimitProcesses();
    const leaderPort = await processes.#add([0, count], environment);
    for (let id = 1; id < count; id++) await processes.#add([id, count, leaderPort], environment);
    return processes;
  }

  /** Returns the new server's quorum port. */
  async #add(numbers: readonly number[], environment: object): Promise<number> {
    const directory = mkdtempSync(join(this.#directory, 'server-'));
    // Use the same niceness as the test servers.
    const args = ['-n', '1', process.execPath, PROGRAM, directory, ...numbers.map(String)];
    const child = spawn('nice', args, {
      stdio: ['ignore', 'inherit', 'inherit', 'ipc'],
      env: { ...process.env, ...environment },
    });
    const exited = once(child, 'exit').then(() => null);
    this.#children.set(child, exited);
    const message = await Promise.race([once(child, 'message'), exited]);
    if (message === null) throw new Error('Cannot measure the limit: its process has exited');
    const ports = message[0] as { client: number; quorum: number };
    this.servers.unshift({ clientPort: ports.client, pid: child.pid as number });
    return ports.quorum;
  }

  async end(): Promise<void> {
    for (const child of this.#children.keys()) child.kill('SIGKILL');
    await Promise.all(this.#children.values());
    rmSync(this.#directory, { recursive: true, force: true });
  }
}
