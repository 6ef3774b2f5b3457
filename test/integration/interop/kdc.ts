/**
 * Kdc: an MIT Kerberos key distribution center on loopback, with its own keytabs and configuration.
 * It stops with the test. It has two realms, and the default realm trusts the other.
 */

import { type ChildProcess, execFileSync, spawn } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { connect } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { freePorts } from '#server/host/free-ports.test-kit.js';
import { waitFor } from '../process/wait-for.ts';

export const REALM = 'TEST.LOCAL';
export const OTHER_REALM = 'OTHER.LOCAL';
const SBIN = '/usr/sbin';
const DEADLINE_MS = 10_000;

export class Kdc {
  readonly directory: string;
  readonly port: number;
  readonly #process: ChildProcess;

  private constructor(directory: string, port: number, child: ChildProcess) {
    this.directory = directory;
    this.port = port;
    this.#process = child;
  }

  /** The environment variables that a program needs to find this KDC. */
  get environment(): Readonly<Record<string, string>> {
    return environmentOf(this.directory);
  }

  get configFile(): string {
    return join(this.directory, 'krb5.conf');
  }

  /** Starts a KDC with a keytab for each principal; `keytabOf` returns their paths. */
  static async start(principals: readonly string[]): Promise<Kdc> {
    const directory = mkdtempSync(join(tmpdir(), 'zabra-kdc-'));
    const [port = 0] = await freePorts(1);
    writeConfiguration(directory, port);
    const env = { ...process.env, ...environmentOf(directory) };
    for (const realm of [REALM, OTHER_REALM]) {
      const isForeign = realm === OTHER_REALM;
      const own = principals.filter((name) => name.endsWith(`@${OTHER_REALM}`) === isForeign);
      const input = [
        `addprinc -pw trust krbtgt/${REALM}@${OTHER_REALM}`,
        ...own.map((name) => `addprinc -randkey ${name}`),
        ...own.map((name) => `ktadd -k ${keytabIn(directory, name)} ${name}`),
      ].join('\n');
      const create = ['create', '-s', '-P', 'master', '-r', realm];
      execFileSync(join(SBIN, 'kdb5_util'), create, { env, stdio: 'pipe' });
      execFileSync(join(SBIN, 'kadmin.local'), ['-r', realm], { env, input, stdio: 'pipe' });
    }
    const args = ['-n', '-r', REALM, '-r', OTHER_REALM];
    const child = spawn(join(SBIN, 'krb5kdc'), args, { env, stdio: 'ignore' });
    await waitFor('the key distribution centre', DEADLINE_MS, () => isListening(port));
    return new Kdc(directory, port, child);
  }

  /** Adds a principal that logs in with a password. */
  addUser(name: string, password: string): void {
    const env = { ...process.env, ...this.environment };
    const input = `addprinc -pw ${password} ${name}`;
    execFileSync(join(SBIN, 'kadmin.local'), ['-r', REALM], { env, input, stdio: 'pipe' });
  }

  keytabOf(principal: string): string {
    return keytabIn(this.directory, principal);
  }

  /** Returns a JAAS section for Java's Kerberos login module. */
  login(section: string, principal: string, more = ''): string {
    const options = `useKeyTab=true keyTab="${this.keytabOf(principal)}" storeKey=true ${more}`;
    const name = `principal="${principal}@${REALM}"`;
    return `${section} {
  com.sun.security.auth.module.Krb5LoginModule required ${options} useTicketCache=false ${name};
};
`;
  }

  /** Stops the KDC when this process exits, so that several tests can share it. */
  endWithProcess(): this {
    this.#process.unref();
    process.once('exit', () => this.end());
    return this;
  }

  end(): void {
    this.#process.kill();
    rmSync(this.directory, { recursive: true, force: true });
  }
}

function writeConfiguration(directory: string, port: number): void {
  const realms = (body: (realm: string) => string): string => {
    return [REALM, OTHER_REALM].map((realm) => ` ${realm} = {\n  ${body(realm)}\n }`).join('\n');
  };
  const files = (realm: string): string => {
    const base = join(directory, realm);
    // With a PAC the KDC issues no service tickets to a name that has an escaped slash.
    return `database_name = ${base}\n  key_stash_file = ${base}.stash\n  disable_pac = true`;
  };
  writeFileSync(
    join(directory, 'krb5.conf'),
    `[libdefaults]
 default_realm = ${REALM}
 dns_lookup_kdc = false
 dns_lookup_realm = false
 dns_canonicalize_hostname = false
 rdns = false
 udp_preference_limit = 1
[realms]
${realms(() => `kdc = 127.0.0.1:${port}`)}
[domain_realm]
 localhost = ${REALM}
[capaths]
 ${OTHER_REALM} = {
  ${REALM} = .
 }
`,
  );
  writeFileSync(
    join(directory, 'kdc.conf'),
    `[kdcdefaults]
 kdc_listen = ""
 kdc_tcp_listen = 127.0.0.1:${port}
[realms]
${realms(files)}
`,
  );
}

function isListening(port: number): Promise<boolean> {
  return new Promise((resolve) => {
    const socket = connect(port, '127.0.0.1', () => resolve(true));
    socket.once('error', () => resolve(false)).once('connect', () => socket.destroy());
  });
}

function environmentOf(directory: string): Readonly<Record<string, string>> {
  return {
    KRB5_CONFIG: join(directory, 'krb5.conf'),
    KRB5_KDC_PROFILE: join(directory, 'kdc.conf'),
    KRB5RCACHEDIR: directory,
  };
}

function keytabIn(directory: string, principal: string): string {
  return join(directory, `${encodeURIComponent(principal).replaceAll('%', '-')}.keytab`);
}
