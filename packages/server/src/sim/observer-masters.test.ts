/**
 * Observer masters in a simulated ensemble, with all checkers active: no observer connects to the
 * leader, and observers find another master when theirs fails.
 */

import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { Prng } from '@zabra/protocol';
import { QUIET_PLAN } from './quiet-plan.test-kit.ts';
import { simulate } from './simulation.ts';
import { TimingEnsemble } from './timing/timing-ensemble.ts';
import { drawTimingPlan } from './timing/timing-plan.ts';
import { Trace } from './trace.ts';
import { MAJORITIES } from './world/hierarchy.ts';
import { OBSERVER_MASTER_PORT, sidOf } from './world/member-config.ts';
import type { Plan } from './world/plan.ts';
import { SimClock } from './world/sim-clock.ts';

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

  for (const [what, inject] of Object.entries<(stage: TimingEnsemble, sid: number) => void>({
    freezes: (stage, sid) => stage.server(sid).pause(60_000_000),
    'loses power': (stage, sid) => stage.server(sid).cutPower(),
    'is cut off': (stage, sid) => stage.separate([sid], stage.sids),
    stops: (stage, sid) => stage.server(sid).stop(),
  })) {
    const when = what === 'stops' ? 'at once' : 'after syncLimit, as on Apache,';
    it(`are served again ${when} if their master ${what}`, () => {
      const [prng, clock] = [new Prng(1), new SimClock()];
      const members = { voterCount: 3, observerCount: 1, hasObserverMasters: true };
      const plan = { ...drawTimingPlan(prng), ...members, hierarchy: MAJORITIES };
      const stage = new TimingEnsemble(plan, prng, clock, new Trace(clock, null));
      stage.openForResidents();
      const masterOf = (): number => {
        const links = [...stage.net.connections].map(({ acceptor }) => acceptor);
        return sidOf(links.findLast(({ port }) => port === OBSERVER_MASTER_PORT)?.host ?? '');
      };
      const first = masterOf();
      inject(stage, first);
      stage.run(what === 'stops' ? 400 : stage.syncLimitMs + 1500);
      assert.notEqual(masterOf(), first);
      assert.equal(stage.status(4)?.serving, true);
    });
  }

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
