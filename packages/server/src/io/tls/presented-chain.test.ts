/**
 * Tests that a peer's chain is read without the Node call that leaks memory, and that the same
 * peers are admitted.
 */

import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import tls from 'node:tls';
import { Authority, CN, der, extension, type Holder } from './certificates.test-kit.ts';
import { hello, open, ours, useSeats } from './tls-fixture.test-kit.ts';

useSeats();

const REQUIRES_POLICY = extension('2.5.29.36', true, der(0x30, der(0x80, Buffer.of(0))));
const upper = new Authority('Upper', {}, ours);
const lower = new Authority('Lower', {}, upper);
const sameUpper = { key: upper.key };
const strictUpper = new Authority('Upper', { ...sameUpper, extensions: [REQUIRES_POLICY] }, ours);
const expiredUpper = new Authority('Upper', { ...sameUpper, days: [-9, -1] }, ours);

function chainOf(issuer: Holder, sent: readonly Holder[]): string {
  return issuer.issue({ subject: [[CN, 'alice']] }) + sent.map(({ pem }) => pem).join('');
}

/** Columns: test name, issuers sent, whether the peer is admitted, number of leaking calls. */
const ROWS: readonly (readonly [string, readonly Holder[], boolean, number])[] = [
  ['in order', [lower, upper], true, 0],
  ['in order, with the root', [lower, upper, ours], true, 0],
  ['out of order', [upper, lower], true, 1],
  ['with an expired copy of an issuer first', [lower, expiredUpper, upper], true, 1],
  ['in order, without a required policy', [lower, strictUpper], false, 0],
  ['out of order, without a required policy', [strictUpper, lower], false, 1],
  [
    'with an expired CA before one that requires a policy',
    [lower, expiredUpper, strictUpper],
    false,
    1,
  ],
];

describe('presentedChain', () => {
  for (const [name, sent, isAdmitted, leakCount] of ROWS) {
    it(`does not leak with each connection for a chain ${name}`, async ({ mock }) => {
      const leaking = mock.method(tls.TLSSocket.prototype, 'getPeerX509Certificate');
      const [fixture, pem] = [await open(), chainOf(lower, sent)];
      for (let count = 0; count < 3; count++) {
        assert.equal((await hello(fixture, pem)) === '<hello>', isAdmitted);
      }
      assert.equal(leaking.mock.callCount(), leakCount);
    });
  }

  it('does not use the chain of one peer for another', async () => {
    const fixture = await open();
    assert.equal(await hello(fixture, chainOf(lower, [upper, lower])), '<hello>');
    assert.notEqual(await hello(fixture, chainOf(lower, [strictUpper, lower])), '<hello>');
  });

  it('reads the chain of a refused peer again after ten minutes', async ({ mock }) => {
    const [fixture, own] = [await open(), chainOf(lower, [])];
    assert.notEqual(await hello(fixture, own + strictUpper.pem + lower.pem), '<hello>');
    const laterMs = Date.now() + 601_000;
    mock.method(Date, 'now', () => laterMs);
    assert.equal(await hello(fixture, own + upper.pem + lower.pem), '<hello>');
  });

  it('reads a chain again once a remembered issuer has expired', async ({ mock }) => {
    const [fixture, own] = [await open(), chainOf(lower, [])];
    const brief = new Authority('Upper', { ...sameUpper, days: [-1, 1] }, ours);
    assert.equal(await hello(fixture, own + brief.pem + lower.pem), '<hello>');
    const laterMs = Date.now() + 2 * 86_400_000;
    mock.method(Date, 'now', () => laterMs);
    assert.notEqual(await hello(fixture, own + strictUpper.pem + lower.pem), '<hello>');
  });
});
