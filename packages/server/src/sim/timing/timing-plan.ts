/**
 * Generates the plan of a timing run from its seed. Unlike the general simulation, a timing run has
 * realistic timeouts, healthy disks and a light load, so that any delay is caused by the fault
 * under test and can be held against a deadline.
 */

import type { Prng } from '@zabra/protocol';
import { drawHierarchy, MAJORITIES } from '../world/hierarchy.ts';
import { drawPlan, HEALTHY_DISK, HEALTHY_NET, HEALTHY_PACE, type Plan } from '../world/plan.ts';

/** Linux retransmits after 200 ms plus about one round trip, and gives up after 15 minutes. */
const RETRANSMIT_US_MIN = 200_000;
const GIVE_UP_US = 900_000_000;
/** The index of sync among the weights of `Operations`. */
const SYNC_INDEX = 15;

export function drawTimingPlan(prng: Prng): Plan {
  const drawn = drawPlan(prng);
  const voterCount = prng.pick([3, 3, 5]);
  const tickTimeMs = prng.pick([1000, 2000, 2000]);
  const latencyUsMin = prng.pick([100, 1000, 15_000]);
  const hierarchy = drawHierarchy(prng, voterCount);
  return {
    ...drawn,
    voterCount,
    observerCount: prng.pick([0, 0, 1, 2]),
    hierarchy,
    undeclared: [],
    tickTimeMs,
    initLimitTicks: 10,
    syncLimitTicks: 5,
    failureDetectionMs: prng.pick([1000, 1500, 1500]),
    zxidsPerEpoch: 1_000_000,
    snapCount: 100_000,
    // With a short one, a member that was away is synchronized from the log files.
    commitLogCount: prng.pick([500, 500, 5]),
    snapshotSizeFactor: 0.33,
    backlogBytesMax: Number.POSITIVE_INFINITY,
    autopurgeIntervalMs: 0,
    leaderServes: true,
    emptyNeedsAllVoters: false,
    // This only enables reconfiguration. The episodes make the changes.
    changes: { everyUs: hierarchy === MAJORITIES ? prng.below(2) : 0, spareCount: 0 },
    localSessions: prng.pick(['none', 'none', 'none', 'upgrading'] as const),
    readOnlyAfterMs: -1,
    net: {
      ...HEALTHY_NET,
      latencyUsMin,
      latencyUsMax: latencyUsMin + prng.pick([100, 2000]),
      retransmitUs: RETRANSMIT_US_MIN + 2 * latencyUsMin,
      giveUpUs: GIVE_UP_US,
    },
    disk: HEALTHY_DISK,
    pace: HEALTHY_PACE,
    workload: {
      ...drawn.workload,
      dataBytesMax: 16,
      weights: drawn.workload.weights.map((_, index) => (index === SYNC_INDEX ? 6 : 1)),
    },
  };
}
