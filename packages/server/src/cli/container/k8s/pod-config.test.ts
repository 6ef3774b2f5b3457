/** Tests the zoo.cfg of pods: initial members, joiners, observers and stored member lists. */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import path from 'node:path';
import { afterEach, beforeEach, describe, it } from 'node:test';
import { readBase } from '../../../host/config-parts.ts';
import { makeDirectory } from '../../../host/program.test-kit.ts';
import { ownLine, type PodPlan, podIdentity, podZooCfg } from './pod-config.ts';
import { preparePod } from './pod-start.ts';
import { adminLogin } from './super-user.ts';

const PLAN: PodPlan = {
  name: 'zk-0',
  domain: 'zk-hs.default.svc.cluster.local',
  memberSet: '',
  memberCount: 3,
  firstOrdinal: 0,
  firstId: 1,
  role: 'participant',
  clientPort: 2181,
  quorumPort: 2888,
  electionPort: 3888,
};
const BASE = '# For all pods.\ndataDir=/data\ntickTime=2000\n';
const lineOf = (id: number, role = 'participant', name = `zk-${id - 1}`): string =>
  `server.${id}=${name}.zk-hs.default.svc.cluster.local:2888:3888:${role};2181\n`;
const SEEDS = lineOf(1) + lineOf(2) + lineOf(3);

describe('podZooCfg', () => {
  const listed = { file: '/conf/zoo.cfg.dynamic.100000007', text: lineOf(1) + lineOf(2) };
  const rows: readonly (readonly [string, Partial<PodPlan>, typeof listed | null, string])[] = [
    ['names the first members on each of them', { name: 'zk-2' }, null, SEEDS],
    [
      'begins with the first pod that the set has',
      { name: 'zk-3', firstOrdinal: 1 },
      null,
      lineOf(2) + lineOf(3) + lineOf(4),
    ],
    ['names a pod above them as well', { name: 'zk-4' }, null, SEEDS + lineOf(5)],
    [
      'goes by what the ensemble left',
      { name: 'zk-1' },
      listed,
      `dynamicConfigFile=${listed.file}\n`,
    ],
    [
      'adds a pod that the ensemble has removed, to follow',
      { name: 'zk-2' },
      listed,
      `zabra.formerConfigFile=${listed.file}\n${SEEDS}`,
    ],
    [
      'names an observer of another set beside the members',
      { name: 'zk-observer-1', memberSet: 'zk', firstId: 101, role: 'observer' },
      null,
      SEEDS + lineOf(102, 'observer', 'zk-observer-1'),
    ],
    [
      'has no plain client port when there is to be none',
      { memberCount: 1, clientPort: 0, domain: '' },
      null,
      'zabra.secureOnly=true\nserver.1=zk-0:2888:3888:participant\n',
    ],
    [
      'K1: keeps the plain port closed although the list has it',
      { clientPort: 0 },
      listed,
      `zabra.secureOnly=true\ndynamicConfigFile=${listed.file}\n`,
    ],
    [
      'opens the plain port although the list lacks it',
      {},
      { ...listed, text: 'server.1=zk-0:2888:3888:participant\n' },
      `clientPort=2181\ndynamicConfigFile=${listed.file}\n`,
    ],
  ];
  for (const [name, change, left, wanted] of rows) {
    it(name, () => {
      assert.equal(podZooCfg(BASE, { ...PLAN, ...change }, left), BASE + wanted);
    });
  }

  it('rejects member settings in the configuration that all pods share', () => {
    for (const line of ['server.1=a:1:2;3', 'clientPort=2181', 'dynamicConfigFile=/x']) {
      assert.throws(() => podZooCfg(`${BASE}${line}\n`, PLAN, null), /members and the client port/);
    }
  });

  it('derives the pod identity from its name, or explains an invalid name', () => {
    assert.deepEqual(podIdentity({ ...PLAN, name: 'my-zk-12' }), {
      set: 'my-zk',
      ordinal: 12,
      id: 13,
    });
    assert.equal(`${ownLine({ ...PLAN, name: 'zk-3' })}\n`, lineOf(4));
    for (const name of ['zk', 'zk-', 'zk-254', 'zk-x', '-1']) {
      assert.throws(() => podIdentity({ ...PLAN, name }), new RegExp(`host name is "${name}"`));
    }
  });
});

