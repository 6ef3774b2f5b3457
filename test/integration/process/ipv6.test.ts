/**
 * Tests three IPv6-only members that each write the addresses differently. They use TLS with one
 * shared certificate that names no host, as set up from Apache's guide. After a reconfiguration,
 * members restart from their original `zoo.cfg`, as they do when it is generated from a template.
 */

import assert from 'node:assert/strict';
import { createHash } from 'node:crypto';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, it } from 'node:test';
import { connect, type Identity } from '@zabra/client';
import { freePorts } from '#server/host/free-ports.test-kit.js';
import { Authority, CN } from '#server/io/tls/certificates.test-kit.js';
import { PATIENT } from './ensemble.ts';
import { ServerProcess } from './server-process.ts';
import { waitFor } from './wait-for.ts';

const DEADLINE_MS = 60_000;
const PORTS_PER_SERVER = 4;
const SIDS = [1, 2, 3] as const;
/** Three spellings of the same address. */
const SPELLED = ['[::1]', '[0:0:0:0:0:0:0:1]', '[0000::0001]'] as const;
const SUPER: Identity = { scheme: 'digest', auth: 'super:secret' };
const SUPER_DIGEST = `super:${createHash('sha1').update(SUPER.auth).digest('base64')}`;

class Ensemble {
  readonly directory = mkdtempSync(join(tmpdir(), 'zabra-ipv6-'));
  readonly servers: readonly ServerProcess[];
  readonly #ports: readonly number[];

  constructor(ports: readonly number[]) {
    this.#ports = ports;
    const authority = new Authority();
    this.#write('member.pem', authority.issue({ subject: [[CN, 'zookeeper']] }));
    this.#write('ca.pem', authority.pem);
    this.servers = SIDS.map((sid) => {
      const configFile = join(this.directory, `${sid}`, 'zoo.cfg');
      mkdirSync(join(this.directory, `${sid}`, 'data'), { recursive: true });
      this.#write(`${sid}/data/myid`, `${sid}\n`);
      const log = join(this.directory, `${sid}.log`);
      return new ServerProcess('zabra', configFile, log, this.#port(sid, 0));
    });
  }

  get connectString(): string {
    return SIDS.map((sid) => `[::1]:${this.#port(sid, 0)}`).join(',');
  }

  line(sid: number, host = '[::1]', role = 'participant'): string {
    const [client, quorum, election] = [0, 1, 2].map((which) => this.#port(sid, which));
    return `server.${sid}=${host}:${quorum}:${election}:${role};${host}:${client}`;
  }

  /** Starts the server from its original configuration. */
  start(sid: number): void {
    const lines = [
      `dataDir=${join(this.directory, `${sid}`, 'data')}`,
      'tickTime=500',
      'initLimit=40',
      'syncLimit=20',
      'reconfigEnabled=true',
      `DigestAuthenticationProvider.superDigest=${SUPER_DIGEST}`,
      `zabra.healthPort=${this.#port(sid, 3)}`,
      'sslQuorum=true',
      `ssl.quorum.keyStore.location=${join(this.directory, 'member.pem')}`,
      `ssl.quorum.trustStore.location=${join(this.directory, 'ca.pem')}`,
      ...PATIENT,
      ...SIDS.map((other) => this.line(other, SPELLED[sid - 1])),
    ];
    this.#write(`${sid}/zoo.cfg`, `${lines.join('\n')}\n`);
    this.servers[sid - 1]?.start();
  }

  /** Checks that the server's probe reports ready and that a client can write through it. */
  async serves(sid: number): Promise<void> {
    await waitFor(`server ${sid} to be ready`, DEADLINE_MS, async () => {
      const response = await fetch(`http://[::1]:${this.#port(sid, 3)}/quorum`).catch(() => null);
      return response?.status === 200;
    });
    const zk = await connect(`[::1]:${this.#port(sid, 0)}`, { sessionTimeoutMs: 20_000 });
    await zk.create('/written-', `by ${sid}`, { sequential: true });
    await zk.close();
  }

  async end(hasFailed: boolean): Promise<void> {
    for (const server of hasFailed ? this.servers : []) {
      process.stderr.write(`--- ${server.logFile}\n${server.log().slice(-8000)}\n`);
    }
    await Promise.all(this.servers.map((server) => server.end('SIGKILL')));
    rmSync(this.directory, { recursive: true });
  }

  #port(sid: number, which: number): number {
    return this.#ports[(sid - 1) * PORTS_PER_SERVER + which] as number;
  }

  #write(name: string, text: string): void {
    writeFileSync(join(this.directory, name), text);
  }
}

describe('an IPv6-only ensemble with TLS between its members', () => {
  it('serves, is reconfigured, and serves after restarts from the original zoo.cfg', async () => {
    const ensemble = new Ensemble(await freePorts(SIDS.length * PORTS_PER_SERVER));
    let hasFailed = true;
    try {
      for (const sid of SIDS) ensemble.start(sid);
      for (const sid of SIDS) await ensemble.serves(sid);
      const operator = await connect(ensemble.connectString, {
        sessionTimeoutMs: 20_000,
        auth: [SUPER],
      });
      await operator.reconfig({ joining: [ensemble.line(1, '[::1]', 'observer')] });
      await operator.close();
      // Restart one at a time, while the others use the new configuration.
      for (const sid of SIDS) {
        await ensemble.servers[sid - 1]?.end('SIGTERM');
        ensemble.start(sid);
        await ensemble.serves(sid);
      }
      const reader = await connect(ensemble.connectString, { sessionTimeoutMs: 20_000 });
      const { children } = await reader.getChildren('/');
      await reader.close();
      assert.equal(children.length, 1 + 2 * SIDS.length);
      hasFailed = false;
    } finally {
      await ensemble.end(hasFailed);
    }
  });
});
