/** Runs the tests of `zabra tree rm` against a Zabra server. */

import assert from 'node:assert/strict';
import { it } from 'node:test';
import { connect } from '@zabra/client';
import { runZabra } from '../../host/program.test-kit.ts';
import { startServers } from '../../testing/index.ts';
import { checkRemoving } from './removing.test-kit.ts';

checkRemoving(() => startServers());

it('deletes nothing if a list of children exceeds the reply limit', async (t) => {
  const servers = await startServers();
  t.after(() => servers.stop());
  await using client = await connect(servers.connectString);
  for (const path of ['/app', '/app/a', '/app/huge']) await client.create(path);
  for (let n = 0; n < 70; n++) await client.create(`/app/huge/${n}${'x'.repeat(1_000_000)}`);
  const program = runZabra('tree', 'rm', '--yes', `${servers.connectString}/app`);
  assert.equal((await program.ended).code, 1);
  assert.match(program.err, /jute\.maxbuffer/);
  assert.equal(await client.getAllChildrenNumber('/app'), 72);
});
