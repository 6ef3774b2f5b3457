/**
 * Newcomer: an unprivileged user with a fresh clone, an empty home and a PATH that has Node, npm,
 * git and the base system, so no Java, Python, Go or compiler. Root prepares it and starts its
 * commands.
 */

import assert from 'node:assert/strict';
import { type ChildProcess, execFileSync, spawn, spawnSync } from 'node:child_process';
import fs from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { ROOT } from '../../integration/process/server-process.ts';

/** `nobody`. */
const USER = { uid: 65_534, gid: 65_534 } as const;
const BASE_PACKAGES = [
  'bash',
  'dash',
  'coreutils',
  'diffutils',
  'findutils',
  'grep',
  'gzip',
  'hostname',
  'sed',
  'tar',
  'util-linux',
];
const OTHER_PROGRAMS = ['awk', 'git'];
const ABSENT = ['java', 'python', 'python3', 'go', 'cc', 'gcc', 'c++', 'clang', 'make'];
/**
 * How npm reaches its registry on this machine. Nothing else of root's configuration is passed on.
 */
const NPM_SETTINGS = ['registry', 'proxy', 'https-proxy', 'noproxy', 'audit'];
const PROXY_VARIABLE = /^(?:https?|no)_proxy$/i;
/** Matches warnings from npm, Node, the linters and the compiler. */
const WARNING = /^npm (?:warn|error|ERR!).*|^\(node:\d+\) .*|^Found [1-9]\d* warnings?.*/gim;

export interface Command {
  readonly child: ChildProcess;
  /** Standard output and standard error so far. */
  output(): string;
  /** The exit code or the signal, once every process of the command has closed its output. */
  readonly ended: Promise<number | string | null>;
}

export class Newcomer {
  readonly checkout: string;
  readonly #environment: NodeJS.ProcessEnv;

  /** `environment` comes from `prepareMachine`. */
  constructor(directory: string, environment: NodeJS.ProcessEnv) {
    const [home, temporary] = [join(directory, 'home'), join(directory, 'tmp')];
    this.checkout = join(directory, 'zabra');
    this.#environment = { ...environment, HOME: home, TMPDIR: temporary };
    for (const folder of [home, temporary]) fs.mkdirSync(folder, { recursive: true });
    // The checkout may belong to another user, and git passes no -c option to the side that it
    // clones.
    const config = join(directory, 'gitconfig');
    fs.writeFileSync(config, '[safe]\ndirectory = *\n[advice]\ndetachedHead = false\n');
    const env = { ...process.env, GIT_CONFIG_GLOBAL: config };
    execFileSync(
      'git',
      ['clone', '--quiet', '--depth=1', pathToFileURL(ROOT).href, this.checkout],
      { env },
    );
    execFileSync('chown', ['-R', `${USER.uid}:${USER.gid}`, directory]);
  }

  /** Starts a command in its own process group, as a terminal does. */
  start(line: string): Command {
    const child = spawn('bash', ['-c', line], {
      ...USER,
      cwd: this.checkout,
      env: this.#environment,
      detached: true,
      stdio: ['ignore', 'pipe', 'pipe'],
    });
    let output = '';
    for (const stream of [child.stdout, child.stderr]) {
      stream.setEncoding('utf8').on('data', (text: string) => {
        output += text;
        process.stdout.write(text);
      });
    }
    const interrupt = (): void => signalGroup(child, 'SIGTERM');
    process.once('exit', interrupt);
    const ended = new Promise<number | string | null>((resolve, reject) => {
      child.once('error', reject).once('close', (code, signal) => {
        process.off('exit', interrupt);
        resolve(code ?? signal);
      });
    });
    return { child, ended, output: () => output };
  }

  /** Runs a command that must succeed without warnings. */
  async run(line: string): Promise<string> {
    const command = this.start(line);
    assert.equal(await command.ended, 0, `exit code of: ${line}`);
    assertNoWarnings(command.output());
    return command.output();
  }
}

export function assertNoWarnings(output: string): void {
  assert.deepEqual(output.match(WARNING) ?? [], [], 'expected no warnings');
}

export function signalGroup({ pid }: ChildProcess, signal: NodeJS.Signals): void {
  if (pid !== undefined) process.kill(-pid, signal);
}

/** Fills a directory with what every newcomer may use, and returns their environment. */
export function prepareMachine(directory: string): NodeJS.ProcessEnv {
  fs.chmodSync(directory, 0o755);
  const bin = join(directory, 'bin');
  fs.mkdirSync(bin);
  const listed = outputOf('dpkg-query', '--listfiles', ...BASE_PACKAGES).split('\n');
  const others = OTHER_PROGRAMS.map((name) => outputOf('bash', '-c', `command -v ${name}`));
  const programs = [...listed.filter((file) => /^(?:\/usr)?\/bin\/./.test(file)), ...others];
  const npm = readable(
    dirname(dirname(outputOf('npm', 'exec', '--call', 'echo "$npm_execpath"'))),
    directory,
  );
  const links = new Map([
    ...programs.map((file) => [basename(file), file] as const),
    ['node', readable(process.execPath, directory)],
    ['npm', join(npm, 'bin/npm-cli.js')],
    ['npx', join(npm, 'bin/npx-cli.js')],
  ]);
  assert.deepEqual(
    ABSENT.filter((name) => links.has(name)),
    [],
  );
  for (const [name, target] of links) fs.symlinkSync(target, join(bin, name));
  return { PATH: bin, LANG: 'C.UTF-8', ...registryAccess(directory) };
}

function registryAccess(directory: string): NodeJS.ProcessEnv {
  const setting = (name: string) =>
    outputOf('npm', 'config', 'get', name).replace(/^(?:null|undefined)$/, '');
  const certificates = {
    npm_config_cafile: setting('cafile'),
    NODE_EXTRA_CA_CERTS: process.env['NODE_EXTRA_CA_CERTS'],
  };
  const entries = [
    ...NPM_SETTINGS.map((name) => [`npm_config_${name.replace('-', '_')}`, setting(name)]),
    ...Object.entries(certificates).map(([name, file]) => [
      name,
      file && readable(file, directory),
    ]),
    ...Object.entries(process.env).filter(([name]) => PROXY_VARIABLE.test(name)),
  ];
  return Object.fromEntries(entries.filter(([, value]) => value));
}

/** The path itself, or a copy of it if the user cannot read it, as below root's home. */
function readable(path: string, directory: string): string {
  if (spawnSync('test', ['-r', path], { ...USER, cwd: '/' }).status === 0) return path;
  const copy = join(fs.mkdtempSync(join(directory, 'copy-')), basename(path));
  fs.cpSync(path, copy, { recursive: true, dereference: true });
  execFileSync('chmod', ['-R', 'a+rX', dirname(copy)]);
  return copy;
}

function outputOf(program: string, ...args: readonly string[]): string {
  return execFileSync(program, args, { encoding: 'utf8' }).trim();
}
