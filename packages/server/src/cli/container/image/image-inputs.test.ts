/** Tests that every variable takes effect, is refused, or is named in the log. */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import { describe, it } from 'node:test';
import { isKnownKey } from '../../../config/config-values.ts';
import { propertiesOf } from '../../../config/jvm-flags.ts';
import { parseProperties } from '../../../config/properties-file.ts';
import type { Variables } from '../pod/pod-options.ts';
import { configOf, REQUIRED } from './image.test-kit.ts';
import { IMAGES, type ImageName, INPUTS, type Input, PREFIXES } from './image-inputs.ts';
import { noticeLines } from './image-notices.ts';

const NAMES = Object.keys(IMAGES) as ImageName[];
const ROOT = new URL('../../../../../../', import.meta.url);
const SASL = { ZOO_ENABLE_AUTH: 'yes', ZOO_SERVER_USERS: 'u', ZOO_SERVER_PASSWORDS: 'p' };
const QUORUM_SASL = {
  ZOO_ENABLE_QUORUM_AUTH: 'yes',
  ZOO_QUORUM_SERVER_USERS: 'u',
  ZOO_QUORUM_SERVER_PASSWORDS: 'p',
  ZOO_QUORUM_LEARNER_USER: 'u',
  ZOO_QUORUM_LEARNER_PASSWORD: 'p',
};

/** The variables that turn on the feature that a variable belongs to. */
const FEATURES: readonly (readonly [RegExp, Variables])[] = [
  [/^ZOO_TLS_QUORUM/, { ZOO_TLS_QUORUM_ENABLE: 'yes', ZOO_TLS_QUORUM_KEYSTORE_FILE: 'k' }],
  [/^ZOO_TLS/, { ZOO_TLS_CLIENT_ENABLE: 'yes', ZOO_TLS_CLIENT_KEYSTORE_FILE: 'k' }],
  [/^ZOO_QUORUM/, QUORUM_SASL],
  [/^ZOO_(SERVER_(USERS|PASS)|CLIENT)/, { ...SASL, ZOO_CLIENT_USER: 'u' }],
  [/^ZOO_PROMETHEUS/, { ZOO_ENABLE_PROMETHEUS_METRICS: 'yes' }],
  [/^ALLOW_EMPTY/, { ALLOW_ANONYMOUS_LOGIN: '', ALLOW_EMPTY_PASSWORD: 'yes' }],
];

/** The files and flags without the log lines, or the error. */
function effectOf(variables: Variables, image: ImageName): unknown {
  try {
    return { ...configOf(variables, image), notices: [] };
  } catch (error) {
    return (error as Error).message;
  }
}

function reported(variables: Variables, image: ImageName): string[] {
  return configOf(variables, image).notices.map(({ level, subject }) => `${level} ${subject}`);
}

function inputsOf(image: ImageName, ...actions: readonly Input['action'][]): Input[] {
  return INPUTS.filter((input) => input.images.includes(image) && actions.includes(input.action));
}

