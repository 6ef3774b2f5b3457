/** Tests the parsing of the connect strings that commands accept. */

import assert from 'node:assert/strict';
import { it } from 'node:test';
import { addressOf, placesOf } from './members.ts';

it('accepts a default port, IPv6, spaces and a chroot', () => {
  const addresses = placesOf('zk1, zk2:2182,[::1]:2183/app').map(addressOf);
  assert.deepEqual(addresses, ['zk1:2181', 'zk2:2182', '[::1]:2183']);
});

it('rejects a connect string without a usable address', () => {
  for (const servers of ['', ',', '2181', 'zk1:port', 'zk1:99999', '/app']) {
    assert.throws(() => placesOf(servers), /Cannot use the address .*expected host:port/, servers);
  }
});
