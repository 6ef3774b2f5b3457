/**
 * Tests the edges of a session's life (ADR 56): a client that speaks at the last moment, a member
 * that stops in order, and a host whose clocks jump. The checkers of guarantee 1 watch every test.
 */

import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { GetDataRequest } from '@zabra/client/session';
import { Prng } from '@zabra/protocol';
import { Drill, setRequest } from './drill.test-kit.ts';
import { Pinger } from './timing/pinger.ts';
import { CLIENT_PORT, OBSERVER_MASTER_PORT } from './world/member-config.ts';
import { HEALTHY_NET, type Plan } from './world/plan.ts';

const TICK_MS = 2000;
const TIMEOUT_MS = 10_000;
const TIMEOUT_MS_MIN = 2 * TICK_MS;
const PING_MS = 250;
const EXPIRY = /Expiring session/;
const OBSERVER = 4;

const SEATS = ['the leader', 'a follower', 'an observer', 'an observer behind a follower'] as const;
type Seat = (typeof SEATS)[number];
const LEARNERS = SEATS.slice(1);

interface Scene {
  readonly drill: Drill;
  readonly leader: number;
  /** The member in that seat. */
  readonly sid: number;
}

function begin(seat: Seat, plan: Partial<Plan> = {}): Scene {
  const drill = new Drill({
    tickTimeMs: TICK_MS,
    failureDetectionMs: 1500,
    observerCount: 1,
    hasObserverMasters: seat === 'an observer behind a follower',
    net: { ...HEALTHY_NET, giveUpUs: 900_000_000 },
    ...plan,
  });
  drill.start();
  drill.settle();
  drill.run(TICK_MS);
  const leader = drill.leader();
  const sid = seat === 'the leader' ? leader : seat === 'a follower' ? (leader % 3) + 1 : OBSERVER;
  return { drill, leader, sid };
}

function ping({ clock, net }: Drill, sid: number, timeoutMs: number, everyMs: number): Pinger {
  return new Pinger({ clock, net, prng: new Prng(1) }, sid, timeoutMs, everyMs * 1000);
}

function expiryCount(drill: Drill): number {
  return drill.ensemble.servers.reduce((sum, { sid }) => sum + drill.countOf(sid, EXPIRY), 0);
}

function masterOf(drill: Drill): number {
  const master = [...drill.net.connections].find(
    ({ dialler, acceptor }) =>
      dialler.host === drill.server(OBSERVER).host &&
      acceptor.port === OBSERVER_MASTER_PORT &&
      acceptor.owner !== null,
  );
  return drill.ensemble.servers.find(({ host }) => host === master?.acceptor.host)?.sid ?? -1;
}

describe('a client that speaks within its timeout', () => {
  for (const seat of SEATS) {
    it(`keeps its connection to ${seat}`, () => {
      const { drill, sid } = begin(seat);
      const pinger = ping(drill, sid, TIMEOUT_MS, TIMEOUT_MS - 20);
      drill.run(12 * TIMEOUT_MS);
      assert.deepEqual([pinger.lostAfterUs, expiryCount(drill)], [-1, 0]);
    });
  }

  for (const seat of LEARNERS) {
    it(`by the clock of ${seat} keeps its session, although the leader's clock is faster`, () => {
      const { drill, sid, leader } = begin(seat);
      drill.server(leader).setDrift(45_000);
      // The pings fall on every part of the leader's tick.
      const pingers = [1, 40, 90].map((earlyMs) => ping(drill, sid, 40_000, 39_980 - earlyMs));
      drill.run(6 * 40_000);
      assert.deepEqual(
        [pingers.map(({ lostAfterUs }) => lostAfterUs), expiryCount(drill)],
        [[-1, -1, -1], 0],
      );
    });

    it(`does not delay the expiry of a silent client of ${seat}`, () => {
      const { drill, sid } = begin(seat);
      ping(drill, sid, 40_000, 39_900);
      const silent = ping(drill, sid, TIMEOUT_MS, 100 * TIMEOUT_MS);
      drill.run(TIMEOUT_MS + 2 * PING_MS);
      assert.ok(silent.lostAfterUs > 0);
      drill.run(TICK_MS + 4 * PING_MS);
      assert.equal(expiryCount(drill), 1);
    });
  }
});

