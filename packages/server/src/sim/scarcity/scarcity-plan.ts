/**
 * Generates the plan of a scarcity run from its seed: small limits of memory and disk, and the
 * clients that exhaust them. Networks and disks are healthy, so that overload is the only fault.
 */

import type { Prng } from '@zabra/protocol';
import { NO_THROTTLE } from '../../peer/api/throttle-config.ts';
import { drawTimingPlan } from '../timing/timing-plan.ts';
import { MAJORITIES } from '../world/hierarchy.ts';
import { HEALTHY_DISK, HEALTHY_NET, type Plan } from '../world/plan.ts';
import { ABUSES, type AbuseName } from './client-abuses.ts';

const KIB = 1024;
const MIB = 1024 * KIB;
const LARGE_DISK_BYTES = 1024 * MIB;
/** Regular snapshots then compete with the log for a small disk. */
const SNAP_LOG_BYTES = 300 * KIB;
/** They spend the reserves, and come on top of the other abuses. */
const LASTING_NAMES: readonly AbuseName[] = ['containing', 'permitting'];
const FLOOD_NAMES: readonly AbuseName[] = ['rewriting', 'rewriting', 'filling', ...LASTING_NAMES];
const ABUSE_NAMES = (Object.keys(ABUSES) as AbuseName[]).filter(
  (one) => !LASTING_NAMES.includes(one),
);

export interface Scarcity {
  readonly memoryBytes: number;
  /** By sid - 1. A lowered capacity, as in a fragmented process, makes a run shorter. */
  readonly ceilingBytes: readonly number[];
  /** By sid - 1. */
  readonly diskBytes: readonly number[];
  /** By sid - 1: the space that other files take. */
  readonly otherBytes: readonly number[];
  /** How long the syncs of one member take during the flood; 0 if it is as fast as the others. */
  readonly slowSyncMs: number;
  readonly messageBytes: number;
  readonly abuses: readonly AbuseName[];
  readonly floodMs: number;
}

export function drawScarcityPlan(prng: Prng): [Plan, Scarcity] {
  const drawn = drawTimingPlan(prng);
  const voterCount = prng.pick([1, 1, 3, 3, 3]);
  const observerCount = voterCount > 1 && prng.chance(1, 8) ? 1 : 0;
  const messageBytes = prng.pick([24, 24, 80]) * KIB;
  // The reserve must exceed the allocator's steps of 256 KiB, as it does at any real limit.
  const memoryBytes = 8 * MIB + prng.below(2 * MIB);
  const baseBytes = prng.pick([MIB / 2, MIB / 2, MIB, memoryBytes]);
  const isUneven = prng.chance(1, 3);
  const ceilingBytes = Array.from({ length: voterCount + observerCount }, (_, index) =>
    isUneven && index < voterCount ? baseBytes - prng.below(MIB / 8) : baseBytes,
  );
  const isDiskSmall = prng.chance(1, 3);
  const throttle = prng.chance(1, 8) ? { ...NO_THROTTLE, requestsMax: 50 } : NO_THROTTLE;
  const plan: Plan = {
    ...drawn,
    voterCount,
    observerCount,
    hierarchy: MAJORITIES,
    tickTimeMs: 1000,
    localSessions: 'none',
    preAllocBytes: 4 * KIB,
    commitLogCount: prng.pick([5, 500]),
    autopurgeIntervalMs: prng.pick([0, 3_600_000]),
    net: { ...HEALTHY_NET, splitOneIn: 0 },
    disk: { ...HEALTHY_DISK, syncUsMax: prng.pick([2000, 20_000]) },
    settings: {
      juteMaxBufferBytes: messageBytes,
      juteExtraBytes: messageBytes,
      maxClientCnxns: 0,
      throttle,
    },
  };
  const diskBytes = isDiskSmall ? 40 * messageBytes + MIB + prng.below(MIB) : LARGE_DISK_BYTES;
  const scarcity = {
    memoryBytes,
    ceilingBytes,
    diskBytes: ceilingBytes.map(() => diskBytes),
    messageBytes,
    abuses: Array.from({ length: 1 + prng.below(4) }, (): AbuseName => prng.pick(ABUSE_NAMES)),
    floodMs: prng.pick([1500, 3000, 3000, 12_000]),
    slowSyncMs: voterCount > 1 ? prng.pick([0, 100]) : 0,
  };
  if (prng.chance(1, 5)) scarcity.abuses.push('containing');
  const snapSizeLimitBytes = isDiskSmall && prng.chance(1, 2) ? SNAP_LOG_BYTES : 0;
  if (prng.chance(1, 5)) scarcity.abuses.push('permitting');
  // Less than two reserves, so that every disk is low before the first one is full.
  const otherBytesMax = isDiskSmall && prng.chance(1, 2) ? diskBytes / 12 : 1;
  const otherBytes = ceilingBytes.map(() => prng.below(Math.floor(otherBytesMax)));
  // Several floods of one kind have the most writes in flight when the fullest disk fills.
  const flood = prng.pick(FLOOD_NAMES);
  if (otherBytesMax > 1 && prng.chance(1, 2)) scarcity.abuses = Array(5).fill(flood);
  const settings = { ...plan.settings, snapSizeLimitBytes };
  return [
    { ...plan, settings },
    { ...scarcity, otherBytes },
  ];
}
