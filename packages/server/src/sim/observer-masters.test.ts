/**
 * Observer masters in a simulated ensemble, with all checkers active: no observer connects to the
 * leader, and observers find another master when theirs fails.
 */

import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { QUIET_PLAN } from './quiet-plan.test-kit.ts';
import { simulate } from './simulation.ts';
import type { Plan } from './world/plan.ts';

const PLAN: Plan = {
  ...QUIET_PLAN,
  voterCount: 3,
  observerCount: 2,
  hasObserverMasters: true,
};

/** Runs the plan. Returns each server that synchronized an observer, with its role at the time. */
function mastersOf(seed: number, plan: Plan): { role: string; server: string }[] {
  const roles = new Map<string, string>();
  const found: { role: string; server: string }[] = [];
  const onLine = (_atUs: number, server: string, what: string): void => {
    const role = /QuorumPeer: (LOOKING|FOLLOWING|LEADING)/.exec(what)?.[1];
    if (role !== undefined) roles.set(server, role);
    const sid = Number(/LearnerHandler: Synchronising (\d+) at/.exec(what)?.[1] ?? 0);
    if (sid > plan.voterCount) found.push({ role: roles.get(server) ?? '', server });
  };
  const { failure } = simulate(seed, { onLine }, plan);
  assert.equal(failure, null);
  return found;
}

describe('observers attached to followers', () => {
  it('connect only to followers', () => {
    for (let seed = 1; seed <= 2; seed++) {
      const masters = mastersOf(seed, PLAN);
      assert.ok(masters.length >= 2, `${masters.length} times`);
      assert.deepEqual(new Set(masters.map(({ role }) => role)), new Set(['FOLLOWING']));
    }
  });

  it('find other masters when members crash, pause or are partitioned', () => {
    const faults = { ...QUIET_PLAN.faults, kill: 5, powerCut: 2, isolate: 2, pause: 1, cut: 3 };
    const plan = { ...PLAN, faults, faultEveryUs: 400_000, observerMasterBytesMax: 2000 };
    const servers = new Set<string>();
    let count = 0;
    for (let seed = 1; seed <= 6; seed++) {
      const masters = mastersOf(seed, plan);
      for (const { role, server } of masters) {
        assert.equal(role, 'FOLLOWING');
        servers.add(server);
      }
      count += masters.length;
    }
    assert.ok(count > 20, `${count} times`);
    assert.ok(servers.size >= 2, [...servers].join());
  });
});
