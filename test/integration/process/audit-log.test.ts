/**
 * Checks that the same clients produce the same audit lines in Zabra and Apache (operations.md
 * 6.3).
 */

import assert from 'node:assert/strict';
import { it } from 'node:test';
import { connect } from '@zabra/client';
import { TestEnsemble } from './ensemble.ts';
import type { ServerKind } from './server-process.ts';
import { waitFor } from './wait-for.ts';

const OPEN = [{ scheme: 'world', id: 'anyone', perms: 31 }];
const EXTRA = ['audit.enable=true', 'extendedTypesEnabled=true'];

it('the audit log has the same lines as in Apache', async () => {
  const [wanted, ours] = await Promise.all([linesOf('apache-3.9.5'), linesOf('zabra')]);
  assert.deepEqual(ours, wanted);
});

async function linesOf(kind: ServerKind): Promise<string[]> {
  let lines: string[] = [];
  await TestEnsemble.run({ kinds: [kind], extra: EXTRA }, async (ensemble) => {
    await ensemble.start();
    const [server] = ensemble.servers;
    assert.ok(server !== undefined);
    await change(ensemble.connectString);
    await waitFor('the end of the session', 10_000, async () => {
      return server.log().includes('operation=ephemeralZNodeDeletion') || null;
    });
    await server.end('SIGTERM');
    lines = server.log().match(/(?:session|user)=\S+\t.*/g) ?? [];
  });
  // A client's identities are listed in no fixed order.
  const inOrder = (_: string, names: string) => `user=${names.split(',').toSorted().join(',')}`;
  return lines.map((line) => line.replace(/0x[0-9a-f]+/, '0x?').replace(/user=(\S+)/, inOrder));
}

async function change(connectString: string): Promise<void> {
  const client = await connect(connectString, { sessionTimeoutMs: 20_000 });
  const refused = async (call: Promise<unknown>): Promise<void> => {
    await assert.rejects(call);
  };
  await client.addAuth('digest', 'bob:secret');
  await client.create('/a', 'x');
  await refused(client.create('/a', 'x'));
  await client.create('/a/s-', 'x', { sequential: true });
  await client.create('/a/e', 'x', { ephemeral: true });
  await client.create('/a/ttl', 'x', { ttlMs: 100_000 });
  await client.create('/a/ttl-', 'x', { ttlMs: 100_000, sequential: true });
  await client.create('/a/container', 'x', { container: true });
  await client.setData('/a', 'y');
  await refused(client.setData('/none', 'y'));
  await refused(client.delete('/none'));
  await client.setACL('/a', OPEN);
  await refused(client.setACL('/none', OPEN));
  await client.multi([
    { op: 'create', path: '/m', data: 'x' },
    { op: 'check', path: '/m' },
    { op: 'setData', path: '/m', data: 'y' },
    { op: 'create', path: '/m/e', ephemeral: true },
    { op: 'delete', path: '/m/e' },
  ]);
  await refused(
    client.multi([
      { op: 'create', path: '/n', data: 'x' },
      { op: 'delete', path: '/none' },
    ]),
  );
  await client.delete('/m');
  await client.close();
}
