/**
 * Fast failure detection with real members on simulated networks and disks: a partitioned member is
 * detected within the configured time, and a slow one is not considered dead.
 */

import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { QUIET_PLAN } from './quiet-plan.test-kit.ts';
import { simulate } from './simulation.ts';
import type { Plan } from './world/plan.ts';

const DETECTION_MS = 600;
/** The longest interval between turns, which adds to the detection time. */
const TURN_MS = 25;

const PLAN: Plan = {
  ...QUIET_PLAN,
  voterCount: 3,
  observerCount: 1,
  // Apache's timeout (syncLimit) is five ticks.
  tickTimeMs: 600,
  failureDetectionMs: DETECTION_MS,
  faultsUs: 8_000_000,
};

interface Seen {
  /** How long each leader or learner had been silent when it was detected, in ms. */
  readonly silencesMs: { readonly leader: number[]; readonly learner: number[] };
  /** Log lines of failures that only Apache's timeout (syncLimit) detected. */
  readonly late: string[];
  readonly leaderships: number;
}

function run(seed: number, plan: Plan): Seen {
  const silencesMs = { leader: [] as number[], learner: [] as number[] };
  const late: string[] = [];
  const onLine = (_atUs: number, where: string, what: string): void => {
    if (!where.startsWith('server')) return;
    const fast = /(it|the leader) sent nothing for (\d+) ms /.exec(what);
    if (fast !== null && what.includes('Closing learner')) {
      silencesMs.learner.push(Number(fast[2]));
    } else if (fast !== null && what.includes('No longer following')) {
      silencesMs.leader.push(Number(fast[2]));
    }
    if (/was silent for \d+ ms /.test(what)) late.push(what);
  };
  const { failure, counts } = simulate(seed, { onLine }, plan);
  assert.equal(failure, null);
  return { silencesMs, late, leaderships: counts.leaderships };
}

describe('fast failure detection', () => {
  it('detects a silent partition in time, in 8 seeds', () => {
    const faults = { ...QUIET_PLAN.faults, isolate: 1 };
    const found = { leader: 0, learner: 0 };
    for (let seed = 1; seed <= 8; seed++) {
      const { silencesMs, late } = run(seed, { ...PLAN, faults, faultEveryUs: 2_000_000 });
      assert.deepEqual(late, [], `seed ${seed}`);
      for (const ms of [...silencesMs.leader, ...silencesMs.learner]) {
        assert.ok(ms <= DETECTION_MS + TURN_MS, `seed ${seed}: ${ms} ms`);
      }
      found.leader += silencesMs.leader.length;
      found.learner += silencesMs.learner.length;
    }
    assert.ok(found.leader > 2 && found.learner > 2, JSON.stringify(found));
  });

  it('raises no false alarm if turns, syncs and packets take half the limit, in 8 seeds', () => {
    const plan: Plan = {
      ...PLAN,
      net: { ...PLAN.net, slowOneIn: 50, slowUsMax: 100_000 },
      disk: { ...PLAN.disk, stallOneIn: 100, stallUsMax: 300_000 },
      pace: { ...PLAN.pace, pauseOneIn: 2000, pauseUsMax: 300_000 },
    };
    for (let seed = 1; seed <= 8; seed++) {
      const { silencesMs, late, leaderships } = run(seed, plan);
      assert.deepEqual(silencesMs, { leader: [], learner: [] }, `seed ${seed}`);
      assert.deepEqual(late, [], `seed ${seed}`);
      assert.equal(leaderships, 1, `seed ${seed}`);
    }
  });
});
