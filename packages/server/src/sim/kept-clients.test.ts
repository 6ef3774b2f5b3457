/**
 * Clients of the surviving members stay connected when the leader is lost (ADR 40), unless their
 * server cannot be sure of a result. The checkers verify replies, order and watches throughout.
 */

import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import {
  GetDataRequest,
  type Request,
  type SessionOptions,
  SyncRequest,
} from '@zabra/client/session';
import { ErrorCode, errorName, utf8Decode } from '@zabra/protocol';
import { createRequest, Drill, setRequest } from './drill.test-kit.ts';
import { closingPlan, crashingPlan } from './quiet-plan.test-kit.ts';
import { simulate } from './simulation.ts';
import type { Plan } from './world/plan.ts';

const OK = errorName(ErrorCode.OK);
const LOST = errorName(ErrorCode.CONNECTIONLOSS);
/** Clients stay connected for a third of this timeout without a leader, which is ample here. */
const PATIENT = { sessionTimeoutMs: 10_000 };
/** The first client of a drill. */
const CLIENT_HOST = '10.0.1.1';

/** The member with the highest sid leads. */
function started(plan: Partial<Plan> = {}): Drill {
  const drill = new Drill({ tickTimeMs: 500, failureDetectionMs: 300, ...plan });
  drill.start();
  drill.settle();
  drill.run(300);
  assert.equal(drill.leader(), plan.voterCount ?? 3);
  return drill;
}

/** A client that has created `path`, with the results of its later requests. */
function connect(drill: Drill, sids: number[], path: string, options: Partial<SessionOptions>) {
  const answers: string[] = [];
  const client = drill.client(sids, ({ code }) => answers.push(errorName(code)), options);
  client.submit(createRequest(path, 'first'));
  drill.waitFor('the first write', () => answers.length === 1);
  answers.length = 0;
  return { client, answers };
}

function block(drill: Drill, from: number, to: number): void {
  drill.net.block(drill.server(from).host, drill.server(to).host);
}

/** Keeps 20 writes in flight through `sid`. Returns the counts of their results. */
function pipeline(drill: Drill, sid: number): Record<string, number> {
  const counts: Record<string, number> = { [OK]: 0 };
  const path = `/at-${sid}`;
  const onReply = ({ code }: Request): void => {
    counts[errorName(code)] = (counts[errorName(code)] ?? 0) + 1;
    drill.clock.after(5000, () => client.submit(setRequest(path, 'x')));
  };
  const client = drill.client([sid], onReply, PATIENT);
  client.submit(createRequest(path, 'x'));
  for (let count = 1; count < 20; count++) client.submit(setRequest(path, 'x'));
  return counts;
}

describe('pipelining clients of the other members lose no request', () => {
  const faults: Record<string, (drill: Drill, leader: number) => void> = {
    'is killed': (drill, leader) => drill.server(leader).kill(),
    'loses power': (drill, leader) => drill.server(leader).cutPower(),
    'is cut off': (drill, leader) => drill.isolate(leader),
  };
  for (const [what, strike] of Object.entries(faults)) {
    it(`when the leader ${what}`, () => {
      for (let delayMs = 50; delayMs < 54; delayMs++) {
        const drill = started();
        const results = [1, 2].map((sid) => pipeline(drill, sid));
        drill.run(delayMs);
        strike(drill, 3);
        drill.waitFor('another leader', () => [1, 2].includes(drill.leader()));
        const before = results.map((counts) => counts[OK] ?? 0);
        drill.run(100);
        for (const [index, counts] of results.entries()) {
          assert.deepEqual(Object.keys(counts), [OK]);
          assert.ok((counts[OK] ?? 0) > (before[index] ?? 0) + 20);
        }
      }
    });
  }
});

it('no guarantee breaks when members crash repeatedly, also during elections', () => {
  const seeds = process.env['ZABRA_NIGHT'] === '1' ? 5000 : 20;
  for (let seed = 1; seed <= seeds; seed++) {
    assert.equal(simulate(seed, null, crashingPlan(seed)).failure, null, `seed ${seed}`);
  }
});

it("an ensemble recovers when its first client write reached only one member's log", () => {
  assert.equal(simulate(13_877, null, crashingPlan(13_877)).failure, null);
});

