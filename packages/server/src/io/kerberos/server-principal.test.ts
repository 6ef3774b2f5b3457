/** Tests which principal a client expects of a server, for each setting. */

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { serverPrincipal } from './server-principal.ts';

const DEFAULTS = { principal: null, service: 'zookeeper', canonicalizes: true, realm: null };

const ROWS = [
  ['takes the canonical name', {}, 'alias', 'ZK1.example.', 'zookeeper/zk1.example'],
  ['keeps the host if its address has no name', {}, 'alias', null, 'zookeeper/alias'],
  ['keeps the host if told to', { canonicalizes: false }, 'alias', 'zk1', 'zookeeper/alias'],
  ['always looks an address up', { canonicalizes: false }, '127.0.0.1', 'zk1', 'zookeeper/zk1'],
  ['takes a service and a realm', { service: 'zk', realm: 'B' }, 'alias', 'zk1', 'zk/zk1@B'],
  ['adds the realm to a principal', { principal: 'zk/all', realm: 'B' }, 'a', 'a', 'zk/all@B'],
  ['keeps the realm of a principal', { principal: 'zk/all@A', realm: 'B' }, 'a', 'a', 'zk/all@A'],
] as const;

for (const [name, settings, host, found, wanted] of ROWS) {
  test(`serverPrincipal ${name}`, async () => {
    const server = { host, address: '127.0.0.1' };
    const lookUp = () => Promise.resolve(found);
    assert.equal(await serverPrincipal({ ...DEFAULTS, ...settings }, server, lookUp), wanted);
  });
}
