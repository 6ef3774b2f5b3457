/** ShellProcess: one command line under bash, in its own process group. */

import { type ChildProcess, spawn } from 'node:child_process';
import { waitFor } from '../../process/wait-for.ts';
import { DEADLINE_MS } from '../command.ts';

export class ShellProcess {
  out = '';
  err = '';
  /** Null while it runs, and -1 after a signal. */
  code: number | null = null;
  readonly #child: ChildProcess;

  constructor(line: string, input: string, cwd: string, env: NodeJS.ProcessEnv) {
    this.#child = spawn('bash', ['-eo', 'pipefail', '-c', line], { cwd, env, detached: true });
    this.#child.stdout?.on('data', (chunk: Buffer) => (this.out += chunk.toString()));
    this.#child.stderr?.on('data', (chunk: Buffer) => (this.err += chunk.toString()));
    this.#child.once('close', (code) => (this.code = code ?? -1));
    // A command need not read its input.
    this.#child.stdin?.on('error', () => {}).end(input);
  }

  /** Waits for the exit, or for `isReady`. Returns whether the command has succeeded so far. */
  async succeeds(isReady: () => boolean | Promise<boolean> = () => false): Promise<boolean> {
    const isSettled = async () => this.code !== null || (await isReady());
    const settled = await waitFor('the command', 2 * DEADLINE_MS, isSettled).catch(() => false);
    return settled && (this.code ?? 0) === 0;
  }

  /** Stops the command as Ctrl-C does, and kills it if that fails. */
  async stop(): Promise<void> {
    for (const signal of ['SIGINT', 'SIGKILL']) {
      if (this.code !== null || this.#child.pid === undefined) return;
      try {
        process.kill(-this.#child.pid, signal);
      } catch {
        // It has exited, and its last output is still to be read.
      }
      await waitFor('the exit', DEADLINE_MS, () => this.code !== null).catch(() => false);
    }
  }
}
