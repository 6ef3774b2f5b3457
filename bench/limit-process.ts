/** LimitProcess: runs the server of `limit.ts` as a child process, in place of an ensemble. */

import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

const PROGRAM = join(import.meta.dirname, 'limit.js');

export class LimitProcess {
  readonly servers: readonly { readonly clientPort: number; readonly pid: number }[];
  readonly #directory: string;
  readonly #child: ChildProcess;
  readonly #ended: Promise<unknown>;

  private constructor(
    directory: string,
    child: ChildProcess,
    ended: Promise<unknown>,
    clientPort: number,
  ) {
    this.servers = [{ clientPort, pid: child.pid as number }];
    this.#directory = directory;
    this.#child = child;
    this.#ended = ended;
  }

  static async start(): Promise<LimitProcess> {
    const directory = mkdtempSync(join(tmpdir(), 'zabra-limit-'));
    // With the niceness of the servers in tests.
    const args = ['-n', '1', process.execPath, PROGRAM, directory];
    const child = spawn('nice', args, { stdio: ['ignore', 'inherit', 'inherit', 'ipc'] });
    const ended = once(child, 'exit').then(() => null);
    const told = await Promise.race([once(child, 'message'), ended]);
    if (told === null) throw new Error('Cannot measure the limit: its process has exited');
    return new LimitProcess(directory, child, ended, told[0] as number);
  }

  async end(): Promise<void> {
    this.#child.kill('SIGKILL');
    await this.#ended;
    rmSync(this.#directory, { recursive: true, force: true });
  }
}
