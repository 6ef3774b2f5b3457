/**
 * Tests revocation checks: the verdict and the reason for each kind of CRL and OCSP response, large
 * and damaged lists, and chains that try to mislead the check.
 */

import assert from 'node:assert/strict';
import { X509Certificate } from 'node:crypto';
import fs from 'node:fs';
import os from 'node:os';
import path from 'node:path';
import { after, describe, it } from 'node:test';
import { pathToFileURL } from 'node:url';
import { Prng } from '@zabra/protocol';
import { Authority, CN, Holder } from './certificates.test-kit.ts';
import { isListed, readCrl } from './crl.ts';
import { ocspStatus } from './ocsp.ts';
import { PeerTrust } from './peer-trust.ts';
import { crlPoints, makeCrl, makeOcsp, Publisher } from './revocation.test-kit.ts';
import { CRL_CASES, crl, listing, OCSP_CASES, RevocationLab } from './revocation-cases.test-kit.ts';

const publisher = await Publisher.start();
const lab = new RevocationLab(publisher);
after(() => publisher.close());

const x509 = ({ der }: Holder): X509Certificate => new X509Certificate(der);

function trustOf(revocation: 'lists' | 'services'): PeerTrust {
  const trust = new PeerTrust(revocation);
  trust.setAnchors(lab.root.pem);
  return trust;
}

async function verdict(trust: PeerTrust, ...chain: readonly Holder[]): Promise<string> {
  return (await trust.objection(chain.map(x509))) ?? 'good';
}

for (const [revocation, cases] of [
  ['lists', CRL_CASES],
  ['services', OCSP_CASES],
] as const) {
  describe(revocation === 'lists' ? 'ssl.crl' : 'ssl.ocsp', () => {
    for (const { name, refusal, make } of cases) {
      it(`${refusal === null ? 'admits' : 'refuses'}: ${name}`, async () => {
        assert.match(await verdict(trustOf(revocation), ...make(lab)), refusal ?? /^good$/);
      });
    }
  });
}

describe('a revocation check', () => {
  it('downloads a list once for concurrent and later handshakes', async () => {
    const [trust, leaf] = [trustOf('lists'), lab.leaf({ crls: [crl()] })];
    const before = publisher.requests.length;
    await Promise.all([verdict(trust, leaf), verdict(trust, leaf)]);
    assert.equal(await verdict(trust, leaf), 'good');
    assert.equal(publisher.requests.length, before + 1);
  });

  it('tries again after a failed download', async () => {
    const [trust, url] = [trustOf('lists'), publisher.newUrl()];
    const leaf = new Holder({ subject: [[CN, 'a']], extensions: [crlPoints(url)] }, lab.root);
    assert.match(await verdict(trust, leaf), /404/);
    publisher.publish(url, makeCrl(lab.root));
    assert.equal(await verdict(trust, leaf), 'good');
  });

  it('warns of an unresponsive OCSP responder, and then uses the CRL directly', async (test) => {
    const timeout = test.mock.method(AbortSignal, 'timeout');
    timeout.mock.mockImplementationOnce(() =>
      AbortSignal.abort(new DOMException('', 'TimeoutError')),
    );
    const warnings: string[] = [];
    const trust = new PeerTrust('services', (warning) => warnings.push(warning));
    trust.setAnchors(lab.root.pem);
    const leaf = lab.leaf({ ocsp: (own) => makeOcsp(own), crls: [listing()] });
    assert.match(await verdict(trust, leaf), /is revoked$/);
    assert.match(await verdict(trust, leaf), /is revoked$/);
    assert.match(warnings.join('|'), /^The OCSP responder [^|]* is not responding[^|]*$/);
  });

  it('warns of an unresponsive CRL URL, and then tries the next one first', async (test) => {
    const timeout = test.mock.method(AbortSignal, 'timeout');
    timeout.mock.mockImplementationOnce(() =>
      AbortSignal.abort(new DOMException('', 'TimeoutError')),
    );
    const warnings: string[] = [];
    const trust = new PeerTrust('lists', (warning) => warnings.push(warning));
    trust.setAnchors(lab.root.pem);
    const leaf = lab.leaf({ crls: [crl(), listing()] });
    assert.match(await verdict(trust, leaf), /is revoked$/);
    assert.match(await verdict(trust, leaf), /is revoked$/);
    assert.match(warnings.join('|'), /^The CRL server at [^|]* is not responding[^|]*$/);
  });

  it('reads a list from a file URL, and refuses other schemes', async (test) => {
    const directory = fs.mkdtempSync(path.join(os.tmpdir(), 'zabra-crl-'));
    test.after(() => fs.rmSync(directory, { recursive: true }));
    fs.writeFileSync(path.join(directory, 'ca.crl'), makeCrl(lab.root));
    for (const [url, expected] of [
      [`${pathToFileURL(directory)}/ca.crl`, /^good$/],
      [`${pathToFileURL(directory)}`, /not a regular file/],
      ['ldap://127.0.0.1/cn=ca', /scheme is not supported/],
    ] as const) {
      const leaf = new Holder({ subject: [[CN, 'a']], extensions: [crlPoints(url)] }, lab.root);
      assert.match(await verdict(trustOf('lists'), leaf), expected);
    }
  });

  it('refuses a chain that does not reach an anchor, and downloads nothing', async () => {
    const issuer = lab.authority({ crls: [crl()] });
    const leaf = lab.leaf({ crls: [crl()] }, issuer);
    const before = publisher.requests.length;
    assert.match(await verdict(trustOf('lists'), leaf), /no valid path/);
    assert.equal(publisher.requests.length, before);
  });

  it('is not misled by a certificate that only has the name of the issuer', async () => {
    const issuer = lab.authority({ crls: [listing()] });
    const namesake = lab.authority({ crls: [crl()] });
    const leaf = lab.leaf({ crls: [crl()] }, issuer);
    assert.match(await verdict(trustOf('lists'), leaf, namesake, issuer), /is revoked$/);
    const selfSigned = new Authority('Under Root', { key: issuer.key });
    assert.notEqual(await verdict(trustOf('lists'), leaf, selfSigned, issuer), 'good');
  });

  it('never accepts a damaged list or response for a revoked certificate', async () => {
    const leaf = lab.leaf({});
    const link = { certificate: x509(leaf), issuer: x509(lab.root) };
    const prng = new Prng(1);
    const damaged = (whole: Buffer): Buffer => {
      const bytes = Buffer.from(whole);
      bytes[prng.below(bytes.length)] = prng.below(256);
      return prng.chance(1, 5) ? bytes.subarray(0, prng.below(bytes.length)) : bytes;
    };
    const list = makeCrl(lab.root, { revoked: [leaf] });
    const response = makeOcsp(leaf, { status: 'revoked' });
    const readers = [
      async () => isListed(await readCrl(damaged(list), link.issuer), link.certificate),
      async () => ocspStatus(damaged(response), link) === 'revoked',
    ];
    for (let count = 0; count < 300; count++) {
      for (const isRefused of readers) assert.ok(await isRefused().catch(() => true));
    }
  });
});
