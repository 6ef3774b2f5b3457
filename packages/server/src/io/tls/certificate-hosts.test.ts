/** Tests host name verification for outgoing and incoming connections. */

import assert from 'node:assert/strict';
import { X509Certificate } from 'node:crypto';
import { describe, it } from 'node:test';
import { acceptedObjection, dialedObjection } from './certificate-hosts.ts';
import { Authority, CN } from './certificates.test-kit.ts';

const authority = new Authority();
const certificate = (commonName: string, dnsNames: string[] = [], ips: string[] = []) =>
  new X509Certificate(authority.issue({ subject: [[CN, commonName]], dnsNames, ips }));

const cn = certificate('Zk1.test');
const cnAddress = certificate('10.0.0.1');
const names = certificate('other', ['zk1.test', '*.zk-hs.test']);
const addresses = certificate('zk1.test', [], ['10.0.0.1', '2001:db8::1']);

/** The resolver of these tests. */
const HOSTS: Readonly<Record<string, readonly string[]>> = {
  'zk1.test': ['10.0.0.1', '2001:db8::1', 'fe80::1%eth0'],
};

describe('the certificate of an outgoing connection', () => {
  const rows: readonly (readonly [string, X509Certificate, string, string, boolean])[] = [
    ['the common name, where there is no other', cn, 'zk1.test', '10.0.0.9', true],
    ['an address as common name', cnAddress, 'zk9.test', '10.0.0.1', true],
    ['an alternative name', names, 'ZK1.test.', '10.0.0.9', true],
    ['a wildcard', names, 'zk-0.zk-hs.test', '10.0.0.9', true],
    ['an IPv4 address', addresses, 'zk9.test', '10.0.0.1', true],
    ['an IPv6 address as Java prints it', addresses, 'zk9.test', '2001:db8:0:0:0:0:0:1', true],
    ['the common name beside alternative names', names, 'other', '10.0.0.9', false],
    ['the common name beside other addresses', addresses, 'zk1.test', '10.0.0.9', false],
    ['another name', cn, 'zk2.test', '10.0.0.2', false],
    ['another address', addresses, '::1', '::1', false],
  ];
  for (const [what, given, host, address, isNamed] of rows) {
    it(`${isNamed ? 'is good' : 'is not good'} by ${what}`, () => {
      assert.equal(dialedObjection(given, host, address) === null, isNamed);
    });
  }
});

describe('the certificate of an incoming connection', () => {
  const rows: readonly (readonly [string, X509Certificate, string, boolean])[] = [
    ['its address', addresses, '10.0.0.1', true],
    ['a name at its IPv4 address', names, '10.0.0.1', true],
    ['a name at its IPv6 address as Java prints it', names, '2001:db8:0:0:0:0:0:1', true],
    ['a common name at its address', cn, '10.0.0.1', true],
    ['an address as common name', cnAddress, '10.0.0.1', true],
    ['a name at another address', names, '10.0.0.2', false],
  ];
  for (const [what, given, address, isNamed] of rows) {
    it(`${isNamed ? 'is good' : 'is not good'} by ${what}`, async () => {
      const resolve = async (host: string) => HOSTS[host.toLowerCase()] ?? [];
      const objection = await acceptedObjection(given, address, { resolve });
      assert.equal(objection === null, isNamed);
    });
  }
});