describe('a write in flight', () => {
  it('is submitted again if the leader never received it', () => {
    const drill = started();
    const { client, answers } = connect(drill, [1], '/a', PATIENT);
    block(drill, 1, 3);
    client.submit(createRequest('/b', 'x'));
    drill.run(20);
    drill.server(3).cutPower();
    drill.run(2000);
    assert.deepEqual(answers, [OK]);
  });

  it('at an observer is submitted again too', () => {
    const drill = started({ observerCount: 1 });
    const { client, answers } = connect(drill, [4], '/a', PATIENT);
    client.submit(createRequest('/b', 'x'));
    drill.server(3).kill();
    drill.run(2000);
    assert.deepEqual(answers, [OK]);
  });

  it('at an observer survives a leader that goes silent', () => {
    for (let delayMs = 0; delayMs < 50; delayMs += 10) {
      const drill = started({ observerCount: 1 });
      const { client, answers } = connect(drill, [4], '/a', PATIENT);
      drill.run(delayMs);
      drill.forget();
      drill.isolate(3);
      client.submit(createRequest('/b', 'x'));
      drill.run(2000);
      assert.ok(!drill.hasSaid(4, 'Elected sid 3'));
      assert.deepEqual(answers, [OK]);
    }
  });

  it('is answered from the history of the other follower, after the reads before it', () => {
    const drill = started();
    const { client, answers } = connect(drill, [1], '/a', PATIENT);
    block(drill, 3, 1);
    const read = new GetDataRequest('/a');
    for (const request of [new SyncRequest('/'), read, setRequest('/a', 'second')]) {
      client.submit(request);
    }
    client.submit(createRequest('/b', 'x'));
    drill.run(20);
    drill.server(3).cutPower();
    drill.run(2000);
    assert.deepEqual(answers, [OK, OK, OK, OK]);
    const data = read.reply?.data ?? new Uint8Array(0);
    assert.equal(utf8Decode(data, 0, data.length), 'first');
  });

  it('is not answered from a log that the new leader replaces', () => {
    const drill = started({ voterCount: 5 });
    const { client, answers } = connect(drill, [1], '/a', PATIENT);
    for (const sid of [2, 3, 4]) {
      block(drill, 5, sid);
      block(drill, 1, sid);
    }
    client.submit(createRequest('/b', 'x'));
    drill.run(20);
    drill.server(5).cutPower();
    drill.waitFor('another leader', () => drill.leader() !== -1);
    assert.deepEqual(answers, []);
    drill.heal();
    drill.settle();
    drill.run(500);
    assert.deepEqual(answers, [LOST]);
    assert.equal(drill.read(1, '/b'), null);
  });

  it('is dropped if its session has moved and only the lost leader knew', () => {
    for (const to of [2, 3]) {
      const drill = started();
      const { client } = connect(drill, [1], '/a', PATIENT);
      drill.isolate(1);
      client.submit(createRequest('/late', 'x'));
      drill.run(10);
      const { credentials } = client;
      drill.net.block(CLIENT_HOST, drill.server(1).host);
      client.crash(true);
      const seen: number[] = [];
      const moved = drill.client([to], ({ code }) => seen.push(code), { ...PATIENT, credentials });
      moved.submit(new GetDataRequest('/late'));
      drill.waitFor('the read', () => seen.length === 1);
      assert.deepEqual(seen, [ErrorCode.NONODE]);
      moved.crash(true);
      drill.server(3).cutPower();
      drill.heal();
      drill.waitFor('another leader', () => drill.leader() !== -1);
      drill.run(1000);
      assert.equal(drill.read(1, '/late'), null);
    }
  });
});

describe('a member that finds no leader disconnects its clients', () => {
  const rows: readonly [when: string, sessionTimeoutMs: number, afterMs: number][] = [
    ['after zabra.keepClientsMs', 10_000, 1000],
    ['after two thirds of a short session timeout', 1200, 750],
  ];
  for (const [when, sessionTimeoutMs, afterMs] of rows) {
    it(when, () => {
      const drill = started();
      const { client, answers } = connect(drill, [1], '/a', { sessionTimeoutMs });
      for (const sid of [3, 2]) drill.server(sid).kill();
      drill.run(10);
      client.submit(new GetDataRequest('/a'));
      drill.run(afterMs - 200);
      assert.deepEqual(answers, []);
      drill.run(250);
      assert.deepEqual(answers, [LOST]);
    });
  }

  it('before their sessions can expire, if only outbound traffic fails', () => {
    const drill = started({ failureDetectionMs: 1000 });
    const { client, answers } = connect(drill, [1], '/a', { sessionTimeoutMs: 2400 });
    for (const sid of [2, 3]) block(drill, 1, sid);
    client.submit(setRequest('/a', 'x'));
    drill.run(1650);
    assert.deepEqual(answers, [LOST]);
  });

  it('immediately if another member behaves like Apache', () => {
    const drill = started({ undeclared: [2] });
    const { client, answers } = connect(drill, [1], '/a', PATIENT);
    client.submit(setRequest('/a', 'x'));
    drill.server(3).kill();
    drill.run(20);
    assert.deepEqual(answers, [LOST]);
  });
});

it('with zabra.keepClientsMs=0, no connection outlives its role, in 3 seeds', () => {
  for (let seed = 1; seed <= 3; seed++) {
    assert.equal(simulate(seed, null, closingPlan(seed)).failure, null, `seed ${seed}`);
  }
});
