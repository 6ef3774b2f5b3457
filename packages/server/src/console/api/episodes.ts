/** Groups the events of the web console's timeline, so that one failover takes one row. */

import type { TimelineEvent } from './shapes.ts';

/** The console may notice an event a whole slow poll after the members have logged it. */
const GAP_MS_MAX = 10_000;

export interface Episode {
  /** Newest first. Several only if a leader was elected. */
  readonly events: readonly TimelineEvent[];
  /** The member that was elected last; null if there was no election. */
  readonly leader: string | null;
}

/** The events and the result are newest first. */
export function episodesOf(events: readonly TimelineEvent[]): Episode[] {
  const runs: TimelineEvent[][] = [];
  for (const event of events) {
    const run = runs.at(-1);
    const isNear = (run?.at(-1)?.timeMs ?? Infinity) - event.timeMs <= GAP_MS_MAX;
    if (run !== undefined && isNear) run.push(event);
    else runs.push([event]);
  }
  return runs.flatMap((run): Episode[] => {
    const leader = run.find(({ isElection }) => isElection)?.member ?? null;
    return leader === null
      ? run.map((one) => ({ events: [one], leader }))
      : [{ events: run, leader }];
  });
}
