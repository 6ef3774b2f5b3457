/**
 * Runs the timing simulation for one seed: a few episodes of faults, each of which is held against
 * the guarantees about time (docs/reference/guarantees.md). The checkers of the general simulation
 * also run.
 */

import { Prng } from '@zabra/protocol';
import { type Failure, failureOf } from '../checkers/violation.ts';
import { Trace, type TraceListener } from '../trace.ts';
import type { Plan } from '../world/plan.ts';
import { SimClock } from '../world/sim-clock.ts';
import { EPISODES, type EpisodeName } from './episodes.ts';
import { TimingEnsemble } from './timing-ensemble.ts';
import { drawTimingPlan } from './timing-plan.ts';

const EPISODE_COUNT = 2;
/** In some runs, requests are so rare that most faults find the members asleep. */
const IDLE_ONE_IN = 4;
/** The episodes from which a run draws; the more important ones are listed several times. */
const DRAWN: readonly EpisodeName[] = [
  'stall',
  'stall',
  'stall',
  'slowLinks',
  'lostLeader',
  'lostLeader',
  'lostLeader',
  'lostLearner',
  'lostLearner',
  'absentLeader',
  'absentLeader',
  'absentLeader',
  'reconfigureLeader',
  'reset',
  'brokenLinks',
  'stop',
];

export interface TimingResult {
  readonly seed: number;
  readonly failure: Failure | null;
  readonly hash: string;
  readonly plan: Plan;
  readonly counts: Readonly<Record<EpisodeName | 'simulatedMs', number>>;
}

export function simulateTiming(
  seed: number,
  listener: TraceListener | null,
  episodes: readonly EpisodeName[] = DRAWN,
): TimingResult {
  const prng = new Prng(seed);
  const plan = drawTimingPlan(prng.fork());
  const clock = new SimClock();
  const trace = new Trace(clock, listener);
  const fixture = new TimingEnsemble(plan, prng, clock, trace);
  const counts = Object.fromEntries(DRAWN.map((name) => [name, 0])) as Record<EpisodeName, number>;
  counts.stalledThread = 0;
  const failure = failureOf(() => {
    fixture.open(seed % IDLE_ONE_IN === 0);
    for (let count = 0; count < EPISODE_COUNT; count++) {
      const name = prng.pick(episodes);
      counts[name]++;
      fixture.play(EPISODES[name]);
    }
    if (!plan.hasIoThreads) return;
    counts.stalledThread++;
    fixture.play(EPISODES.stalledThread);
  });
  const simulatedMs = fixture.nowMs;
  return { seed, failure, hash: trace.hash(), plan, counts: { ...counts, simulatedMs } };
}
