/**
 * Recorder: a server that is no member and follows an ensemble, Apache's or ours, as an observer:
 * it has what was committed, at most a moment later, and nothing is asked of the members but what a
 * new one asks. What it writes are the files of a server.
 */

import { type ChildProcess, spawn } from 'node:child_process';
import fs from 'node:fs';
import path from 'node:path';
import process from 'node:process';
import { zxidToHex } from '@zabra/protocol';
import { makeDirectory } from '../../config/make-directory.ts';
import { withoutKeys } from '../../config/properties-file.ts';
import type { EnsembleConfig } from '../../zab/ensemble-config.ts';
import { formatEnsembleText } from '../../zab/ensemble-text.ts';
import type { Deadline } from '../deadline.ts';
import { parseZxid } from '../k8s/leave-plan.ts';
import { readBase } from '../k8s/pod-start.ts';
import { serverLine, zooCfgText } from '../server-files.ts';

export interface RecorderOptions {
  /** Where its configuration is made. */
  readonly home: string;
  readonly dataDir: string;
  readonly dataLogDir: string;
  /** What members share, for TLS between servers; empty: nothing. */
  readonly config: string;
  /** No member may have it. */
  readonly id: number;
  readonly quorumPort: number;
  readonly electionPort: number;
  /** More of its zoo.cfg. */
  readonly more?: Readonly<Record<string, string | number | boolean>>;
}

const TAIL_LINES = 20;
const EXIT_SIGTERM = 143;

export class Recorder {
  readonly #child: ChildProcess;
  readonly #ended: Promise<number | null>;
  readonly #log: string[] = [];
  /** Of its health port; empty until it has said so. */
  #url = '';
  /** Of its AdminServer, if it has one. */
  #adminAddress = '';

  /** Begins to follow those members. */
  constructor(members: EnsembleConfig, options: RecorderOptions) {
    const { id } = options;
    if (members.members.some(({ sid }) => sid === id)) {
      throw new Error(`Cannot back up as server ${id}: it is a member. Name another --id`);
    }
    const zooCfg = writeFiles(members, options);
    const program = process.argv[1] ?? '';
    this.#child = spawn(process.execPath, [program, 'server', zooCfg], { stdio: 'pipe' });
    this.#ended = new Promise((resolve) => this.#child.once('exit', resolve));
    for (const stream of [this.#child.stdout, this.#child.stderr]) {
      stream?.on('data', (chunk: Buffer) => this.#onLog(chunk.toString()));
    }
  }

  /** Resolves when it has that zxid, with what it has then. */
  async caughtUp(wantedZxid: number, deadline: Deadline): Promise<number> {
    for (let found = 'it starts'; ; ) {
      if (this.#child.exitCode !== null) {
        throw new Error(`the server ended with ${this.#child.exitCode}`);
      }
      await deadline.pause(`the server that follows: ${found}`);
      if (this.#url === '') continue;
      const answer = await fetch(`${this.#url}/quorum`, { signal: deadline.signal });
      const view = (await answer.json()) as { ok: boolean; zxid: string; reason: string | null };
      const zxid = parseZxid(view.zxid);
      if (view.ok && zxid >= wantedZxid) return zxid;
      found = view.reason ?? `it is at 0x${zxidToHex(zxid)} of 0x${zxidToHex(wantedZxid)}`;
    }
  }

  /** Follows until it has that zxid, and ends; what it has in the end. */
  async record(wantedZxid: number, deadline: Deadline): Promise<number> {
    deadline.signal.addEventListener('abort', () => this.#child.kill('SIGKILL'));
    try {
      const zxid = await this.caughtUp(wantedZxid, deadline);
      deadline.awaits('the server that followed to end');
      await this.stop();
      deadline.signal.throwIfAborted();
      return zxid;
    } catch (error) {
      await this.kill();
      const { message } = error as Error;
      throw new Error([`Cannot back up: ${message}`, ...this.#log].join('\n  '), { cause: error });
    }
  }

  /** Among its files, by the AdminServer's command; the zxid as that says it. */
  async takeSnapshot(login: string): Promise<string> {
    const url = `http://${this.#adminAddress}/commands/snapshot?streaming=false`;
    const answer = await fetch(url, { headers: { authorization: `digest ${login}` } });
    const zxid = answer.headers.get('last_zxid');
    if (answer.ok && zxid !== null) return zxid;
    const { error } = (await answer.json()) as { readonly error: string | null };
    throw new Error(`Cannot take a snapshot: ${error ?? `its server answers ${answer.status}`}`);
  }

  /** Ends it; its files are whole then. */
  async stop(): Promise<void> {
    this.#child.kill('SIGTERM');
    const code = await this.#ended;
    if (code !== EXIT_SIGTERM) throw new Error(`The server that followed ended with ${code}`);
  }

  /** Ends it at once, whatever state it is in. */
  async kill(): Promise<void> {
    this.#child.kill('SIGKILL');
    await this.#ended;
  }

  /** Resolves when it has ended by itself. */
  get ended(): Promise<number | null> {
    return this.#ended;
  }

  #onLog(text: string): void {
    const lines = text.split('\n').filter((line) => line !== '');
    this.#url ||= /http:\/\/127\.0\.0\.1:\d+/.exec(text)?.[0] ?? '';
    this.#adminAddress ||= /Started AdminServer on (\S+)/.exec(text)?.[1] ?? '';
    this.#log.push(...lines);
    this.#log.splice(0, this.#log.length - TAIL_LINES);
  }
}

/** Its zoo.cfg and myid; where the first is. */
function writeFiles(members: EnsembleConfig, options: RecorderOptions): string {
  const { home, dataDir, dataLogDir, config, id, quorumPort, electionPort, more } = options;
  const lines = formatEnsembleText(members).split('\n');
  const listed = lines.filter((line) => !line.startsWith('version='));
  const shared = config === '' ? 'initLimit=10\nsyncLimit=5\n' : readBase(config);
  const own = {
    dataDir,
    dataLogDir,
    reconfigEnabled: true,
    standaloneEnabled: false,
    // It would limit the id to 254, and only matters to a server with clients.
    extendedTypesEnabled: false,
    'zabra.healthAddress': '127.0.0.1',
    'zabra.healthPort': 0,
    // A repair replaces old files, which are what a backup is for.
    'zabra.autoRepair': false,
    'zabra.scrubIntervalMs': 0,
    ...more,
  };
  // Nobody connects to a server that is in no list.
  const place = { host: '127.0.0.1', quorumPort, electionPort, role: 'observer' };
  const text = zooCfgText(own, [...listed, serverLine(id, place)]);
  const ownKeys = [...Object.keys(own), 'clientPort', 'secureClientPort'];
  for (const directory of [home, dataDir]) makeDirectory(directory);
  fs.writeFileSync(path.join(dataDir, 'myid'), `${id}\n`);
  const file = path.join(home, 'zoo.cfg');
  fs.writeFileSync(file, `${withoutKeys(shared, (key) => ownKeys.includes(key))}\n${text}`);
  return file;
}