for (const image of NAMES) {
  describe(`C1: each variable of ${IMAGES[image].title}`, () => {
    it('that is honored changes the configuration', () => {
      for (const input of inputsOf(image, 'key', 'switch', 'flags', 'code')) {
        const name = input.name.replace('*', 'x');
        const [, feature = {}] = FEATURES.find(([names]) => names.test(name)) ?? [];
        const changed = effectOf({ ...feature, [name]: '7' }, image);
        assert.notDeepEqual(changed, effectOf(feature, image), name);
      }
    });

    it('that sets a key sets one that the server knows', () => {
      for (const { name, detail } of inputsOf(image, 'key', 'switch')) {
        assert.ok(isKnownKey(detail), name);
        if (name.includes('AUTH_PROVIDER')) continue;
        assert.equal(
          parseProperties(configOf({ [name]: '7' }, image).zooCfg).get(detail),
          '7',
          name,
        );
      }
    });

    it('that has JVM flags passes on its properties', () => {
      for (const { name } of inputsOf(image, 'flags')) {
        const { server, shared } = configOf({ [name]: '-Xss1m -Da=b' }, image).flags;
        assert.equal(propertiesOf([...server, ...shared]).get('a'), 'b', name);
        assert.deepEqual(reported({ [name]: '-Xss1m -Da=b' }, image), ['INFO -Xss1m']);
      }
    });

    it('that is ignored is logged, and one that is refused is named', () => {
      for (const input of inputsOf(image, 'ignored')) {
        const name = input.name.replace('*', 'x');
        assert.deepEqual(reported({ [name]: '7' }, image), [`INFO ${name}`]);
      }
      for (const { name } of inputsOf(image, 'refused')) {
        assert.throws(() => configOf({ [name]: '7' }, image), new RegExp(name));
      }
    });

    it('is silent at the default that the image sets', () => {
      const text = fs.readFileSync(new URL('deploy/image/Containerfile', ROOT), 'utf8');
      const stage = text.split(`FROM tutorial AS ${image}`)[1]?.split('FROM')[0] ?? '';
      const defaults = [...stage.matchAll(/(\w+)=(\S*)/g)].map((match) => match.slice(1));
      assert.notDeepEqual(defaults, []);
      assert.deepEqual(effectOf(Object.fromEntries(defaults), image), effectOf({}, image));
      assert.deepEqual(reported(Object.fromEntries(defaults), image), []);
    });
  });

  describe(`in the tag ${image}`, () => {
    it('no variable of any image is dropped silently', () => {
      for (const input of INPUTS.filter(({ action }) => action !== 'script')) {
        const variables = { [input.name.replace('*', 'x')]: '7' };
        const isSame =
          JSON.stringify(effectOf(variables, image)) === JSON.stringify(effectOf({}, image));
        if (isSame) assert.notDeepEqual(reported(variables, image), [], input.name);
      }
    });

    it('an unknown variable with a known prefix gets a warning without its value', () => {
      const names = PREFIXES.filter((prefix) => prefix !== 'JMX').map((prefix) => `${prefix}NEW`);
      const variables = Object.fromEntries([...names, 'OTHER'].map((name) => [name, 'hunter2']));
      assert.deepEqual(
        reported(variables, image),
        names.toSorted().map((name) => `WARN ${name}`),
      );
      assert.doesNotMatch(noticeLines(configOf(variables, image).notices).join(), /hunter2/);
    });

    it('C5: no Service changes the configuration, whatever its name', () => {
      const ports = INPUTS.flatMap(({ name }) => /^(.*)_PORT$/.exec(name)?.[1] ?? []);
      for (const service of [...ports, 'ZOO', 'ZOOKEEPER', 'ZOO_CFG', 'ZOO_TLS_CLIENT', 'KAFKA']) {
        const links = Object.entries({
          SERVICE_HOST: '10.0.0.9',
          SERVICE_PORT: '2181',
          SERVICE_PORT_TCP_CLIENT: '2181',
          PORT: 'tcp://10.0.0.9:2181',
          PORT_2181_TCP: 'tcp://10.0.0.9:2181',
          PORT_2181_TCP_PROTO: 'tcp',
          PORT_2181_TCP_PORT: '2181',
          PORT_2181_TCP_ADDR: '10.0.0.9',
        }).map(([suffix, value]) => [`${service}_${suffix}`, value]);
        // A pod's own variables override the links.
        const variables = { ...Object.fromEntries(links), ...REQUIRED[image] };
        assert.deepEqual(effectOf(variables, image), effectOf({}, image), service);
        assert.ok(
          reported(variables, image).every((line) => line.startsWith('INFO')),
          service,
        );
      }
    });
  });
}

describe('a variable for the client port', () => {
  for (const name of ['ZOO_PORT', 'ZOO_PORT_NUMBER', 'ZOOKEEPER_CLIENT_PORT']) {
    it(`opens that port if the server list names none: ${name}`, () => {
      for (const port of ['2181', '2182']) {
        const variables = {
          [name]: port,
          ZOO_SERVERS: 'server.1=a:2888:3888 server.2=b:2888:3888',
        };
        const { zooCfg, servers, notices } = configOf(variables);
        assert.equal(parseProperties(zooCfg).get('clientPort'), port);
        assert.equal(servers.clientPort, port);
        assert.ok(notices.every(({ level }) => level === 'INFO'));
      }
    });
  }
});

describe('the variables of scripts', () => {
  it('are read by a script', () => {
    const scripts = ['bin/zkServer.sh', 'bin/zkEnv.sh', 'deploy/image/bitnami/healthcheck.sh'];
    const text = scripts.map((file) => fs.readFileSync(new URL(file, ROOT), 'utf8')).join();
    for (const { name } of INPUTS.filter(({ action }) => action === 'script')) {
      assert.ok(text.includes(`{${name}:-`), name);
    }
  });
});

describe('a variable that another one overrides', () => {
  it('gets a warning', () => {
    const variables = { ZOOKEEPER_TICK_TIME: '500', ZOO_TICK_TIME: '700' };
    assert.deepEqual(reported(variables, 'bitnami'), [
      'INFO ZOOKEEPER_TICK_TIME',
      'WARN ZOO_TICK_TIME',
    ]);
    assert.deepEqual(reported(variables, 'confluent'), ['WARN ZOO_TICK_TIME']);
  });
});

describe('an image without its required variables', () => {
  for (const [image, variables, named] of [
    ['bitnami', { ALLOW_ANONYMOUS_LOGIN: '' }, /ALLOW_ANONYMOUS_LOGIN/],
    ['confluent', { ZOOKEEPER_CLIENT_PORT: 'tcp://10.0.0.9:2181' }, /ZOOKEEPER_CLIENT_PORT/],
    ['confluent', { ZOOKEEPER_SERVERS: 'a:1:2;b:1:2' }, /ZOOKEEPER_SERVER_ID/],
  ] as const) {
    it(`is refused: ${image} with ${JSON.stringify(variables)}`, () => {
      assert.throws(() => configOf(variables, image), { message: named, exitCode: 1 });
    });
  }
});
