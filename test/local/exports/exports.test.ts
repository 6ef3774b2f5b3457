/**
 * A program written against the released packages goes on working. `golden/exports` has each name
 * that they exported, with the type that it had: the compiler refuses one that is gone or has
 * changed, and here the program runs. A new export is added there when it is released.
 */

import assert from 'node:assert/strict';
import { it } from 'node:test';
import { values as client } from '../../golden/exports/client.ts';
import { values as protocol } from '../../golden/exports/protocol.ts';
import { values as session } from '../../golden/exports/session.ts';

for (const [door, values] of Object.entries({ protocol, client, session })) {
  it(`${door} has every value that it was released with`, () => {
    assert.ok(values.length > 0);
    assert.ok(!values.includes(undefined));
  });
}

it('a package has no exports but its doors', async () => {
  const inside: string = 'zabra/dist/bin/zabra.js';
  await assert.rejects(import(inside), { code: 'ERR_PACKAGE_PATH_NOT_EXPORTED' });
});