describe("a dead client's session", () => {
  /** Returns how long the session lasts if its member is lost 8 s after the client. */
  function lifeMs({ drill, sid }: Scene, lose: (sid: number) => void): number {
    const client = drill.client([sid], () => undefined, { sessionTimeoutMs: TIMEOUT_MS });
    drill.run(1000);
    client.submit(new GetDataRequest('/'));
    drill.run(10);
    client.crash(true);
    const diedUs = drill.clock.nowUs;
    drill.run(8000);
    lose(sid);
    drill.waitFor('the expiry', () => expiryCount(drill) === 1);
    return (drill.clock.nowUs - diedUs) / 1000;
  }

  for (const seat of LEARNERS) {
    it(`gets no new timeout if ${seat} stops in order`, () => {
      const scene = begin(seat);
      const ms = lifeMs(scene, (sid) => scene.drill.server(sid).stop());
      assert.ok(ms >= TIMEOUT_MS && ms <= TIMEOUT_MS + TICK_MS + 3 * PING_MS, `${ms} ms`);
    });

    it(`gets a new timeout if ${seat} is killed`, () => {
      const scene = begin(seat);
      const ms = lifeMs(scene, (sid) => scene.drill.server(sid).kill());
      assert.ok(ms >= 8000 + TIMEOUT_MS - 2 * PING_MS, `${ms} ms`);
    });
  }

  it('lasts for a timeout after the last reply of a member that stops', () => {
    const { drill, sid } = begin('a follower');
    const client = drill.client([sid], () => undefined, { sessionTimeoutMs: TIMEOUT_MS });
    drill.run(1000);
    for (const voter of [1, 2, 3]) drill.setSyncTime(voter, 4000);
    client.submit(setRequest('/', ''));
    drill.run(10);
    client.crash(true);
    drill.server(sid).stop();
    drill.run(4000 + TIMEOUT_MS - 100);
    assert.deepEqual([drill.server(sid).isRunning, expiryCount(drill)], [false, 0]);
  });

  it("outlasts its observer's lease if only the observer's master stops in order", () => {
    const scene = begin('an observer behind a follower');
    const { drill } = scene;
    const ms = lifeMs(scene, () => {
      const master = masterOf(drill);
      drill.isolate(OBSERVER);
      drill.server(master).stop();
    });
    assert.ok(ms >= 8000 + TIMEOUT_MS - 2 * PING_MS, `${ms} ms`);
  });
});

