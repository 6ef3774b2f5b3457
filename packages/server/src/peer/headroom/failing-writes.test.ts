/** Tests that writes that fail cannot use up a full disk. */

import assert from 'node:assert/strict';
import { it } from 'node:test';
import { OpCode } from '@zabra/protocol';
import { FAILURES_MAX } from './failing-writes.ts';
import {
  create,
  erase,
  GIB,
  HeadroomFixture,
  MIB,
  multi,
  type Op,
  REFUSED,
} from './headroom-fixture.test-kit.ts';

it('stops logging the retries of a delete that fails, and still serves one that succeeds', () => {
  const fixture = new HeadroomFixture();
  fixture.ask(create('/small/child'));
  fixture.setFree(100 * MIB);
  assert.equal(
    fixture.repeat(() => erase('/small')),
    FAILURES_MAX + 1,
  );
  assert.equal(fixture.ask(erase('/large'), fixture.client()), 'OK');
  fixture.pass(1000);
  assert.deepEqual(
    [fixture.ask(erase('/small/child')), fixture.ask(erase('/small'))],
    ['OK', 'OK'],
  );
});

it('limits the bytes of large failing multis, per connection and in total', () => {
  const fixture = new HeadroomFixture({ maxClientCnxns: 0 });
  const names = Array.from({ length: 500 }, (_, index) => `/${'n'.repeat(1000)}${index}`);
  for (const op of [create('/small/child'), ...names.map((name) => create(name))]) fixture.ask(op);
  const failing = multi(erase('/small'), ...names.map(erase));
  fixture.setFree(200 * MIB);
  assert.deepEqual([fixture.ask(failing), fixture.ask(failing)], ['FAILED', REFUSED]);
  let count = 1;
  while (count < 1000 && fixture.ask(failing, fixture.client()) !== REFUSED) count++;
  assert.ok(count > 14 && count < 20, `${count} failures of 500 kB, expected 8 MiB`);
  assert.equal(fixture.ask(erase('/large')), 'OK');
  fixture.setFree(GIB);
  assert.equal(fixture.ask(failing), 'FAILED');
});

it('stops logging failed deletes of many connections, and still serves valid ones', () => {
  const fixture = new HeadroomFixture({ maxClientCnxns: 0 });
  const name = `/${'n'.repeat(1500)}`;
  for (const path of [name, `${name}/child`]) fixture.ask(create(path));
  const space = { freeBytes: 2 * MIB, sizeBytes: 100 * MIB };
  fixture.server.headroom.disk.onSpaces({ log: space, snap: space, isShared: true }, 0);
  fixture.pass(200);
  const logged = [1, 2, 3].map(() => fixture.repeat(() => erase(name), fixture.client()));
  assert.equal(logged.at(-1), 0);
  assert.equal(fixture.ask(multi(erase(`${name}/child`), erase(name))), 'OK');
});

it('limits failing reconfigurations of all connections together', () => {
  const fixture = new HeadroomFixture({ maxClientCnxns: 0 });
  const lists = ['j'.repeat(500_000), '', ''];
  const reconfig: Op = [OpCode.reconfig, (w) => [lists.map((one) => w.string(one)), w.zxid(0)]];
  fixture.setFree(200 * MIB);
  const results = Array.from({ length: 30 }, () => fixture.ask(reconfig, fixture.client()));
  assert.notEqual(results[0], REFUSED);
  assert.deepEqual(results.slice(20), Array(10).fill(REFUSED));
  fixture.pass(1000);
  assert.equal(fixture.ask(reconfig), results[0]);
  // The retries of that connection leave room for the first attempt of another.
  fixture.pass(1000);
  assert.deepEqual([fixture.ask(reconfig), fixture.ask(reconfig)], [results[0], REFUSED]);
  assert.equal(fixture.ask(reconfig, fixture.client()), results[0]);
});

it('does not count a logged refusal against the deletes of a client', () => {
  const fixture = new HeadroomFixture({ autopurgeIntervalMs: 3_600_000 });
  const name = `/${'n'.repeat(3000)}`;
  fixture.ask(create(name));
  fixture.setFree(200 * MIB);
  const { lastLoggedZxid } = fixture.server.disk;
  assert.equal(fixture.ask(multi(create('/a', 5000), create('/b'))), REFUSED);
  assert.equal(fixture.server.disk.lastLoggedZxid, lastLoggedZxid + 1);
  assert.equal(fixture.ask(multi(erase(name))), 'OK');
});
