/** Tests that a long ACL is checked once, and that no result is reused for another check. */

import assert from 'node:assert/strict';
import { it } from 'node:test';
import { Perms, Prng } from '@zabra/protocol';
import { IpProvider } from './identity/ip-provider.ts';
import { isPermitted } from './acl/permission.ts';
import { StateFixture } from './state-fixture.test-kit.ts';

const host = (n: number) => ({ scheme: 'ip', id: `10.0.${n >> 8}.${n & 255}` });
const aclFor = (perms: number, first: number) =>
  Array.from({ length: 20 }, (_, n) => ({ perms, ...host(first + n) }));

it('equal identities are matched against a long ACL only once', (context) => {
  const { providers } = new StateFixture().state.database;
  const matches = context.mock.method(IpProvider.prototype, 'matches');
  const acl = aclFor(Perms.WRITE, 0);
  for (let n = 0; n < 100; n++) assert.ok(isPermitted(acl, Perms.WRITE, [host(19)], providers));
  assert.equal(matches.mock.callCount(), 20);
});

it('results are right for all lists, permissions and identities, also in a full cache', () => {
  const { providers } = new StateFixture().state.database;
  const prng = new Prng(26);
  const acls = Array.from({ length: 30 }, (_, n) => aclFor(n + 1, n));
  for (let step = 0; step < 12_000; step++) {
    const [acl, wanted] = [prng.pick(acls), 1 << prng.below(5)];
    const identities = [host(prng.below(50)), host(100 + prng.below(3))];
    const expected = acl.some(
      ({ perms, id }) => (perms & wanted) !== 0 && id === identities[0]?.id,
    );
    assert.equal(isPermitted(acl, wanted, identities, providers), expected);
  }
});
