/**
 * ExchangedServer: an ensemble member that switches implementation but keeps its files. Only the
 * commands in docs/guides/migration.md stop and start it. This file supplies their parameters and
 * stops any process that is left after a test.
 */

import assert from 'node:assert/strict';
import { existsSync, mkdirSync, readdirSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { askSrvr } from '../process/four-letter-word.ts';
import { classPathOf, ROOT, type ServerKind } from '../process/server-process.ts';
import { waitFor } from '../process/wait-for.ts';
import type { DocumentedSteps } from './documented-steps.ts';
import { incompleteSnapshots } from './incomplete-snapshots.ts';

export class ExchangedServer {
  readonly configFile: string;
  readonly clientPort: number;
  readonly dataDir: string;
  readonly #logDir: string;
  readonly #steps: DocumentedSteps;
  readonly #variables: Readonly<Record<string, string>>;

  constructor(
    steps: DocumentedSteps,
    apache: ServerKind,
    server: { readonly configFile: string; readonly clientPort: number },
    ports: readonly number[],
  ) {
    this.configFile = server.configFile;
    this.clientPort = server.clientPort;
    this.dataDir = join(dirname(server.configFile), 'data');
    this.#logDir = join(dirname(server.configFile), 'logs');
    this.#steps = steps;
    mkdirSync(this.#logDir);
    this.#variables = {
      CFG: this.configFile,
      DATA: this.dataDir,
      ENSEMBLE: ports.map(addressOf).join(' '),
      ZABRA: ROOT,
      APACHE: apacheHome(),
      ZOO_LOG_DIR: this.#logDir,
      ZABRA_CLASS_PATH: classPathOf(apache),
    };
  }

  async run(...steps: readonly string[]): Promise<string> {
    let said = '';
    for (const step of steps) {
      if (step === 'check-stopped') said += await this.#checkStopped();
      else said += await this.#steps.run(step, this.#variables);
    }
    return said;
  }

  /** The doctor must warn of each snapshot that Apache did not finish, and of nothing else. */
  async #checkStopped(): Promise<string> {
    const names = incompleteSnapshots(this.dataDir);
    const said = await this.#steps.run('check-stopped', this.#variables, names.length > 0 ? 1 : 0);
    const warnings = [...said.matchAll(/^warning +(\S+)\n +(.*)$/gm)];
    assert.deepEqual(
      warnings.map(([, code, sentence]) => `${code} ${sentence}`).sort(),
      names.map((name) => `SNAPSHOT-DAMAGED ${name}`).sort(),
    );
    return said;
  }

  mode(): Promise<string | null> {
    return askSrvr(this.clientPort, 'Mode');
  }

  async version(): Promise<string> {
    return await waitFor(`the version of the server on port ${this.clientPort}`, 20_000, () =>
      askSrvr(this.clientPort, 'Zookeeper version'),
    );
  }

  log(): string {
    const names = readdirSync(this.#logDir).sort();
    return names.map((name) => readFileSync(join(this.#logDir, name), 'utf8')).join('\n');
  }

  /** Kills the server if the documented procedure left it running. */
  async kill(): Promise<void> {
    const file = join(this.dataDir, 'zookeeper_server.pid');
    if (!existsSync(file)) return;
    const pid = Number(readFileSync(file, 'utf8'));
    if (!isAlive(pid)) return;
    process.kill(pid, 'SIGKILL');
    await waitFor(`the end of process ${pid}`, 10_000, () => !isAlive(pid));
  }
}

/** The Apache servers are installed as jars only, so their start script is kept with the tests. */
function apacheHome(): string {
  return join(ROOT, 'test/integration/interop/apache');
}

function addressOf(port: number): string {
  return `127.0.0.1:${port}`;
}

function isAlive(pid: number): boolean {
  try {
    process.kill(pid, 0);
    return true;
  } catch {
    return false;
  }
}
