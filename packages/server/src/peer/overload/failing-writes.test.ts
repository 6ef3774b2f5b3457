/** Tests that writes that fail cannot use up a full disk. */

import assert from 'node:assert/strict';
import { it } from 'node:test';
import { OpCode } from '@zabra/protocol';
import {
  create,
  erase,
  GIB,
  OverloadFixture,
  MIB,
  multi,
  type Op,
  REFUSED,
} from './overload-fixture.test-kit.ts';

it('stops logging the retries of a delete that fails, and still serves one that succeeds', () => {
  const fixture = new OverloadFixture();
  fixture.ask(create('/small/child'));
  const space = { freeBytes: 2 * MIB, sizeBytes: 100 * MIB };
  fixture.server.overload.disk.onSpaces({ log: space, snap: space, isShared: true }, 0);
  fixture.pass(200);
  const count = fixture.repeat(() => erase('/small'));
  assert.ok(count > 400 && count < 700, `${count} failures, expected 64 KiB`);
  assert.deepEqual(
    [fixture.ask(erase('/small/child')), fixture.ask(erase('/small'))],
    ['OK', 'OK'],
  );
});

it('limits the bytes of large failing multis', () => {
  const fixture = new OverloadFixture({ maxClientCnxns: 0 });
  const names = Array.from({ length: 500 }, (_, index) => `/${'n'.repeat(1000)}${index}`);
  for (const op of [create('/small/child'), ...names.map((name) => create(name))]) fixture.ask(op);
  const failing = multi(erase('/small'), ...names.map(erase));
  fixture.setFree(200 * MIB);
  let count = 0;
  while (count < 1000 && fixture.ask(failing, fixture.client()) !== REFUSED) count++;
  assert.ok(count > 11 && count < 15, `${count} failures of 500 kB, expected 6 MiB`);
  assert.equal(fixture.ask(erase('/large')), 'OK');
  fixture.setFree(GIB);
  assert.equal(fixture.ask(failing), 'FAILED');
});

it('stops logging failed deletes of many connections, and still serves valid ones', () => {
  const fixture = new OverloadFixture({ maxClientCnxns: 0 });
  const name = `/${'n'.repeat(1500)}`;
  for (const path of [name, `${name}/child`]) fixture.ask(create(path));
  const clients = [1, 2, 3].map(() => fixture.client());
  const space = { freeBytes: 2 * MIB, sizeBytes: 100 * MIB };
  fixture.server.overload.disk.onSpaces({ log: space, snap: space, isShared: true }, 0);
  fixture.pass(200);
  const logged = clients.map((client) => fixture.repeat(() => erase(name), client));
  assert.equal(logged.at(-1), 0);
  assert.equal(fixture.ask(multi(erase(`${name}/child`), erase(name))), 'OK');
});

it('limits failing reconfigurations for each address', () => {
  const fixture = new OverloadFixture({ maxClientCnxns: 0 });
  const lists = ['j'.repeat(500_000), '', ''];
  const reconfig: Op = [OpCode.reconfig, (w) => [lists.map((one) => w.string(one)), w.zxid(0)]];
  const other = fixture.connect('10.0.0.9');
  other.handshake();
  fixture.setFree(200 * MIB);
  const results = Array.from({ length: 30 }, () => fixture.ask(reconfig));
  assert.notEqual(results[0], REFUSED);
  assert.deepEqual(results.slice(20), Array(10).fill(REFUSED));
  fixture.pass(1000);
  assert.equal(fixture.ask(reconfig), results[0]);
  // The retries from that address leave room for the first attempt of another.
  fixture.pass(1000);
  assert.deepEqual([fixture.ask(reconfig), fixture.ask(reconfig)], [results[0], REFUSED]);
  assert.equal(fixture.ask(reconfig, other), results[0]);
});

it('does not count a logged refusal against the deletes of a client', () => {
  const fixture = new OverloadFixture();
  const name = `/${'n'.repeat(3000)}`;
  fixture.ask(create(name));
  fixture.setFree(256.1 * MIB);
  const { lastLoggedZxid } = fixture.server.storage;
  assert.equal(fixture.ask(multi(create('/a', 500_000), create('/b'))), REFUSED);
  assert.equal(fixture.server.storage.lastLoggedZxid, lastLoggedZxid + 1);
  fixture.setFree(200 * MIB);
  assert.equal(fixture.ask(multi(erase(name))), 'OK');
});
