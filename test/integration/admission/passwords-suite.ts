/**
 * Admission by password and address: SASL DIGEST-MD5 for clients and members, the modules of a JAAS
 * file, the schemes `digest` and `ip`, super users, and required authentication.
 */

import { createHash } from 'node:crypto';
import { OTHER_REALM, REALM } from '../interop/kdc.ts';
import {
  type Credentials,
  clientScenario,
  MEMBERS_MUST_LOG_IN,
  memberScenario,
  protect,
  SASL_PROVIDER,
  type Setup,
} from './sasl-scenarios.ts';
import type { Scenario, Suite } from './suite.ts';

const DIGEST = 'org.apache.zookeeper.server.auth.DigestLoginModule required';
const PLAIN = 'org.apache.kafka.common.security.plain.PlainLoginModule required';
const SCRAM = 'org.apache.kafka.common.security.scram.ScramLoginModule required';
const USERS = `${DIGEST} user_bob="secret" user_eve="other" user_super="listed" user_root="root"`;
/** Apache's servers disable DIGEST-MD5 by default. */
const NO_FIPS = 'fips-mode=false';
const BOB = { user: 'bob', password: 'secret' };

const LOGINS: Credentials = {
  bob: BOB,
  'a wrong password': { ...BOB, password: 'wrong' },
  'an unknown user': { ...BOB, user: 'mallory' },
};
const STRANGERS: Credentials = {
  'no login': {},
  'any digest': { scheme: 'digest', auth: 'mallory:x' },
  'auth with scheme sasl': { scheme: 'sasl', auth: 'bob' },
  'auth with scheme ip': { scheme: 'ip', auth: '127.0.0.1' },
};

function digestOf(text: string): string {
  return `${text.split(':')[0]}:${createHash('sha1').update(text).digest('base64')}`;
}

function clients(settings: string, lines: readonly string[], rows: Credentials, more: Setup = {}) {
  const jaas = (): string => `Server { ${USERS}; };`;
  const setup = { jaas, lines: [SASL_PROVIDER, NO_FIPS, ...lines], ...more };
  return clientScenario(`DIGEST-MD5, ${settings}`, setup, rows);
}

function modules(settings: string, section: string, rows: Credentials): Scenario {
  return clients(settings, [], rows, { jaas: () => `Server { ${section}; };` });
}

function reading(path: string, rows: Credentials): Credentials {
  return Object.fromEntries(
    Object.entries(rows).map(([name, row]) => [
      `${name} reads ${path.slice(1)}`,
      { ...row, read: path },
    ]),
  );
}

/** Two servers whose files differ only in the class. */
const MODULE_CLASSES: Scenario = {
  settings: 'DIGEST-MD5, module classes',
  run: async (server, report) => {
    for (const [name, module] of [
      ['a known', DIGEST],
      ['an unknown', 'com.example.Module required'],
    ]) {
      const rows = { [`bob in ${name} module`]: BOB };
      await modules('', `${module} user_bob=secret`, rows).run(server, report);
    }
  },
};

