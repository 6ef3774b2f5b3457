/**
 * One server for a scenario with certificates, and the files that it needs: PEM texts, and
 * keystores made by the tools that operators use.
 */

import { execFileSync } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import net from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Holder } from '#server/io/tls/certificates.test-kit.js';
import { type EnsembleOptions, TestEnsemble } from '../process/ensemble.ts';
import { SHORT_LIVED_JVM } from '../process/server-process.ts';
import { waitFor } from '../process/wait-for.ts';
import type { Server } from './suite.ts';

export const STORE_PASSWORD = 'secret1';

/** The key of the first holder, and the certificates of all. */
export function chainPem([own, ...issuers]: readonly Holder[]): string {
  return `${own?.keyAndCertificate() ?? ''}${issuers.map(({ pem }) => pem).join('')}`;
}

export class Files {
  readonly #directory = mkdtempSync(join(tmpdir(), 'zabra-admission-'));
  #count = 0;

  static async with(use: (files: Files) => Promise<void>): Promise<void> {
    const files = new Files();
    try {
      await use(files);
    } finally {
      rmSync(files.#directory, { recursive: true });
    }
  }

  pem(text: string): string {
    const file = this.name('pem');
    writeFileSync(file, text);
    return file;
  }

  name(ending: 'pem' | 'p12' | 'jks'): string {
    return join(this.#directory, `${++this.#count}.${ending}`);
  }

  /** `openssl pkcs12 -export`. */
  exported(pem: string, ...options: readonly string[]): string {
    const file = this.name('p12');
    const args = ['-in', this.pem(pem), '-out', file, '-passout', `pass:${STORE_PASSWORD}`];
    execFileSync('openssl', ['pkcs12', '-export', ...args, ...options], { stdio: 'pipe' });
    return file;
  }

  /** `keytool -importcert`, into a new or an existing store. */
  trusting(store: string, { pem }: Holder): string {
    const entry = ['-noprompt', '-alias', `trusted-${this.#count}`, '-file', this.pem(pem)];
    keytool(
      '-importcert',
      ...entry,
      '-keystore',
      store,
      '-storepass',
      STORE_PASSWORD,
      '-storetype',
      typeOf(store),
    );
    return store;
  }

  asJks(pkcs12: string): string {
    const file = this.name('jks');
    const from = ['-srckeystore', pkcs12, '-srcstorepass', STORE_PASSWORD];
    keytool(
      '-importkeystore',
      ...from,
      '-destkeystore',
      file,
      '-deststoretype',
      'JKS',
      '-deststorepass',
      STORE_PASSWORD,
    );
    return file;
  }
}

function typeOf(store: string): string {
  return store.endsWith('.jks') ? 'JKS' : 'PKCS12';
}

function keytool(...args: readonly string[]): void {
  const options = SHORT_LIVED_JVM.map((option) => `-J${option}`);
  execFileSync('keytool', [...options, ...args], { stdio: 'pipe' });
}

/** The lines of `zoo.cfg` for a keystore and a truststore. */
export function storeLines(prefix: string, keyStore: string, trustStore: string): string[] {
  return Object.entries({ keyStore, trustStore }).flatMap(([store, file]) => [
    `${prefix}${store}.location=${file}`,
    ...(file.endsWith('.pem') ? [] : [`${prefix}${store}.password=${STORE_PASSWORD}`]),
  ]);
}

/** Apache opens its secure port after the plain one serves. */
export async function waitForPort(port: number): Promise<void> {
  await waitFor(`a listener on port ${port}`, 30_000, async () => {
    const socket = net.connect(port, '127.0.0.1');
    const isOpen = await once(socket, 'connect').then(
      () => true,
      () => false,
    );
    socket.destroy();
    return isOpen;
  });
}

interface Launch extends Omit<EnsembleOptions, 'kinds'> {
  readonly myid?: number;
}

/** Starts a server and passes `use` whether it is serving; if it is not, it has exited. */
export async function withServer(
  kind: Server,
  { myid = 1, ...options }: Launch,
  use: (ensemble: TestEnsemble, isServing: boolean) => Promise<void>,
): Promise<void> {
  await TestEnsemble.run({ kinds: [kind], ...options }, async (ensemble) => {
    writeFileSync(join(ensemble.directory, 's1/data/myid'), `${myid}\n`);
    const [server] = ensemble.servers;
    server?.start();
    const state = await waitFor('the server to serve or exit', 90_000, () => {
      return server?.running ? server.mode() : 'exited';
    });
    await use(ensemble, state !== 'exited');
  });
}