describe('a host that was suspended', () => {
  for (const seat of SEATS) {
    it(`and cut off confirms no expired session of ${seat}`, () => {
      const { drill, sid } = begin(seat);
      const pinger = ping(drill, sid, TIMEOUT_MS_MIN, 100);
      drill.run(TICK_MS);
      drill.isolate(sid);
      drill.server(sid).suspend(20_000);
      drill.run(19_999);
      assert.equal(expiryCount(drill), 1);
      drill.waitFor('the end of the connection', () => pinger.lostAfterUs > 0);
    });
  }

  for (const seat of LEARNERS) {
    it(`withholds the replies of ${seat} while an expiry is not committed yet`, () => {
      const outcomes = new Set<string>();
      for (let ms = TIMEOUT_MS_MIN; ms <= TIMEOUT_MS_MIN + TICK_MS + 2 * PING_MS; ms += 100) {
        const { drill, sid } = begin(seat);
        ping(drill, sid, TIMEOUT_MS_MIN, 100);
        drill.run(TICK_MS / 2);
        for (const voter of [1, 2, 3]) drill.setSyncTime(voter, 4000);
        const sentCount = countSent(drill, sid);
        drill.server(sid).suspend(ms);
        drill.run(ms + 6 * PING_MS);
        outcomes.add(`${expiryCount(drill) > 0 ? 'expiring' : 'alive'}, ${sentCount() > 0}`);
      }
      assert.deepEqual([...outcomes], ['alive, true', 'expiring, false']);
    });
  }

  it("lets no session expire that is active on the host's observer", () => {
    for (let ms = 1000; ms <= 1000 + TICK_MS; ms += 100) {
      const { drill } = begin('an observer behind a follower');
      const pinger = ping(drill, OBSERVER, TIMEOUT_MS, TIMEOUT_MS - 100);
      drill.run(TIMEOUT_MS - 900);
      drill.server(masterOf(drill)).suspend(ms);
      drill.run(TIMEOUT_MS);
      assert.deepEqual([pinger.lostAfterUs, expiryCount(drill)], [-1, 0], `${ms} ms`);
    }
  });

  it('gives no lease to its observer if it was deposed meanwhile', () => {
    const { drill, leader } = begin('an observer');
    ping(drill, OBSERVER, 40_000, 100);
    drill.run(TICK_MS);
    const others = [1, 2, 3].filter((sid) => sid !== leader).map((sid) => drill.server(sid).host);
    for (const one of [leader, OBSERVER].map((sid) => drill.server(sid).host)) {
      for (const other of others) {
        drill.net.block(one, other);
        drill.net.block(other, one);
      }
    }
    drill.server(leader).suspend(9000);
    // The lease that began before the suspension lets it answer for a quarter of the timeout.
    drill.run(10_100);
    const sentCount = countSent(drill, OBSERVER);
    drill.run(5000);
    assert.equal(sentCount(), 0);
  });

  it('closes the connection of an idle client before its session expires', () => {
    const { drill, sid } = begin('a follower');
    const silent = ping(drill, sid, TIMEOUT_MS, 100 * TIMEOUT_MS);
    drill.run(1000);
    drill.server(sid).suspend(6000);
    drill.waitFor('the expiry', () => expiryCount(drill) === 1);
    assert.ok(silent.lostAfterUs > 0);
  });

  it('does so for a client that was moving to it', () => {
    const { drill, sid, leader } = begin('a follower');
    const first = drill.client([leader], () => undefined, { sessionTimeoutMs: TIMEOUT_MS });
    drill.run(100);
    // The leader answers the move once this write is committed.
    for (const voter of [1, 2, 3]) drill.setSyncTime(voter, 4000);
    first.submit(setRequest('/', ''));
    drill.run(10);
    first.crash(false);
    const options = { sessionTimeoutMs: TIMEOUT_MS, credentials: first.credentials };
    const moved = drill.client([sid], () => undefined, options);
    drill.run(100);
    drill.net.block(moved.host, drill.server(sid).host);
    for (const voter of [1, 2, 3]) drill.setSyncTime(voter, 1);
    drill.server(sid).suspend(3500);
    drill.run(5000);
    const { clientWire } = drill.ensemble.checkers;
    assert.equal(clientWire.linesOf(sid).length, 1);
    drill.waitFor('the expiry', () => expiryCount(drill) === 1, 100);
    assert.equal(clientWire.linesOf(sid).length, 0);
  });
});

/** Returns a function that counts what the member has sent to clients since this call. */
function countSent({ net, ensemble }: Drill, sid: number): () => number {
  const { onSent } = net;
  let count = 0;
  net.onSent = (from, bytes) => {
    if (from.port === CLIENT_PORT && from.host === ensemble.servers[sid - 1]?.host) count++;
    onSent(from, bytes);
  };
  return () => count;
}

describe('a step of the wall clock', () => {
  for (const seat of SEATS) {
    it(`delays the replies of ${seat} by less than a third of the shortest timeout`, () => {
      const { drill, sid } = begin(seat);
      const pinger = ping(drill, sid, TIMEOUT_MS_MIN, 10);
      drill.run(TICK_MS);
      for (const byMs of [100, 3_600_000, -3_600_000, 5000, 5000, 5000, 5000]) {
        for (const server of drill.ensemble.servers) server.jumpWallClock(byMs);
        const sinceUs = drill.clock.nowUs;
        drill.run(2);
        const sentCount = countSent(drill, sid);
        drill.waitFor('a reply', () => sentCount() > 0);
        const waitedMs = (drill.clock.nowUs - sinceUs) / 1000;
        assert.ok(waitedMs < (byMs < 0 ? 50 : TIMEOUT_MS_MIN / 3), `${waitedMs} ms`);
        drill.run(TICK_MS + 60);
      }
      assert.deepEqual([pinger.lostAfterUs, expiryCount(drill)], [-1, 0]);
    });
  }
});
