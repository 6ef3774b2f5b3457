/** Tests that a full server reclaims memory without a restart. */

import assert from 'node:assert/strict';
import { it } from 'node:test';
import { create, OverloadFixture, MIB, set } from './overload/overload-fixture.test-kit.ts';

it('recovers automatically after the data of small znodes is emptied', () => {
  const fixture = new OverloadFixture();
  fixture.setLimit(16 * MIB);
  const count = fixture.repeat((index) => create(`/job${index}`, 4000));
  for (let index = 0; index < count; index++) fixture.ask(set(`/job${index}`, 4));
  fixture.pass(2000);
  const again = fixture.repeat((index) => create(`/next${index}`, 4000));
  assert.ok(again > 0.8 * count, `${again} of ${count}`);
});
