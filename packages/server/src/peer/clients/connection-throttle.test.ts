/** The token bucket, the drop probability, and what a client of a throttled server sees. */

import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { Prng } from '@zabra/protocol';
import { type ConnectionThrottleConfig, NO_THROTTLE } from '../api/throttle-config.ts';
import { ServerFixture } from '../server-fixture.test-kit.ts';
import { ConnectionThrottle } from './connection-throttle.ts';

function configOf(changes: Partial<ConnectionThrottleConfig>): ConnectionThrottleConfig {
  return { ...NO_THROTTLE.connections, ...changes };
}

function throttle(changes: Partial<ConnectionThrottleConfig>): ConnectionThrottle {
  return new ConnectionThrottle(configOf(changes), new Prng(1), 0);
}

/** Attempts `count` connections at the given time and returns how many are admitted. */
function admitted(
  of: ConnectionThrottle,
  count: number,
  nowMs: number,
  kind: 'new' | 'local' | 'renew' = 'new',
): number {
  let total = 0;
  for (let index = 0; index < count; index++) if (of.admits(kind, nowMs)) total++;
  return total;
}

describe('ConnectionThrottle', () => {
  it('admits a burst of the bucket size, and then admits at the refill rate', () => {
    const bucket = throttle({ tokensMax: 10, fillMs: 100, fillTokens: 2 });
    assert.equal(admitted(bucket, 20, 0), 10);
    assert.equal(bucket.deficit, 10);
    assert.equal(admitted(bucket, 20, 99), 0);
    assert.equal(admitted(bucket, 20, 100), 2);
    assert.equal(admitted(bucket, 20, 250), 2);
    assert.equal(admitted(bucket, 20, 300), 2, 'a part of the time is not lost');
  });

  it('never holds more than its size', () => {
    const bucket = throttle({ tokensMax: 3, fillMs: 1 });
    assert.equal(admitted(bucket, 20, 1_000_000), 3);
  });

  it('weights sessions, and scales the bucket accordingly', () => {
    const weights = { tokensMax: 4, fillMs: 10, isWeighted: true, newWeight: 3, renewWeight: 2 };
    assert.equal(admitted(throttle(weights), 20, 0), 4);
    assert.equal(admitted(throttle(weights), 20, 0, 'renew'), 6);
    assert.equal(admitted(throttle(weights), 20, 0, 'local'), 12);
    const bucket = throttle(weights);
    admitted(bucket, 20, 0);
    assert.equal(admitted(bucket, 20, 10), 1, 'the refill too');
  });

  it('raises the drop probability while the bucket is empty, and lowers it while full', () => {
    const bucket = throttle({
      tokensMax: 5,
      fillMs: 1000,
      fillTokens: 5,
      freezeMs: 10,
      dropIncrease: 0.25,
      dropDecrease: 0.125,
    });
    const probabilities: number[] = [];
    for (let nowMs = 0; nowMs < 100; nowMs += 11) {
      admitted(bucket, 6, nowMs);
      probabilities.push(bucket.dropProbability);
    }
    assert.deepEqual(probabilities.slice(0, 6), [0, 0.25, 0.5, 0.75, 1, 1]);
    // The refilled bucket stays full while all are refused, so the probability falls at each step.
    const falling: number[] = [];
    for (let nowMs = 2000; nowMs < 2080; nowMs += 11) {
      bucket.admits('new', nowMs);
      falling.push(bucket.dropProbability);
    }
    assert.ok((falling.at(-1) ?? 1) < 1, falling.join());
    assert.deepEqual(
      [...falling].sort((a, b) => b - a),
      falling,
    );
  });

  it('changes the drop probability at most once per freeze time', () => {
    const bucket = throttle({ tokensMax: 1, fillMs: 100_000, freezeMs: 50, dropIncrease: 0.1 });
    admitted(bucket, 2, 0);
    for (let nowMs = 1; nowMs <= 51; nowMs++) bucket.admits('new', nowMs);
    assert.equal(bucket.dropProbability, 0.1);
  });

  it('drops connections at about the drop probability', () => {
    const bucket = throttle({ tokensMax: 1, fillMs: 1, freezeMs: 0, dropIncrease: 0.3 });
    admitted(bucket, 2, 0);
    bucket.admits('new', 0.5);
    assert.equal(bucket.dropProbability, 0.3);
    const frozen = new ConnectionThrottle(
      configOf({ tokensMax: 1, freezeMs: 1e9 }),
      new Prng(7),
      0,
    );
    assert.equal(admitted(frozen, 1000, 0), 1, 'without a step there is no chance of refusal');
  });
});

describe('connection_throttle_tokens', () => {
  const throttled = (changes: Partial<ConnectionThrottleConfig>): ServerFixture =>
    new ServerFixture({
      maxClientCnxns: 0,
      throttle: { ...NO_THROTTLE, connections: configOf(changes) },
    });

  it('silently closes a connection that comes too soon, and counts it', () => {
    const fixture = throttled({ tokensMax: 3, fillMs: 100 });
    const clients = Array.from({ length: 5 }, () => fixture.connect());
    for (const client of clients) client.greet({});
    fixture.run();
    assert.deepEqual(
      clients.map(({ closed }) => closed),
      ['', '', '', 'cut', 'cut'],
    );
    assert.equal(clients[4]?.raw().length, 0);
    assert.equal(fixture.server.stats.connectionRejectedCount, 2);
    assert.equal(fixture.server.stats.connectionRequestCount, 3);
    assert.equal(fixture.server.stats.connectionTokenDeficit.max, 3);
    fixture.pass(100);
    assert.notEqual(fixture.connect().handshake(), null);
  });

  it('also counts resumed sessions', () => {
    const fixture = throttled({ tokensMax: 2, fillMs: 1_000_000 });
    const client = fixture.connect();
    const session = client.handshake();
    assert.deepEqual(fixture.connect().handshake({ session }), session);
    const third = fixture.connect();
    assert.equal(third.handshake({ session }), null);
    assert.equal(third.closed, 'cut');
  });

  it('exposes the drop probability as a metric', () => {
    const fixture = throttled({ tokensMax: 1, fillMs: 1_000_000, freezeMs: 10, dropIncrease: 0.5 });
    const value = (): number | undefined =>
      fixture.view.metrics().find(({ name }) => name === 'connection_drop_probability')?.value;
    fixture.client();
    assert.equal(value(), 0);
    fixture.pass(100);
    fixture.connect().handshake();
    assert.equal(value(), 0.5);
  });
});
