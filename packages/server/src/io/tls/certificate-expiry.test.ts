/**
 * Tests which certificate determines when TLS stops working, and how often a running server warns
 * of its expiry.
 */

import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { ExpiryWatch, expiryWarning, firstExpiry } from './certificate-expiry.ts';
import { Authority, CN, type Holder } from './certificates.test-kit.ts';

const DAY_MS = 86_400_000;

function authority(name: string, lastDay: number, issuer?: Holder): Authority {
  return new Authority(name, { days: [-1, lastDay] }, issuer);
}

function own(lastDay: number, issuer: Holder): string {
  return issuer.issue({ subject: [[CN, 'own']], days: [-1, lastDay] });
}

describe('the expiry warning', () => {
  const [root, shortRoot] = [authority('root', 900), authority('short root', 10.5)];
  const shortIssuer = authority('short issuer', 5.5, root);
  const renewedRoot = new Authority('short root', { key: shortRoot.key, days: [-1, 900] });
  const rows = [
    ['is absent 31 days ahead', own(31, root), root.pem, /^none$/],
    ['names the own certificate', own(29.5, root), root.pem, /"CN=own" expires in 29 days/],
    ['says that it has expired', own(-0.5, root), root.pem, /"CN=own" expired on/],
    [
      'names an intermediate',
      own(90, shortIssuer) + shortIssuer.pem,
      root.pem,
      /issuer" .* 5 days/,
    ],
    ['names the root above it', own(90, shortRoot), root.pem + shortRoot.pem, /root" .* 10 days/],
    ['names the only anchor', own(90, root), shortRoot.pem, /"CN=short root"/],
    ['ignores an unrelated anchor', own(90, root), shortRoot.pem + root.pem, /^none$/],
    ['ignores a renewed root', own(90, shortRoot), shortRoot.pem + renewedRoot.pem, /^none$/],
  ] as const;
  for (const [name, cert, ca, expected] of rows) {
    it(name, () => {
      assert.match(expiryWarning(firstExpiry({ cert, ca }), Date.now()) ?? 'none', expected);
    });
  }

  it('is logged once a day while the server runs, and stops after a renewal', (test) => {
    const expiry = firstExpiry({ cert: own(31.5, root) });
    const renewed = firstExpiry({ cert: own(400, root) });
    test.mock.timers.enable({ apis: ['setInterval', 'Date'], now: Date.now() });
    const expired: boolean[] = [];
    const watch = new ExpiryWatch((_message, hasExpired) => expired.push(hasExpired));
    const wait = (days: number): void => {
      for (let hour = 0; hour < 24 * days; hour++) test.mock.timers.tick(DAY_MS / 24);
    };
    watch.watch(expiry);
    wait(1);
    assert.equal(expired.length, 0);
    wait(32);
    assert.deepEqual(expired, [...Array.from({ length: 30 }, () => false), true, true]);
    watch.watch(renewed);
    wait(2);
    assert.equal(expired.length, 32);
    watch.close();
  });
});
