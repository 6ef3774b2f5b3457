/**
 * The election connections carry no votes while there is a leader. They must still work when the
 * leader is lost, and a short disturbance must not replace them (ADR 56).
 */

import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { Drill } from './drill.test-kit.ts';
import { ELECTION_PORT } from './world/member-config.ts';
import { HEALTHY_NET, type Plan } from './world/plan.ts';
import { type Connection, IGNORING_OWNER, type Endpoint } from './world/sim-net.ts';

const SYNC_LIMIT_MS = 10_000;
const PROBE_MS = 2000;
/** zabra.failureDetectionMs plus one second. */
const REPLACED_MS = 2500;
const FORGET_MS = 5000;

function begin(plan: Partial<Plan> = {}): Drill {
  const net = { ...HEALTHY_NET, retransmitUs: 200_000, giveUpUs: 900_000_000 };
  const drill = new Drill({ tickTimeMs: 2000, failureDetectionMs: 1500, net, ...plan });
  drill.start();
  drill.settle();
  drill.run(3 * PROBE_MS);
  return drill;
}

function links({ net }: Drill): Connection[] {
  const isOpen = ({ owner }: Endpoint): boolean => owner !== null && owner !== IGNORING_OWNER;
  return [...net.connections].filter(
    ({ dialler, acceptor }) => acceptor.port === ELECTION_PORT && [dialler, acceptor].some(isOpen),
  );
}

/** Runs for `ms`, and returns how many chunks each election connection carried. */
function countChunks(drill: Drill, ms: number): Map<Connection, number> {
  const counts = new Map(links(drill).map((link) => [link, 0]));
  const { net } = drill;
  const { onSent } = net;
  net.onSent = (from, bytes) => {
    const count = counts.get(from.connection);
    if (count !== undefined) counts.set(from.connection, count + 1);
    onSent(from, bytes);
  };
  drill.run(ms);
  net.onSent = onSent;
  return counts;
}

function assertReplacesLeader(drill: Drill): void {
  const leader = drill.leader();
  drill.server(leader).pause(60_000_000);
  drill.run(REPLACED_MS);
  const others = drill.ensemble.statuses().filter(({ sid }) => sid !== leader);
  const isReplaced = others.every(({ serving, leaderSid }) => serving && leaderSid !== leader);
  assert.ok(isReplaced, drill.state());
}

describe('a frozen leader is replaced in time', () => {
  it('behind a firewall that forgets idle connections', () => {
    const drill = begin({ observerCount: 1 });
    for (let round = 0; round < 10; round++) {
      for (const [link, count] of countChunks(drill, FORGET_MS)) if (count === 0) link.darken();
    }
    assertReplacesLeader(drill);
  });

  it('after the election connections have gone silent', () => {
    const drill = begin({ observerCount: 1 });
    const epoch = drill.ensemble.statuses()[0]?.currentEpoch;
    for (const link of links(drill)) link.darken();
    drill.run(PROBE_MS + SYNC_LIMIT_MS + 500);
    assert.equal(drill.ensemble.statuses()[0]?.currentEpoch, epoch);
    assertReplacesLeader(drill);
  });
});

describe('the election connections', () => {
  const stalls: Record<string, (drill: Drill, sid: number) => void> = {
    'a pause that is shorter than syncLimit': (drill, sid) => {
      drill.server(sid).pause((SYNC_LIMIT_MS - 100) * 1000);
    },
    // TCP retransmits after 6.2 s.
    'an outage of 6 s': (drill, sid) => {
      drill.isolate(sid);
      drill.run(6000);
      drill.heal();
    },
  };
  for (const [name, stall] of Object.entries(stalls)) {
    it(`stay through ${name}`, () => {
      const drill = begin();
      const follower = (drill.leader() % 3) + 1;
      const { connectionCount } = drill.net.counts;
      // The stalls begin at different times between two probes.
      for (let round = 0; round < 8; round++) {
        stall(drill, follower);
        drill.run(2 * SYNC_LIMIT_MS + PROBE_MS / 8);
      }
      assert.equal(drill.net.counts.connectionCount, connectionCount);
    });
  }

  it('of an idle ensemble carry at most two small messages a second', () => {
    const counts = [...countChunks(begin(), 20_000).values()];
    assert.equal(counts.length, 3);
    assert.ok(Math.max(...counts) <= 40, `${counts}`);
  });

  for (const apache of [1, 3]) {
    it(`to an Apache member ${apache} carry no probes, and are dialed again once closed`, () => {
      const drill = begin({ undeclared: [apache] });
      const { host } = drill.server(apache);
      const isItsOwn = (link: Connection) => [link.dialler.host, link.acceptor.host].includes(host);
      const own = [...countChunks(drill, 3 * SYNC_LIMIT_MS)].filter(([link]) => isItsOwn(link));
      assert.deepEqual(
        own.map(([link, count]) => [drill.net.connections.has(link), count]),
        [
          [true, 0],
          [true, 0],
        ],
      );
      for (const [link] of own) link.cut(0, 0);
      drill.run(3 * PROBE_MS);
      const { connectionCount } = drill.net.counts;
      assert.equal(links(drill).filter(isItsOwn).length, 2);
      drill.run(SYNC_LIMIT_MS);
      assert.equal(drill.net.counts.connectionCount, connectionCount);
    });
  }
});
