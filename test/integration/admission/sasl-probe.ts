/**
 * The KDC and the JVM of `SaslProbe.java`, which all scenarios of a process share. Both start on
 * first use and exit with the process.
 */

import { spawn } from 'node:child_process';
import type { Socket } from 'node:net';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { Kdc, OTHER_REALM } from '../interop/kdc.ts';
import { classPathOf, ROOT, SHORT_LIVED_JVM } from '../process/server-process.ts';
import type { Outcome, Port } from './suite.ts';

export interface Credential {
  /** Logs in by Kerberos, with a ticket for `service` if that is not the port's own. */
  readonly principal?: string;
  readonly service?: string;
  /** Logs in by DIGEST-MD5. */
  readonly user?: string;
  readonly password?: string;
  readonly authzid?: string;
  /** Sends an `auth` request. */
  readonly scheme?: string;
  readonly auth?: string;
  /** The client counts as admitted only if it can read this znode. */
  readonly read?: string;
  readonly variant?:
    | 'abandoned'
    | 'encrypted'
    | 'garbage'
    | 'one-way'
    | 'replayed'
    | 'spnego'
    | 'twice';
}

export interface Target {
  readonly kind: Port;
  readonly port: number;
  /** The probe's own election address. */
  readonly address?: string;
}

const PRINCIPALS = [
  ...['zookeeper', 'zkquorum', 'learner', 'HTTP'].map((service) => `${service}/localhost`),
  ...['127.0.0.2', '127.0.0.3', 'elsewhere', 'LOCALHOST', 'localhost.', 'localhost/x'].map(
    (host) => `zkquorum/${host}`,
  ),
  'alice',
  'super',
  'zkquorum',
  'nn/node1',
  'dn/node1',
  'alice/admin',
  'a/b/c',
  'j.r.doe',
  'alice\\@corp',
  'alice\\@localhost',
  'localhost',
  ...['alice', 'super', 'nn/node1', 'zkquorum/localhost'].map((name) => `${name}@${OTHER_REALM}`),
];

let sharedKdc: Promise<Kdc> | null = null;
let sharedProbe: Promise<(line: string) => Promise<string>> | null = null;

export function probeKdc(): Promise<Kdc> {
  sharedKdc ??= Kdc.start(PRINCIPALS).then((kdc) => kdc.endWithProcess());
  return sharedKdc;
}

export async function probe(target: Target, credential: Credential): Promise<Outcome> {
  const { principal } = credential;
  const keytab = principal === undefined ? {} : { keytab: (await probeKdc()).keytabOf(principal) };
  const pairs = Object.entries({ ...target, ...credential, ...keytab });
  const line = pairs.map((pair) => pair.join('=')).join('\t');
  sharedProbe ??= startProbe();
  const outcome = await (await sharedProbe)(line);
  if (!/^(?:refused$|admitted)/.test(outcome)) throw new Error(`${line}: ${outcome}`);
  return outcome as Outcome;
}

async function startProbe(): Promise<(line: string) => Promise<string>> {
  const { configFile } = await probeKdc();
  const quiet = '-Dslf4j.internal.verbosity=ERROR';
  const options = [...SHORT_LIVED_JVM, quiet, `-Djava.security.krb5.conf=${configFile}`];
  const program = [
    '-cp',
    classPathOf('apache-3.9.5'),
    join(ROOT, 'test/integration/admission/SaslProbe.java'),
  ];
  const child = spawn('java', [...options, ...program], { stdio: ['pipe', 'pipe', 'inherit'] });
  const outcomes = createInterface({ input: child.stdout })[Symbol.asyncIterator]();
  const output = child.stdout as Socket;
  // The JVM exits when its stdin closes, and keeps this process alive only during an attempt.
  child.unref();
  (child.stdin as Socket).unref();
  return async (line) => {
    output.ref();
    child.stdin.write(`${line}\n`);
    const { value = 'the probe exited' } = await outcomes.next();
    output.unref();
    return value;
  };
}
