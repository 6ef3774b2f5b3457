/**
 * Machines: a few systemd hosts on one network, for running commands that use /opt, /etc or port
 * 2181 unmodified. The hosts resolve each other by name and are isolated from the real machine
 * (`machines.sh`).
 */

import { type ChildProcess, execFile, spawn } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import { promisify } from 'node:util';
import { ROOT } from '../../integration/process/server-process.ts';
import { waitFor } from '../../integration/process/wait-for.ts';

const NETWORK = '10.77.0';
const BOOT_MS_MAX = 60_000;
const END_MS_MAX = 20_000;
/** Installing the dependencies and building the packages takes minutes on a busy machine. */
const COMMAND_MS_MAX = 360_000;

const run = promisify(execFile);

export interface RunOptions {
  /** The commands' standard input. */
  readonly input?: string;
  /** Whether to run in the host's network, to reach package registries. */
  readonly isOnline?: boolean;
}

export class Machine {
  readonly name: string;
  /** The pid of the machine's systemd, in the host's pid namespace. */
  readonly #pid: number;

  constructor(name: string, pid: number) {
    this.name = name;
    this.#pid = pid;
  }

  /** The host's path to a file of this machine. */
  path(file: string): string {
    return `/proc/${this.#pid}/root${file}`;
  }

  /** Runs commands in the checkout and returns stdout. On failure, throws with all their output. */
  async run(commands: string, { input = '', isOnline = false }: RunOptions = {}): Promise<string> {
    const spaces = isOnline ? ['--mount', '--pid', '--ipc', '--uts'] : ['--all'];
    const shell = ['bash', '--norc', '-euo', 'pipefail', '-c', `cd /srv/zabra\n${commands}`];
    const ran = run('nsenter', ['--target', String(this.#pid), ...spaces, ...shell], {
      timeout: COMMAND_MS_MAX,
    });
    ran.child.stdin?.end(input);
    try {
      return (await ran).stdout;
    } catch (error) {
      const { stdout = '', stderr = '' } = error as { stdout?: string; stderr?: string };
      const message = `Commands on ${this.name} failed:\n${commands}\n${stdout}${stderr}`;
      throw new Error(message, { cause: error });
    }
  }
}

export class Machines {
  readonly all: Machine[] = [];
  readonly #holder: ChildProcess;
  readonly #folder: string;

  private constructor(holder: ChildProcess, folder: string) {
    this.#holder = holder;
    this.#folder = folder;
  }

  static async start(names: readonly string[]): Promise<Machines> {
    const folder = mkdtempSync(join(tmpdir(), 'zabra-machines-'));
    const script = join(ROOT, 'test/system/manual/machines.sh');
    // All processes in a pid namespace die with its first one, which dies with this process.
    const spaces = ['--mount', '--net', '--pid', '--mount-proc', '--fork', '--kill-child'];
    const command = ['unshare', ...spaces, 'bash', script, folder, ROOT, ...names];
    const holder = spawn('setpriv', ['--pdeathsig', 'KILL', ...command], { stdio: 'inherit' });
    const machines = new Machines(holder, folder);
    try {
      await Promise.all(names.map((_name, index) => machines.#boot(names, index)));
    } catch (error) {
      await machines.end();
      throw error;
    }
    return machines;
  }

  async #boot(names: readonly string[], index: number): Promise<void> {
    const name = names[index] as string;
    const systemd = (): number | null => systemdOf(name, this.#holder.pid ?? -1);
    const machine = new Machine(name, await waitFor(`${name} to begin`, BOOT_MS_MAX, systemd));
    const hosts = names.map((other, at) => `${NETWORK}.${at + 1} ${other}\n`).join('');
    // systemd reports "offline" until its bus is up.
    await machine.run(`until systemctl is-system-running --wait 2>&1 | grep -qE 'running|degraded'
      do sleep 0.1
      done
      hostname ${name}
      printf '${hosts}' >>/etc/hosts
      ! id zookeeper >/dev/null 2>&1 || userdel zookeeper
      ip address add ${NETWORK}.${index + 1}/24 dev host0
      ip link set host0 up`);
    this.all[index] = machine;
  }

  async end(): Promise<void> {
    const isOver = new Promise((done) => this.#holder.once('exit', done));
    this.#holder.kill('SIGKILL');
    await isOver;
    await waitFor('the last processes to end', END_MS_MAX, () => this.#removeGroups());
    rmSync(this.#folder, { recursive: true });
  }

  /** The machines' control groups can be removed only after all their processes have exited. */
  async #removeGroups(): Promise<boolean> {
    const ours = ['-depth', '-type', 'd', '-path', `*/${basename(this.#folder)}*`];
    await run('find', ['/sys/fs/cgroup', ...ours, '-delete']);
    return true;
  }
}

/** The pid of a machine's first process, or null if it has not started. */
function systemdOf(name: string, holder: number): number | null {
  const [script = -1] = childrenOf(holder);
  const isIt = (pid: number): boolean => wordsOf(pid).includes(`--machine=${name}`);
  const [systemd = -1] = childrenOf(childrenOf(script).find(isIt) ?? -1);
  return wordsOf(systemd)[0]?.endsWith('/systemd') === true ? systemd : null;
}

function childrenOf(pid: number): number[] {
  const text = readFileSync(`/proc/${pid}/task/${pid}/children`, 'utf8');
  return text.trim().split(' ').filter(Boolean).map(Number);
}

/** The command line of a process. */
function wordsOf(pid: number): string[] {
  return readFileSync(`/proc/${pid}/cmdline`, 'utf8').split('\0');
}
