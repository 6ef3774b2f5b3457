/**
 * KeptHome: an archive of the configuration and data of a server of an earlier release, with the
 * contents that this server reported. The configuration has placeholders for the directory and the
 * ports, which differ on each use.
 */

import { execFileSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { connect } from '@zabra/client';
import { freePorts } from '#server/host/free-ports.test-kit.js';
import { readQuorum } from '../process/health.ts';
import { type Release, versionOf } from '../process/releases.ts';
import { ROOT, type ServerKind, ServerProcess } from '../process/server-process.ts';
import { readContents } from './contents.ts';
import { SUPER } from './load.ts';

/** The origin of an archive: a standalone server, or a member of an ensemble of three. */
export type KeptName = 'alone' | 'member';

export const CONTENTS = 'contents.txt';
const KEPT = join(ROOT, 'test/golden/releases');
const HOME = '@HOME@';
const PORT = /@PORT-(\d+)@/g;
const KEPT_FILES = /^(?:zoo\.cfg.*|data|log|contents\.txt)$/;
const CONFIGURATION = /^zoo\.cfg/;
/** The ports of the archived member and of its two peers. */
const PORTS_MAX = 10;
const SESSION_TIMEOUT_MS = 60_000;

/**
 * Archives the configuration, data and contents, with placeholders for the directory and the ports.
 * `ports` starts with the client port and the health port.
 */
export function keepHome(
  release: Release,
  name: KeptName,
  home: string,
  ports: readonly number[],
): void {
  rewriteConfiguration(home, (text) => {
    const named = text.replaceAll(home, HOME);
    return named.replace(/\b\d{5}\b/g, (number) => {
      const index = ports.indexOf(Number(number));
      return index < 0 ? number : `@PORT-${index}@`;
    });
  });
  const files = readdirSync(home).filter((file) => KEPT_FILES.test(file));
  const options = [
    '--exclude=zabra.lock',
    '--exclude=zabra.holder',
    '--owner=0',
    '--group=0',
    '--numeric-owner',
  ];
  mkdirSync(dirname(archiveOf(release, name)), { recursive: true });
  execFileSync('tar', ['-czf', archiveOf(release, name), '-C', home, ...options, ...files]);
}

export class KeptHome {
  readonly directory = mkdtempSync(join(tmpdir(), 'zabra-kept-'));
  readonly #ports: readonly number[];

  private constructor(ports: readonly number[]) {
    this.#ports = ports;
  }

  /** Unpacks a private copy that uses free ports; `close` removes it. */
  static async open(release: Release, name: KeptName): Promise<KeptHome> {
    const home = new KeptHome(await freePorts(PORTS_MAX));
    execFileSync('tar', ['-xzf', archiveOf(release, name), '-C', home.directory]);
    rewriteConfiguration(home.directory, (text) =>
      text
        .replaceAll(HOME, home.directory)
        .replace(PORT, (_, index: string) => String(home.#ports[Number(index)])),
    );
    return home;
  }

  /** Runs a server on this copy and returns its contents: the digest, then all znodes. */
  async read(kind: ServerKind): Promise<{ readonly contents: string; readonly log: string }> {
    const [clientPort, healthPort] = this.#ports as [number, number];
    const at = (name: string): string => join(this.directory, name);
    const server = new ServerProcess(kind, at('zoo.cfg'), at('server.log'), clientPort);
    // A member without a quorum can serve only in read-only mode.
    server.environment['SERVER_JVMFLAGS'] = '-Dreadonlymode.enabled=true';
    server.start();
    try {
      const options = { sessionTimeoutMs: SESSION_TIMEOUT_MS, readOnly: true, auth: [SUPER] };
      const client = await connect(`127.0.0.1:${clientPort}`, options);
      const { digest } = await readQuorum(healthPort);
      const znodes = await readContents(client);
      client.abandon();
      return { contents: `${digest}\n${znodes}`, log: server.log() };
    } finally {
      await server.end('SIGKILL');
    }
  }

  /** The contents that the original release reported. */
  contents(): string {
    return readFileSync(join(this.directory, CONTENTS), 'utf8');
  }

  close(): void {
    rmSync(this.directory, { recursive: true, force: true });
  }
}

function archiveOf(release: Release, name: KeptName): string {
  return join(KEPT, versionOf(release), `${name}.tgz`);
}

function rewriteConfiguration(home: string, change: (text: string) => string): void {
  for (const name of readdirSync(home).filter((file) => CONFIGURATION.test(file))) {
    const file = join(home, name);
    writeFileSync(file, change(readFileSync(file, 'utf8')));
  }
}
