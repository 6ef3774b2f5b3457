/** Tests the parsing of the connect strings that commands accept. */

import assert from 'node:assert/strict';
import { it } from 'node:test';
import { parseEnsembleText } from '../zab/ensemble-text.ts';
import { addressOf, hostOf, endpointsOf, withoutWildcards } from './members.ts';

it('accepts a default port, IPv6, spaces and a chroot', () => {
  const addresses = endpointsOf('zk1, zk2:2182,[::1]:2183,[::2],::3/app').map(addressOf);
  assert.deepEqual(addresses, ['zk1:2181', 'zk2:2182', '[::1]:2183', '[::2]:2181', '[::3]:2181']);
});

it('rejects a connect string without a usable address', () => {
  for (const servers of ['', ',', '2181', 'zk1:port', 'zk1:99999', '/app']) {
    assert.throws(
      () => endpointsOf(servers),
      /Cannot use the address .*expected host:port/,
      servers,
    );
  }
});

it('replaces only wildcards with the host of the server that reported them', () => {
  const { config } = parseEnsembleText('server.1=0.0.0.0:1:2\nserver.2=[::]:3:4\nserver.3=zk3:5:6');
  assert.ok(config !== null);
  const hosts = (server: string) => withoutWildcards(config, server).members.map(hostOf);
  assert.deepEqual(hosts('zk1:2181'), ['zk1', 'zk1', 'zk3']);
  assert.deepEqual(hosts('[::1]:2181'), ['::1', '::1', 'zk3']);
});
