/** Checks that an invalid configuration gives a clear one-line error and a nonzero exit status. */

import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, it } from 'node:test';
import { ROOT } from './server-process.ts';

interface BadConfig {
  readonly name: string;
  readonly lines: readonly string[];
  /** The contents of the myid file; null to omit the file. */
  readonly myid: string | null;
  /** A logback configuration to write next to zoo.cfg. */
  readonly logback?: string;
  /** The pattern that the error line must match. */
  readonly reason: RegExp;
}

const KEYSTORE = join(ROOT, 'test/golden/keystores/RSA.p12');
const AUDITOR = `<configuration>
<appender name="A" class="ch.qos.logback.core.FileAppender">
  <file>/proc/none/audit.log</file>
</appender>
<logger name="org.apache.zookeeper.audit.Slf4jAuditLogger"><appender-ref ref="A"/></logger>
<root level="INFO"/>
</configuration>
`;
const TWO = ['server.1=127.0.0.1:1:2', 'server.2=127.0.0.1:3:4'];

const CASES: readonly BadConfig[] = [
  { name: 'an own id that is not in the list', lines: TWO, myid: '3', reason: /\b3\b/ },
  { name: 'a missing myid', lines: TWO, myid: null, reason: /myid/ },
  { name: 'a myid that is no number', lines: TWO, myid: 'one', reason: /one/ },
  { name: 'a bad number', lines: ['clientPort=21x81'], myid: null, reason: /21x81/ },
  {
    name: 'a malformed server line',
    lines: ['server.1=127.0.0.1', 'server.2=127.0.0.1:3:4'],
    myid: '1',
    reason: /server\.1|127/,
  },
  {
    name: 'an address without a client port',
    lines: ['clientPortAddress=127.0.0.1'],
    myid: null,
    reason: /clientPort/,
  },
  {
    name: 'a wrong password of a keystore',
    lines: [
      'secureClientPort=1',
      'ssl.clientAuth=none',
      `ssl.keyStore.location=${KEYSTORE}`,
      'ssl.keyStore.password=wrong',
    ],
    myid: null,
    reason: /^Unexpected.*RSA\.p12" \(ssl\.keyStore\.location\): the password is wrong/,
  },
  {
    name: 'an audit log that cannot be written',
    lines: ['clientPort=1', 'audit.enable=true'],
    myid: null,
    logback: AUDITOR,
    reason: /Cannot write the audit log: .*\/proc\/none/,
  },
];

function startForeground(file: string): { status: number | null; stderr: string } {
  const script = join(ROOT, 'bin/zkServer.sh');
  return spawnSync('bash', [script, 'start-foreground', file], {
    encoding: 'utf8',
    timeout: 20_000,
  });
}

describe('a server with an invalid configuration', () => {
  for (const { name, lines, myid, logback, reason } of CASES) {
    it(`exits with a clear one-line error on ${name}`, () => {
      const directory = mkdtempSync(join(tmpdir(), 'zabra-test-'));
      try {
        if (myid !== null) writeFileSync(join(directory, 'myid'), myid);
        if (logback !== undefined) writeFileSync(join(directory, 'logback.xml'), logback);
        const file = join(directory, 'zoo.cfg');
        const text = [`dataDir=${directory}`, 'initLimit=5', 'syncLimit=2', ...lines].join('\n');
        writeFileSync(file, `${text}\n`);
        const { status, stderr } = startForeground(file);
        assert.notEqual(status, 0);
        assert.notEqual(status, null);
        assert.equal(stderr.split('\n').filter((line) => reason.test(line)).length, 1, stderr);
      } finally {
        rmSync(directory, { recursive: true, force: true });
      }
    });
  }

  it('exits with a clear error if the file does not exist', () => {
    const { status, stderr } = startForeground('/nonexistent.cfg');
    assert.notEqual(status, 0);
    assert.match(stderr, /nonexistent\.cfg/);
  });
});
