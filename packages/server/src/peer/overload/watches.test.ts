/** Tests which clients a server disconnects when their watches leave no room for the data. */

import assert from 'node:assert/strict';
import { it } from 'node:test';
import { create, exists, OverloadFixture, MIB, type Op } from './overload-fixture.test-kit.ts';

/** Fills a server that has the watches of two clients. Returns who was closed, and the data. */
function fillBeside(longWatchCount: number): [boolean[], number] {
  const fixture = new OverloadFixture();
  fixture.setLimit(32 * MIB);
  const [hoarder, modest] = [fixture.client(40_000), fixture.client(40_000)];
  for (let index = 0; index < 500; index++) fixture.ask(exists(`/${index}`, true), modest);
  for (let index = 0; index < longWatchCount; index++) {
    assert.equal(fixture.ask(exists(`/${index}`.padEnd(50_000, 'w'), true), hoarder), 'NONODE');
  }
  fixture.repeat((index) => create(`/${index}`, 10_000));
  const closed = [hoarder, modest].map(({ connection }) => connection.destroy);
  return [closed, Math.round(fixture.server.overload.ledger.dataBytes / MIB)];
}

it('closes the connection with the largest watches if the data needs their memory', () => {
  assert.deepEqual(fillBeside(160), [[true, false], 8]);
});

it('keeps watches that fit beside the data', () => {
  assert.deepEqual(fillBeside(60), [[false, false], 8]);
});

it("frees a leaker's memory although another client's watches lie in between", () => {
  const fixture = new OverloadFixture();
  fixture.setLimit(32 * MIB);
  const [leaker, modest] = [fixture.client(), fixture.client()];
  const leak = (index: number): Op => {
    if (index % 100 === 0) fixture.ask(exists(`/m${index}`.padEnd(900, 'w'), true), modest);
    return exists(`/${index}`.padEnd(900, 'w'), true);
  };
  fixture.repeat(leak, leaker);
  fixture.repeat((index) => create(`/${index}`, 10_000));
  fixture.pass(1000);
  assert.deepEqual([leaker.connection.destroy, modest.connection.destroy], [true, false]);
  assert.ok(fixture.server.overload.ledger.watchBytes < MIB);
});
