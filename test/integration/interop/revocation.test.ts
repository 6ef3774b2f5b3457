/**
 * Checks that `ssl.crl` and `ssl.ocsp` admit and refuse the same clients as in Apache's server. The
 * certificates are a valid one, a revoked one, and one without a source of revocation status.
 */

import assert from 'node:assert/strict';
import { type ChildProcess, execFileSync, spawn } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { createServer, type Server } from 'node:http';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, before, describe, it } from 'node:test';
import { connect } from '@zabra/client';
import { freePorts } from '#server/host/free-ports.test-kit.js';
import { TestEnsemble } from '../process/ensemble.ts';
import type { ServerKind } from '../process/server-process.ts';

const NETTY = 'org.apache.zookeeper.server.NettyServerCnxnFactory';
const ADMISSION_MS_MAX = 10_000;
const REFUSAL_MS = 1500;

const directory = mkdtempSync(join(tmpdir(), 'zabra-revocation-'));
const at = (name: string): string => join(directory, name);

function openssl(...args: readonly string[]): void {
  execFileSync('openssl', args, { cwd: directory, stdio: 'pipe' });
}

function authority(listPort: number, servicePort: number): void {
  writeFileSync(
    at('ca.cnf'),
    `[ca]
default_ca = own
[own]
database = index.txt
serial = serial
crlnumber = crlnumber
new_certs_dir = .
default_md = sha256
default_days = 2
default_crl_days = 2
policy = policy
[policy]
commonName = supplied
[told]
subjectAltName = DNS:localhost,IP:127.0.0.1
crlDistributionPoints = URI:http://127.0.0.1:${listPort}/ca.crl
authorityInfoAccess = OCSP;URI:http://127.0.0.1:${servicePort}
[untold]
subjectAltName = DNS:localhost,IP:127.0.0.1
`,
  );
  writeFileSync(at('index.txt'), '');
  for (const name of ['serial', 'crlnumber']) writeFileSync(at(name), '1000\n');
  const key = ['-newkey', 'rsa:2048', '-nodes', '-keyout', 'ca.key', '-out', 'ca.pem'];
  openssl('req', '-x509', ...key, '-days', '2', '-subj', '/CN=Authority');
}

/** `name.pem`: a private key and its certificate. */
function issue(name: string, extensions: 'told' | 'untold'): void {
  const key = ['-newkey', 'rsa:2048', '-nodes', '-keyout', `${name}.key`];
  openssl('req', ...key, '-out', 'request', '-subj', `/CN=${name}`);
  const signer = [
    '-config',
    'ca.cnf',
    '-batch',
    '-notext',
    '-cert',
    'ca.pem',
    '-keyfile',
    'ca.key',
  ];
  openssl('ca', ...signer, '-in', 'request', '-out', `${name}.crt`, '-extensions', extensions);
  const [own, certificate] = [`${name}.key`, `${name}.crt`].map((file) => readFileSync(at(file)));
  writeFileSync(at(`${name}.pem`), `${own}${certificate}`);
}

describe('a revoked certificate', () => {
  let lists: Server;
  let service: ChildProcess;

  before(async () => {
    const [listPort = 0, servicePort = 0] = await freePorts(2);
    authority(listPort, servicePort);
    for (const name of ['server', 'good', 'revoked']) issue(name, 'told');
    issue('untold', 'untold');
    const signer = ['-config', 'ca.cnf', '-cert', 'ca.pem', '-keyfile', 'ca.key'];
    openssl('ca', ...signer, '-revoke', 'revoked.crt');
    openssl('ca', ...signer, '-gencrl', '-out', 'list.pem');
    openssl('crl', '-in', 'list.pem', '-outform', 'DER', '-out', 'ca.crl');
    lists = createServer((_request, response) => response.end(readFileSync(at('ca.crl'))));
    await new Promise<void>((resolve) => void lists.listen(listPort, '127.0.0.1', resolve));
    const files = ['-index', 'index.txt', '-CA', 'ca.pem', '-rsigner', 'ca.pem', '-rkey', 'ca.key'];
    const args = ['ocsp', '-port', `127.0.0.1:${servicePort}`, ...files];
    service = spawn('openssl', args, { cwd: directory, stdio: 'ignore' });
  });
  after(() => {
    lists.close();
    service.kill();
    rmSync(directory, { recursive: true, force: true });
  });

  /** Uses a shorter timeout when a refusal is expected, because the client keeps retrying. */
  async function isAdmitted(port: number, name: string): Promise<boolean> {
    const own = readFileSync(at(`${name}.pem`));
    const tls = { key: own, cert: own, ca: readFileSync(at('ca.pem')) };
    const connectTimeoutMs = name === 'good' ? ADMISSION_MS_MAX : REFUSAL_MS;
    const options = { tls, connectTimeoutMs, sessionTimeoutMs: 20_000 };
    return await connect(`localhost:${port}`, options).then(
      async (client) => {
        await client.close();
        return true;
      },
      () => false,
    );
  }

  for (const key of ['ssl.crl', 'ssl.ocsp']) {
    for (const kind of ['apache-3.9.5', 'zabra'] as const satisfies readonly ServerKind[]) {
      it(`is refused by ${kind} with ${key}`, async () => {
        const extra = [
          `serverCnxnFactory=${NETTY}`,
          'client.portUnification=true',
          'authProvider.1=org.apache.zookeeper.server.auth.X509AuthenticationProvider',
          `ssl.keyStore.location=${at('server.pem')}`,
          `ssl.trustStore.location=${at('ca.pem')}`,
          `${key}=true`,
        ];
        await TestEnsemble.run({ kinds: [kind], extra }, async (ensemble) => {
          await ensemble.start();
          const port = ensemble.servers[0]?.clientPort ?? 0;
          const admitted = [];
          for (const name of ['good', 'revoked', 'untold']) {
            if (await isAdmitted(port, name)) admitted.push(name);
          }
          assert.deepEqual(admitted, ['good']);
        });
      });
    }
  }
});