describe('preparePod', () => {
  let root = '';
  beforeEach(() => (root = makeDirectory()));
  afterEach(() => fs.rmSync(root, { recursive: true }));
  const at = (name: string): string => path.join(root, name);
  const prepare = (
    change: Partial<PodPlan> = {},
    environment: NodeJS.ProcessEnv = {},
    more = '',
    password = 'password',
  ): string[] => {
    fs.writeFileSync(at('base'), `dataDir=${at('data')}\n${more}`);
    fs.writeFileSync(at('password'), 'secret\n');
    const plan = { ...PLAN, ...change };
    const files = { config: at('base'), home: root, adminPasswordFile: at(password) };
    return preparePod({ plan, ...files, environment, memoryLimitBytes: 512 * 1024 ** 2 });
  };

  it('writes myid and zoo.cfg, and stores the password as a digest', () => {
    const args = prepare();
    const [property, file = ''] = args;
    assert.equal(
      property,
      '-Dzookeeper.DigestAuthenticationProvider.superDigest=super:lK75jTNcA+U9vtVEw5vB51mj/w4=',
    );
    assert.equal(file, at('conf/zoo.cfg'));
    assert.equal(fs.readFileSync(at('data/myid'), 'latin1'), '1\n');
    assert.equal(fs.readFileSync(file, 'latin1'), `dataDir=${at('data')}\n${SEEDS}`);
    assert.deepEqual(fs.readdirSync(at('conf')), ['zoo.cfg'], 'nothing is left aside');
  });

  it('writes the keys of ZOO_CFG_ variables', () => {
    const file = prepare({}, { ZOO_CFG_enforce_auth_enabled: 'true' }).at(-1) ?? '';
    assert.match(fs.readFileSync(file, 'latin1'), /^enforce\.auth\.enabled=true$/m);
  });

  it('keeps the last member list of a removed pod across restarts', () => {
    prepare({ name: 'zk-2' });
    fs.writeFileSync(at('conf/zoo.cfg.dynamic.100000007'), lineOf(1));
    fs.appendFileSync(at('conf/zoo.cfg'), 'dynamicConfigFile=zoo.cfg.dynamic.100000007\n');
    for (let start = 0; start < 3; start++) {
      const text = fs.readFileSync(prepare({ name: 'zk-2' }).at(-1) ?? '', 'latin1');
      assert.deepEqual(text.match(/^server\.\d/gm), ['server.1', 'server.3']);
    }
  });

  it('refuses to start after dataLogDir has changed, until the log is moved', () => {
    prepare();
    for (const name of ['data', 'log']) fs.mkdirSync(at(`${name}/version-2`), { recursive: true });
    for (const name of ['snapshot.0', 'log.1']) fs.writeFileSync(at(`data/version-2/${name}`), '');
    const moved = () => prepare({}, {}, `dataLogDir=${at('log')}\n`);
    assert.throws(moved, /Cannot start with the log in/);
    fs.renameSync(at('data/version-2/log.1'), at('log/version-2/log.1'));
    moved();
  });

  it('K2: takes the keys for SASL from variables, unless the configuration sets them', () => {
    const variables = { ZOO_ENABLE_AUTH: 'yes', ZOO_SERVER_USERS: 'u', ZOO_SERVER_PASSWORDS: 'p' };
    const required = (more: string) =>
      fs.readFileSync(prepare({}, variables, more).at(-1) ?? '', 'latin1').match(/SASLAuth=\w+/g);
    assert.deepEqual(required(''), ['SASLAuth=true']);
    assert.deepEqual(required('sessionRequireClientSASLAuth=false\n'), ['SASLAuth=false']);
  });

  const SHA_256 = '9G89T5kjywNvEetHMAzwrFUtI1u8MzPGwK8/4Ue6/hA=';
  const digests = [
    ['', {}, 'AzWYF9Xl4BLwZubhHLFUg7CFEfU='],
    ['DigestAuthenticationProvider.digestAlg=SHA-256\n', {}, SHA_256],
    ['', { JVMFLAGS: '-Dzookeeper.DigestAuthenticationProvider.digestAlg=SHA-256' }, SHA_256],
  ] as const;
  for (const [more, environment, wanted] of digests) {
    it(`computes the digest of "pässword" as the server does: ${wanted}`, () => {
      fs.writeFileSync(at('admin'), 'pässword\n');
      const [property] = prepare({}, environment, more, 'admin');
      assert.equal(property?.replace(/^.*superDigest=/, ''), `super:${wanted}`);
      assert.equal(adminLogin(at('admin')), 'super:pässword');
    });
  }

  it('treats an empty password as unset', () => {
    fs.writeFileSync(at('admin'), '\n');
    assert.deepEqual(prepare({}, {}, '', 'admin'), [at('conf/zoo.cfg')]);
    assert.equal(adminLogin(at('admin')), null);
    assert.equal(adminLogin(at('none')), null);
  });

  it('rejects a memory setting above the limit, and writes nothing', () => {
    const limit = /: the memory limit is 512M$/;
    assert.throws(() => prepare({}, { JVMFLAGS: '-Xmx1g' }), limit);
    assert.throws(() => prepare({}, { SERVER_JVMFLAGS: '-Xmx1g -Xmx513m' }), limit);
    assert.throws(() => prepare({}, {}, 'zabra.memory=1g\n'), {
      message: 'Cannot use "zabra.memory=1g": the memory limit is 512M',
    });
    assert.deepEqual(fs.readdirSync(root).toSorted(), ['base', 'password']);
    prepare({}, { SERVER_JVMFLAGS: '-Xmx512m' }, 'zabra.memory=512m\n');
  });

  it('applies a new configuration and keeps the member list', () => {
    prepare();
    const list = at('conf/zoo.cfg.dynamic.100000007');
    fs.writeFileSync(list, lineOf(1) + lineOf(2));
    fs.writeFileSync(at('conf/zoo.cfg'), `dataDir=old\ndynamicConfigFile=${list}\n`);
    prepare();
    assert.equal(
      fs.readFileSync(at('conf/zoo.cfg'), 'latin1'),
      `dataDir=${at('data')}\ndynamicConfigFile=${list}\n`,
    );
  });

  it('rejects an empty member list', () => {
    prepare();
    const list = at('conf/zoo.cfg.dynamic.100000007');
    fs.writeFileSync(at('conf/zoo.cfg'), `dataDir=old\ndynamicConfigFile=${list}\n`);
    for (const text of ['', '# server.1=a\n', 'group.1=1\n']) {
      fs.writeFileSync(list, text);
      assert.throws(() => prepare(), /100000007", .* has no server line\. Copy this file/);
    }
    fs.writeFileSync(list, 'server.1 : a:2888:3888\r\nserver.2=b:2888:3888\r\n');
    fs.rmSync(at('data/myid'));
    prepare({ name: 'zk-2' });
    const written = fs.readFileSync(at('conf/zoo.cfg'), 'latin1');
    assert.match(written, /^server\.1=a:2888:3888\nserver\.2=b:2888:3888\nserver\.3=zk-2/m);
  });

  it('concatenates the files of a directory in name order', () => {
    fs.mkdirSync(at('parts'));
    fs.mkdirSync(at('parts/..data'));
    fs.writeFileSync(at('parts/zoo.cfg'), 'dataDir=/data');
    fs.writeFileSync(at('parts/tls.cfg'), 'sslQuorum=true\n');
    fs.writeFileSync(at('parts/README'), 'not meant');
    assert.equal(readBase(at('parts')), 'sslQuorum=true\ndataDir=/data\n');
    assert.throws(() => readBase(at('parts/..data')), /has no \*\.cfg files/);
    assert.throws(() => readBase(at('none')), /Cannot read/);
  });

  it('never uses the volume of another pod', () => {
    prepare();
    assert.throws(() => prepare({ name: 'zk-1' }), /Cannot start server 2: .*to server 1\. Give/);
    assert.equal(fs.readFileSync(at('data/myid'), 'latin1'), '1\n');
  });
});
