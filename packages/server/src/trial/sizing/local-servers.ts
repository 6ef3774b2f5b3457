/** LocalServers: three server processes on loopback ports, which start from one snapshot. */

import { type ChildProcess, spawn } from 'node:child_process';
import fs from 'node:fs';
import path from 'node:path';
import process from 'node:process';
import { setTimeout as sleep } from 'node:timers/promises';
import { printable } from '@zabra/protocol';
import { orElse } from '../../config/attempt.ts';
import { propertyLine } from '../../config/properties-file.ts';
import { askWord } from '../../remote/four-letter-word.ts';
import { type Reservation, reservePorts } from '../../testing/reserved-ports.ts';
import { JAAS_FILE, LOGIN_SETTINGS, PrivateLogin } from './private-login.ts';
import { SESSION_TIMEOUT_MS } from './workload.ts';

export interface ServerProgram {
  readonly name: string;
  /** The command and its arguments, before the path of zoo.cfg. */
  readonly command: readonly [string, ...string[]];
  /** Lines for zoo.cfg. */
  readonly settings: readonly string[];
  /** The contents of other files in the server's working directory, by name. */
  readonly files?: Readonly<Record<string, string>>;
}

/** The usage of one process so far. Each is NaN on a system without Linux's /proc. */
export interface Usage {
  readonly cpuMs: number;
  readonly peakMemoryBytes: number;
  readonly writtenBytes: number;
}

export const HOST = '127.0.0.1';
const COUNT = 3;
const PORTS_EACH = 3;
const START_MS_MAX = 15 * 60_000;
const POLL_MS = 20;
const WORD_MS_MAX = 5000;
const LOG_TAIL_LENGTH = 1500;
const MS_PER_CLOCK_TICK = 10;

export class LocalServers implements AsyncDisposable {
  readonly clientPorts: readonly number[];
  readonly login = new PrivateLogin();
  readonly #program: ServerProgram;
  readonly #directory: string;
  readonly #reservation: Reservation;
  readonly #children: ChildProcess[] = [];
  readonly #exits: Promise<unknown>[] = [];
  #failure: string | null = null;
  readonly #kill = (): void => {
    for (const child of this.#children) child.kill('SIGKILL');
  };

  private constructor(program: ServerProgram, directory: string, reservation: Reservation) {
    this.#program = program;
    this.#directory = directory;
    this.#reservation = reservation;
    this.clientPorts = Array.from({ length: COUNT }, (_, index) => {
      return reservation.first + index * PORTS_EACH;
    });
    // The directory can be removed only when nothing writes to it.
    process.prependListener('exit', this.#kill);
  }

  /** `directory` must not exist. It is removed with the servers. */
  static async create(program: ServerProgram, directory: string): Promise<LocalServers> {
    return new LocalServers(program, directory, await reservePorts(COUNT * PORTS_EACH));
  }

  /** Returns the time from the start of the processes until all of them serve, in ms. */
  async start(snapshotFile: string): Promise<number> {
    const homes = this.clientPorts.map((_, index) => this.#writeMember(index, snapshotFile));
    const startMs = performance.now();
    for (const home of homes) this.#spawn(home);
    for (const port of this.clientPorts) {
      while (!/^Mode: /m.test(await askWord(HOST, port, 'srvr', WORD_MS_MAX).catch(() => ''))) {
        if (performance.now() - startMs > START_MS_MAX) this.#failure ??= 'they do not serve';
        if (this.#failure !== null) {
          throw new Error(`Cannot start three ${this.#program.name} servers: ${this.#failure}`);
        }
        await sleep(POLL_MS);
      }
    }
    return performance.now() - startMs;
  }

  usage(): Usage[] {
    return this.#children.map(({ pid }) => {
      const read = (name: string) =>
        orElse('', () => fs.readFileSync(`/proc/${pid}/${name}`, 'utf8'));
      // User and kernel time are fields 14 and 15 of proc_pid_stat(5).
      const fields = read('stat').split(') ').at(-1)?.split(' ') ?? [];
      return {
        cpuMs: (Number(fields[11]) + Number(fields[12])) * MS_PER_CLOCK_TICK,
        peakMemoryBytes: Number(/^VmHWM:\s*(\d+)/m.exec(read('status'))?.[1]) * 1024,
        writtenBytes: Number(/^write_bytes: (\d+)/m.exec(read('io'))?.[1]),
      };
    });
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#kill();
    await Promise.all(this.#exits);
    process.off('exit', this.#kill);
    this.#reservation.release();
    fs.rmSync(this.#directory, { recursive: true, force: true });
  }

  #writeMember(index: number, snapshotFile: string): string {
    const home = path.resolve(this.#directory, String(index + 1));
    fs.mkdirSync(path.join(home, 'version-2'), { recursive: true });
    fs.writeFileSync(path.join(home, 'myid'), `${index + 1}\n`);
    fs.copyFileSync(snapshotFile, path.join(home, 'version-2', path.basename(snapshotFile)));
    const lines = [
      propertyLine('dataDir', home),
      'tickTime=2000',
      'initLimit=300',
      'syncLimit=30',
      'maxClientCnxns=0',
      `maxSessionTimeout=${SESSION_TIMEOUT_MS}`,
      'admin.enableServer=false',
      'extendedTypesEnabled=true',
      // The workload has no passwords, so one login protects the whole tree instead of its ACLs.
      'skipACL=yes',
      ...LOGIN_SETTINGS,
      ...this.#program.settings,
      ...this.clientPorts.map(
        (port, at) => `server.${at + 1}=${HOST}:${port + 1}:${port + 2};${HOST}:${port}`,
      ),
    ];
    fs.writeFileSync(path.join(home, 'zoo.cfg'), `${lines.join('\n')}\n`);
    fs.writeFileSync(path.join(home, JAAS_FILE), this.login.jaasText, { mode: 0o600 });
    for (const [name, text] of Object.entries(this.#program.files ?? {})) {
      fs.writeFileSync(path.join(home, name), text);
    }
    return home;
  }

  #spawn(home: string): void {
    const [command, ...args] = this.#program.command;
    const logFile = path.join(home, 'output');
    const log = fs.openSync(logFile, 'a');
    // These variables may have the flags of the real members.
    const env = { ...process.env, JVMFLAGS: '', SERVER_JVMFLAGS: '' };
    const child = spawn(command, [...args, path.join(home, 'zoo.cfg')], {
      cwd: home,
      env,
      stdio: ['ignore', log, log],
    });
    fs.closeSync(log);
    this.#children.push(child);
    child.once('error', ({ message }) => {
      this.#failure ??= `"${command}" cannot be run (${message}). Install it, or add it to PATH`;
    });
    child.once('exit', (code, signal) => {
      const output = orElse('', () => fs.readFileSync(logFile, 'utf8')).trim();
      const tail = printable(output.slice(-LOG_TAIL_LENGTH));
      this.#failure ??= `one exited with ${code ?? signal} after this output: ${tail}`;
    });
    this.#exits.push(new Promise((resolve) => child.once('close', resolve)));
  }
}