const CLIENTS = [
  clients('defaults', [], {
    ...LOGINS,
    ...STRANGERS,
    'an empty password': { ...BOB, password: '' },
    'the password of another user': { ...BOB, password: 'other' },
    'a name in upper case': { ...BOB, user: 'BOB' },
    'bob asking to be super': { ...BOB, authzid: 'super' },
    'bob twice on one connection': { ...BOB, variant: 'twice' },
    'a replayed login': { ...BOB, variant: 'replayed' },
    'an unknown scheme': { scheme: 'kerberos', auth: 'bob' },
  }),
  clients(
    'super users',
    ['superUser.1=root', 'SASLAuthenticationProvider.superPassword=set', 'letAnySaslUserDoX=any'],
    {
      ...reading('/for-bob', {
        bob: BOB,
        eve: { user: 'eve', password: 'other' },
        'eve asking to be bob': { user: 'eve', password: 'other', authzid: 'bob' },
        'super with superPassword': { user: 'super', password: 'set' },
        'super with the listed password': { user: 'super', password: 'listed' },
        'digest super': { scheme: 'digest', auth: 'super:set' },
      }),
      ...reading('/for-digest', {
        root: { user: 'root', password: 'root' },
        super: { user: 'super', password: 'set' },
        'digest root': { scheme: 'digest', auth: 'root:root' },
      }),
      ...reading('/for-any', { bob: BOB, 'no login': {} }),
    },
    protect({
      '/for-bob': 'sasl:bob',
      '/for-any': 'sasl:any',
      '/for-digest': `digest:${digestOf('bob:secret')}`,
    }),
  ),
  clients(
    'failed logins allowed',
    ['allowSaslFailedClients=true'],
    { ...LOGINS, ...reading('/for-bob', LOGINS) },
    protect({ '/for-bob': 'sasl:bob' }),
  ),
  clients(
    'a login required, failed logins allowed',
    ['sessionRequireClientSASLAuth=true', 'allowSaslFailedClients=true'],
    { ...LOGINS, ...STRANGERS },
  ),
  clients(
    'a login required, digest enforced',
    [
      'sessionRequireClientSASLAuth=true',
      'enforce.auth.enabled=true',
      'enforce.auth.schemes=digest',
    ],
    { ...LOGINS, ...STRANGERS },
  ),
  clients('sasl enforced', ['enforce.auth.enabled=true', 'enforce.auth.schemes=sasl'], {
    ...LOGINS,
    ...STRANGERS,
  }),
  clients('digest enforced', ['enforce.auth.enabled=true', 'enforce.auth.schemes=digest'], {
    ...LOGINS,
    ...STRANGERS,
  }),
  clients(
    'names with realms, realm removed',
    ['kerberos.removeRealmFromPrincipal=true'],
    Object.fromEntries(
      [`bob@${REALM}`, `bob@${OTHER_REALM}`, 'bob@a@b'].map((user) => [user, { ...BOB, user }]),
    ),
    {
      jaas: () => {
        const users = [REALM, OTHER_REALM, 'a@b'].map((realm) => `"user_bob@${realm}"=secret`);
        return `Server { ${DIGEST} ${users.join(' ')}; };`;
      },
    },
  ),
  modules("Kafka's PlainLoginModule", `${PLAIN} username=zk password=own user_bob=secret`, {
    ...LOGINS,
    "the server's own name": { user: 'zk', password: 'own' },
  }),
  modules(
    'three modules',
    `${DIGEST} user_bob=old user_eve=other; ${PLAIN} user_bob=secret; ${SCRAM} user_tom=third`,
    {
      bob: BOB,
      'the overridden password': { ...BOB, password: 'old' },
      eve: { user: 'eve', password: 'other' },
      tom: { user: 'tom', password: 'third' },
    },
  ),
  MODULE_CLASSES,
  clientScenario(
    'schemes digest and ip',
    {
      lines: [`DigestAuthenticationProvider.superDigest=${digestOf('super:top')}`],
      ...protect({
        '/for-bob': `digest:${digestOf('bob:secret')}`,
        '/for-loopback': 'ip:127.0.0.0/8',
        '/for-neighbour': 'ip:127.0.0.2',
        '/for-upper-half': 'ip:127.128.0.0/9',
      }),
    },
    {
      ...reading('/for-bob', {
        bob: { scheme: 'digest', auth: 'bob:secret' },
        'a wrong password': { scheme: 'digest', auth: 'bob:wrong' },
        'the hash as password': { scheme: 'digest', auth: digestOf('bob:secret') },
        super: { scheme: 'digest', auth: 'super:top' },
        'super with a wrong password': { scheme: 'digest', auth: 'super:wrong' },
        'scheme super': { scheme: 'super', auth: '' },
        'no login': {},
      }),
      ...reading('/for-loopback', { 'no login': {} }),
      ...reading('/for-upper-half', { 'no login': {} }),
      ...reading('/for-neighbour', { 'a claimed address': { scheme: 'ip', auth: '127.0.0.2' } }),
    },
  ),
];

function members(lines: readonly string[], learner = DIGEST): Setup {
  return {
    lines: [NO_FIPS, ...lines],
    jaas: () => `Server { ${USERS}; };
      QuorumServer { ${DIGEST} user_zk="shared"; };
      QuorumLearner { ${learner} username="zk" password="shared"; };`,
  };
}

const MEMBER = { user: 'zk', password: 'shared' };
const PEERS: Credentials = {
  'the member': MEMBER,
  'a wrong password': { ...MEMBER, password: 'wrong' },
  'no login': {},
};

const MEMBERS = [
  memberScenario('DIGEST-MD5 members', members(MEMBERS_MUST_LOG_IN, PLAIN), {
    ...PEERS,
    'a user of the client port': BOB,
    'the member naming itself': { ...MEMBER, authzid: 'zk' },
    'the member asking to be another': { ...MEMBER, authzid: 'bob' },
    'a replayed login': { ...MEMBER, variant: 'replayed' },
    'a login abandoned after the challenge': { ...MEMBER, variant: 'abandoned' },
  }),
  memberScenario('DIGEST-MD5 members, optional', members(MEMBERS_MUST_LOG_IN.slice(0, 2)), PEERS),
];

export const PASSWORDS: Suite = {
  name: 'passwords',
  scenarios: [...CLIENTS, ...MEMBERS],
  differences: [
    {
      rows: /DIGEST-MD5, defaults \| bob asking to be super$/,
      reason:
        'A DIGEST-MD5 client that requests another authorization id is admitted under its own ' +
        'name, as by 3.9.5. 3.10.0 refuses it.',
    },

    {
      rows: /\| DIGEST-MD5 members, optional \| a wrong password$/,
      reason:
        'A server whose login fails is refused even with `quorum.auth.serverRequireSasl=false`. ' +
        'Apache keeps its connection.',
    },
  ],
};
