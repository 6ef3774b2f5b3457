/** A standalone server of this checkout or of an earlier release, in a directory of its own. */

import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import type * as client from '@zabra/client';
import { freePorts } from '#server/host/free-ports.test-kit.js';
import type { Release } from '../process/releases.ts';
import { rootOf, ServerProcess } from '../process/server-process.ts';

export type Version = 'zabra' | Release;
export type ClientLibrary = typeof client;

export class Standalone {
  readonly directory = mkdtempSync(join(tmpdir(), 'zabra-release-'));
  readonly configFile = join(this.directory, 'zoo.cfg');
  readonly address: string;
  readonly process: ServerProcess;

  private constructor(version: Version, port: number, lines: readonly string[]) {
    this.address = `127.0.0.1:${port}`;
    const own = [
      `dataDir=${this.directory}/data`,
      `clientPort=${port}`,
      'clientPortAddress=127.0.0.1',
    ];
    writeFileSync(
      this.configFile,
      [...own, 'preAllocSize=64', 'forceSync=no', ...lines, ''].join('\n'),
    );
    this.process = new ServerProcess(version, this.configFile, join(this.directory, 'log'), port);
  }

  /** Creates the server and its configuration file without starting it. */
  static async prepare(version: Version, lines: readonly string[] = []): Promise<Standalone> {
    const [port] = (await freePorts(1)) as [number];
    return new Standalone(version, port, lines);
  }

  static async start(version: Version, lines: readonly string[] = []): Promise<Standalone> {
    const server = await Standalone.prepare(version, lines);
    await server.start();
    return server;
  }

  async start(): Promise<void> {
    this.process.start();
    try {
      await this.process.waitUntilServing();
    } catch (cause) {
      const log = this.process.log();
      await this[Symbol.asyncDispose]();
      throw new Error(`${this.process.kind} does not serve:\n${log}`, { cause });
    }
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.process.end('SIGKILL');
    rmSync(this.directory, { recursive: true, force: true });
  }
}

/** A compiled module of a version, by its path below `packages`. */
export async function moduleOf<Module>(version: Version, path: string): Promise<Module> {
  return (await import(pathToFileURL(join(rootOf(version), 'packages', path)).href)) as Module;
}

/** The client library of a version. Despite the type, an earlier release lacks later additions. */
export function clientOf(version: Version): Promise<ClientLibrary> {
  return moduleOf(version, 'client/dist/index.js');
}
