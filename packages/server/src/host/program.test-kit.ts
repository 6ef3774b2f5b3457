/** Runs the program as a child process, for tests of what an operator sees. */

import { type ChildProcess, spawn } from 'node:child_process';
import fs from 'node:fs';
import net from 'node:net';
import os from 'node:os';
import path from 'node:path';
import { text } from 'node:stream/consumers';
import { after } from 'node:test';
import { fileURLToPath } from 'node:url';
import { EXECUTABLE } from './executable.ts';

const HERE = path.dirname(fileURLToPath(import.meta.url));
export const ZABRA = EXECUTABLE;
export const SCRIPTS = path.resolve(HERE, '../../../../bin');

export interface Ended {
  readonly code: number | null;
  readonly signal: string | null;
}

/** Tracked for cleanup: a child left by a failed test would keep the test run from exiting. */
const running = new Set<ChildProcess>();
after(() => {
  for (const process of running) process.kill('SIGKILL');
});

/** A running program with what it has printed so far. */
export class Program {
  readonly process: ChildProcess;
  readonly ended: Promise<Ended>;
  out = '';
  err = '';

  constructor(
    command: string,
    args: readonly string[],
    options: { cwd?: string; env?: NodeJS.ProcessEnv } = {},
  ) {
    this.process = spawn(command, args, { ...options, stdio: ['ignore', 'pipe', 'pipe'] });
    running.add(this.process);
    this.process.stdout?.on('data', (chunk: Buffer) => (this.out += chunk.toString()));
    this.process.stderr?.on('data', (chunk: Buffer) => (this.err += chunk.toString()));
    this.ended = new Promise((resolve) => {
      this.process.on('close', (code, signal) => {
        running.delete(this.process);
        resolve({ code, signal });
      });
    });
  }

  /** Waits until the output matches. On failure, the error includes the output so far. */
  async until(pattern: RegExp, timeoutMs = 20_000): Promise<void> {
    const deadline = Date.now() + timeoutMs;
    while (!pattern.test(this.out)) {
      if (Date.now() > deadline || this.process.exitCode !== null) {
        throw new Error(`No ${pattern} in:\n${this.out}\n${this.err}`);
      }
      await sleep(20);
    }
  }
}

export function runZabra(...args: readonly string[]): Program {
  return new Program(process.execPath, [ZABRA, ...args]);
}

export function makeDirectory(): string {
  return fs.mkdtempSync(path.join(os.tmpdir(), 'zabra-bin-'));
}

export function sleep(ms: number): Promise<void> {
  return new Promise((resolve) => setTimeout(resolve, ms));
}

/** Sends the four-letter word repeatedly until the reply matches. */
export async function waitForWord(
  port: number,
  word: string,
  pattern: RegExp,
  timeoutMs = 20_000,
): Promise<string> {
  const deadline = Date.now() + timeoutMs;
  for (;;) {
    const socket = net.connect({ host: '127.0.0.1', port, signal: AbortSignal.timeout(1000) });
    socket.write(word);
    const answer = await text(socket).catch((error: Error) => error.message);
    if (pattern.test(answer)) return answer;
    if (Date.now() > deadline) throw new Error(`No ${pattern} on port ${port}: ${answer}`);
    await sleep(50);
  }
}
