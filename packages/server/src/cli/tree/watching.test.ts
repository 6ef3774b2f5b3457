/** Tests that `zabra tree watch` prints each change in a subtree until it is interrupted. */

import assert from 'node:assert/strict';
import { it } from 'node:test';
import { connect } from '@zabra/client';
import { runZabra } from '../../host/program.test-kit.ts';
import { startServers } from '../../testing/index.ts';

it('prints creations, writes and deletions in order', async () => {
  await using servers = await startServers();
  const client = await connect(servers.connectString);
  await client.create('/app');
  const program = runZabra('tree', 'watch', `${servers.connectString}/app`);
  const deadline = Date.now() + 20_000;
  while (!program.err.includes('Watching') && Date.now() < deadline) {
    await new Promise((resolve) => setTimeout(resolve, 20));
  }
  await client.create('/app/a', 'x');
  await client.setData('/app/a', 'y');
  await client.create('/other');
  await client.delete('/app/a');
  await program.until(/Deleted +\/app\/a/);
  program.process.kill('SIGINT');
  assert.equal((await program.ended).code, 0, program.err);
  const said = program.out.match(/\w+ +\/\S+/g)?.map((line) => line.replace(/ +/, ' '));
  assert.deepEqual(said, ['Created /app/a', 'DataChanged /app/a', 'Deleted /app/a']);
  await client.close();
});
