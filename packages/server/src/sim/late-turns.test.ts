/**
 * An overloaded machine schedules a server late and in short slices. Sessions must not expire
 * because of it, since the server could not receive from their clients meanwhile.
 */

import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { Drill } from './drill.test-kit.ts';
import type { SimClient } from './world/sim-client.ts';

const CLIENT_COUNT = 30;
const TIMEOUT_MS = 4000;
const TICK_MS = 2000;
const EXPIRY = /Expiring session/;
/** A time slice ends before all input is read, so no client is answered in time. */
const SLICES = { inputsMax: 10, inputUs: 100_000 };

interface Scene {
  readonly drill: Drill;
  readonly leader: number;
  readonly clients: readonly SimClient[];
}

/** Starts an ensemble whose clients know either the leader alone or all servers. */
function begin(voterCount: number, isAtLeader: boolean): Scene & { readonly sid: number } {
  const drill = new Drill({ voterCount, tickTimeMs: TICK_MS, failureDetectionMs: 1500 });
  drill.start();
  drill.settle();
  const leader = voterCount === 1 ? 1 : drill.leader();
  const sid = isAtLeader ? leader : (leader % voterCount) + 1;
  const options = { sessionTimeoutMs: TIMEOUT_MS };
  const sids = isAtLeader ? [sid] : [1, 2, 3];
  const clients = Array.from({ length: CLIENT_COUNT }, () => drill.client(sids, noNews, options));
  drill.waitFor('sessions', () => clients.every(({ credentials }) => credentials.sessionLo !== 0));
  drill.run(2 * TIMEOUT_MS);
  assert.equal(drill.countOf(leader, EXPIRY), 0);
  return { drill, leader, clients, sid };
}

function noNews(): void {}

describe('sessions of a server that runs only in short time slices', () => {
  it('survive if it stands alone', () => {
    const { drill, sid } = begin(1, true);
    drill.setPace(sid, SLICES);
    drill.run(60_000);
    assert.equal(drill.countOf(sid, EXPIRY), 0);
  });

  it('survive if it leads, and their clients move when it is replaced', () => {
    const { drill, leader } = begin(3, false);
    drill.setPace(leader, SLICES);
    const expired: string[] = [];
    drill.ensemble.checkers.clientWire.onExpired = (session) => expired.push(session);
    drill.run(60_000);
    assert.deepEqual(expired, []);
  });

  it('survive if it follows, and their clients move when it can no longer answer', () => {
    const { drill, sid, leader } = begin(3, false);
    for (const turnUsMin of [1_200_000, 2_000_000, 3_000_000]) {
      drill.setPace(sid, { turnUsMin, turnUsMax: turnUsMin + 100_000 });
      drill.run(20_000);
    }
    assert.equal(drill.countOf(leader, EXPIRY), 0);
  });

  it('expire within four timeouts after their clients are gone', () => {
    const { drill, sid, clients } = begin(1, true);
    drill.setPace(sid, SLICES);
    drill.run(10_000);
    for (const client of clients) client.crash(true);
    // Allow extra time for the server to read the clients' queued requests.
    drill.run(4 * TIMEOUT_MS + TICK_MS + 10_000);
    assert.equal(drill.countOf(sid, EXPIRY), CLIENT_COUNT);
  });
});
