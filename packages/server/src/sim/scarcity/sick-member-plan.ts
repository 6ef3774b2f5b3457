/**
 * Generates the plan of a run in which one member alone is sick: its disk is slow or frozen, its
 * links are slow, or its CPU is starved. Memory is so small that the writes of a fraction of a
 * second fill every queue.
 */

import type { Prng } from '@zabra/protocol';
import { drawTimingPlan } from '../timing/timing-plan.ts';
import { MAJORITIES } from '../world/hierarchy.ts';
import { HEALTHY_NET, type Plan } from '../world/plan.ts';

const KIB = 1024;
const MIB = 1024 * KIB;
const MESSAGE_BYTES = 24 * KIB;

export interface Sickness {
  readonly role: 'follower' | 'observer' | 'leader';
  readonly kind: 'slow disk' | 'frozen disk' | 'slow link' | 'starved CPU';
  readonly sickMs: number;
  /** For a slow disk. */
  readonly syncMs: number;
  /** For a slow link; less than the clients write. */
  readonly bytesPerSecond: number;
  /** For a starved CPU: the longest wait between two turns. */
  readonly turnMs: number;
  readonly memoryBytes: number;
  readonly messageBytes: number;
}

export function drawSickPlan(prng: Prng): [Plan, Sickness] {
  const drawn = drawTimingPlan(prng);
  const role = prng.pick(['follower', 'follower', 'observer', 'leader', 'leader'] as const);
  const kinds = ['slow disk', 'slow disk', 'frozen disk', 'slow link', 'starved CPU'] as const;
  const kind = prng.pick(kinds);
  const plan: Plan = {
    ...drawn,
    voterCount: prng.pick([3, 3, 3, 5]),
    observerCount: role === 'observer' || prng.chance(1, 4) ? 1 : 0,
    hierarchy: MAJORITIES,
    tickTimeMs: 1000,
    localSessions: 'none',
    commitLogCount: prng.pick([5, 500]),
    net: { ...HEALTHY_NET, splitOneIn: 0 },
    settings: {
      juteMaxBufferBytes: MESSAGE_BYTES,
      juteExtraBytes: MESSAGE_BYTES,
      txnLogSizeLimitBytes: prng.pick([0, 0, MIB]),
    },
  };
  const sickness = {
    role,
    kind,
    // A disk that is frozen for the longest time exceeds syncLimit.
    sickMs: prng.pick([1500, 3000, 3000, 7000]),
    syncMs: prng.pick([100, 400, 1000]),
    bytesPerSecond: prng.pick([200, 400]) * KIB,
    turnMs: prng.pick([40, 150, 400]),
    memoryBytes: 6 * MIB + prng.below(2 * MIB),
    messageBytes: MESSAGE_BYTES,
  };
  return [plan, sickness];
}
