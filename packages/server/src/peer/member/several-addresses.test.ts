/**
 * A member with several addresses keeps voting and leading if one cannot be opened, as in Apache,
 * and gives up if none can.
 */

import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { parseEnsembleText } from '../../zab/ensemble-text.ts';
import { AGREE, MemberFixture, THREE_TEXT } from '../member-fixture.test-kit.ts';

const TWO_ADDRESSES = THREE_TEXT.replace(
  'server.3=h3:2888:3888:participant',
  'server.3=h3:2888:3888:participant|k3:2889:3889:participant',
);
/** How long the server retries an election address before giving up. */
const TRIES_MS = 4000;

function memberOfTwoAddresses(): MemberFixture {
  const { config, error } = parseEnsembleText(TWO_ADDRESSES);
  assert.equal(error, null);
  return new MemberFixture({ ensemble: config });
}

describe('a member with two addresses', () => {
  it('opens both ports on both addresses', () => {
    const fixture = memberOfTwoAddresses();
    fixture.run();
    for (const port of ['election:3888', 'election:3889', 'quorum:2888', 'quorum:2889']) {
      assert.ok(fixture.ports.has(port), port);
    }
  });

  it('leads when one of its quorum addresses cannot be opened', () => {
    const fixture = memberOfTwoAddresses();
    fixture.run();
    fixture.peer.onListenFailed('quorum', 'k3', 2889, 'EADDRNOTAVAIL');
    fixture.voter = AGREE;
    fixture.until(() => fixture.peer.status().role === 'leader');
    fixture.peer.onListenFailed('quorum', 'k3', 2889, 'EADDRNOTAVAIL');
    fixture.run();
    assert.equal(fixture.peer.status().role, 'leader');
    fixture.peer.onListenFailed('quorum', 'h3', 2888, 'EADDRNOTAVAIL');
    fixture.run();
    assert.ok(fixture.says().some((line) => /^Leaving LEADING: .*h3:2888.*/.test(line)));
  });

  it('keeps running if one election address cannot be opened, and exits if none can', () => {
    const fixture = memberOfTwoAddresses();
    fixture.taken.add('election:3889');
    fixture.pass(TRIES_MS);
    assert.equal(fixture.exit, null);
    assert.ok(fixture.says().some((line) => /k3:3889.*EADDRINUSE.*other addresses/.test(line)));
    const deaf = memberOfTwoAddresses();
    deaf.taken.add('election:3889').add('election:3888');
    deaf.pass(TRIES_MS);
    assert.match(deaf.exit?.reason ?? '', /[hk]3:388[89]/);
  });
});
