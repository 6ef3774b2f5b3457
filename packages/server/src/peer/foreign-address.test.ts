/** The hint about `myid` appears only when a server cannot listen on its own address. */

import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { configOf } from './ensemble-change.test-kit.ts';
import { foreignAddressHint } from './foreign-address.ts';
import { MemberFixture } from './member-fixture.test-kit.ts';

const REASON = 'listen EADDRNOTAVAIL: address not available';

describe('a member that cannot listen', () => {
  it('on the address of another machine logs which server line its myid selects', () => {
    const fixture = new MemberFixture();
    fixture.run();
    fixture.peer.onListenFailed('quorum', 'h3', 2888, REASON);
    fixture.peer.onListenFailed('election', 'h3', 3888, REASON);
    fixture.run();
    const says = /myid is 3, so this server uses the line "server\.3", and "h3" is not an address/;
    assert.equal(fixture.says().filter((line) => says.test(line)).length, 2);
  });

  const ensemble = configOf(0, 'server.3=[2001:db8::1]:2888:3888;2181');
  const rows: readonly (readonly [string, string, string, typeof ensemble | null, boolean])[] = [
    ['its own address in another spelling', '2001:DB8:0::1', REASON, ensemble, true],
    ['a port that is taken', '2001:db8::1', 'listen EADDRINUSE', ensemble, false],
    ['an address that stands in no server line', '10.0.0.9', REASON, ensemble, false],
    ['a standalone server', '2001:db8::1', REASON, null, false],
  ];
  for (const [what, host, reason, config, isTold] of rows) {
    it(`${isTold ? 'is told' : 'is not told'} to check myid for ${what}`, () => {
      assert.equal(foreignAddressHint(host, reason, { ensemble: config, sid: 3 }) !== '', isTold);
    });
  }
});
