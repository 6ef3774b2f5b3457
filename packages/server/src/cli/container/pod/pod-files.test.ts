/** Compares a pod's files with the tutorial's listings, and tests the effect of each flag. */

import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { describe, it } from 'node:test';
import { fileURLToPath } from 'node:url';
import { podIdentity } from './pod-identity.ts';
import { podFiles } from './pod-main.ts';
import { POD_OPTIONS, type PodSettings, podFlags, podUsage, readOptions } from './pod-options.ts';
import { TUTORIAL_FLAGS } from './tutorial-flags.test-kit.ts';

const GOLDEN = new URL('../../../../../../test/golden/kubernetes/', import.meta.url);
const HOST = { short: 'zk-1', domain: 'zk-hs.default.svc.cluster.local' };

function settingsOf(flags: readonly string[]): PodSettings {
  const words = podFlags(flags);
  assert.ok(words !== null);
  return readOptions(words);
}

/** All three files, as one text. */
function written(flags: readonly string[]): string {
  const settings = settingsOf(flags);
  const identity = podIdentity(HOST, settings.servers, 0);
  return Object.values(podFiles(settings, identity, settings.heap)).join('');
}

/** The added lines, followed by the removed lines. */
function difference(before: string, after: string): readonly string[] {
  const old = before.split('\n');
  const now = after.split('\n');
  const gone = old.filter((line) => !now.includes(line)).map((line) => `-${line}`);
  return [...now.filter((line) => !old.includes(line)), ...gone];
}

/** The changes that each flag makes to the default files of a single server. */
const FLAGS: readonly [flag: string, changes: readonly string[]][] = [
  [
    '--servers=2',
    [
      'server.1=zk-0.zk-hs.default.svc.cluster.local:2888:3888',
      'server.2=zk-1.zk-hs.default.svc.cluster.local:2888:3888',
    ],
  ],
  ['--data_dir=/d', ['dataDir=/d', '-dataDir=/var/lib/zookeeper/data']],
  ['--data_log_dir=/l', ['dataLogDir=/l', '-dataLogDir=/var/lib/zookeeper/log']],
  ['--log_dir=/o', ['ZOO_LOG_DIR=/o', '-ZOO_LOG_DIR=/var/log/zookeeper']],
  ['--conf_dir=/c', []],
  ['--client_port=2182', ['clientPort=2182', '-clientPort=2181']],
  ['--election_port=3889', []],
  ['--server_port=2889', []],
  [
    '--tick_time=1000',
    [
      'tickTime=1000',
      'minSessionTimeout=2000',
      'maxSessionTimeout=20000',
      '-tickTime=2000',
      '-minSessionTimeout=4000',
      '-maxSessionTimeout=40000',
    ],
  ],
  ['--init_limit=20', ['initLimit=20', '-initLimit=10']],
  ['--sync_limit=9', ['syncLimit=9', '-syncLimit=5']],
  ['--heap=1G', ['JVMFLAGS="-Xmx1G -Xms1G"', '-JVMFLAGS="-Xmx2G -Xms2G"']],
  ['--max_client_cnxns=0', ['maxClientCnxns=0', '-maxClientCnxns=60']],
  ['--snap_retain_count=7', ['autopurge.snapRetainCount=7', '-autopurge.snapRetainCount=3']],
  ['--purge_interval=12', ['autopurge.purgeInterval=12', '-autopurge.purgeInterval=0']],
  ['--max_session_timeout=50000', ['maxSessionTimeout=50000', '-maxSessionTimeout=40000']],
  ['--min_session_timeout=5000', ['minSessionTimeout=5000', '-minSessionTimeout=4000']],
  ['--log_level=warn', ['zookeeper.console.threshold=WARN', '-zookeeper.console.threshold=INFO']],
  ['--log_format=json', []],
];

describe('the files of a pod', () => {
  it('match the tutorial byte for byte for its flags', () => {
    const settings = settingsOf(TUTORIAL_FLAGS);
    const golden = (name: string) => readFileSync(fileURLToPath(new URL(name, GOLDEN)), 'utf8');
    const files = podFiles(settings, podIdentity(HOST, 3, 0), settings.heap);
    for (const name of ['zoo.cfg', 'java.env', 'log4j.properties']) {
      assert.equal(files[name], golden(name));
    }
  });

  for (const [flag, changes] of FLAGS) {
    it(`change with ${flag} in ${changes.length} lines`, () => {
      assert.deepEqual(difference(written([]), written([flag])), changes);
    });
  }

  it('have the quorum and election ports in the server lines', () => {
    const lines = written(['--servers=2', '--server_port=1', '--election_port=2']);
    assert.match(lines, /^server\.2=zk-1\.zk-hs\.default\.svc\.cluster\.local:1:2$/m);
  });

  it('are tested with every flag', () => {
    const flags = Object.values(POD_OPTIONS).map(({ flag }) => flag);
    const tried = FLAGS.map(([flag]) => flag.slice(2).split('=', 1)[0]);
    assert.deepEqual(tried.toSorted(), flags.toSorted());
    for (const flag of flags) assert.ok(podUsage().includes(`    --${flag}=`));
  });
});

const REFUSALS: readonly [flags: string, message: RegExp][] = [
  ['--replicas=3', /^Unknown option --replicas=3: see start-zookeeper -h$/],
  ['-x', /^Unknown option -x: see/],
  ['--servers', /^Cannot read "--servers": expected --servers=VALUE$/],
  ['servers=3', /^Unknown argument servers=3: see/],
  ['--servers=0', /^Cannot read "--servers=0": expected a number from 1 to 255$/],
  ['--servers=', /"--servers=": expected a number/],
  ['--client_port=65536', /expected a number from 1 to 65535$/],
  ['--tick_time=2s', /"--tick_time=2s": expected a number/],
  ['--heap=lots', /^Cannot read "--heap=lots": expected bytes, like 512M or 2G$/],
  ['--heap=0M', /expected bytes/],
  ['--log_level=LOUD', /expected one of FATAL, ERROR, WARN, INFO, DEBUG, TRACE$/],
  ['--log_format=xml', /expected log4j or json$/],
  ['--data_dir=data', /"--data_dir=data": expected an absolute path/],
  ['--data_dir=/a\ndataDir=/b', /expected an absolute path/],
  ['--log_dir=/$(reboot)', /expected an absolute path/],
  ['--client_port=2888', /^Cannot use ports 2888, 2888 and 3888 .* two are the same$/],
  ['--min_session_timeout=50000', /^Cannot use session timeouts from 50000 to 40000 ms/],
];

describe('podFlags and readOptions', () => {
  for (const [flag, message] of REFUSALS) {
    it(`reject ${JSON.stringify(flag)} with a one-line error`, () => {
      assert.throws(() => settingsOf([flag]), { message, exitCode: 1 });
    });
  }

  it('use the last of repeated flags, and give priority to the help flag', () => {
    assert.equal(settingsOf(['--servers=3', '--servers=5']).servers, 5);
    assert.equal(podFlags(['--servers=3', '-h']), null);
    assert.equal(podFlags(['--help', '--unknown', '--servers']), null);
  });

  it('take a value after the first "=", or as the next argument', () => {
    assert.equal(settingsOf(['--data_dir=/a=b']).dataDir, '/a=b');
    assert.deepEqual(settingsOf(['--servers', '3']), settingsOf(['--servers=3']));
    assert.throws(() => settingsOf(['--heap', '--servers=3']), /expected --heap=VALUE$/);
  });
});
