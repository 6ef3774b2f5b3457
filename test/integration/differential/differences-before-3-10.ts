/** Tolerated differences from servers before 3.10, in which Zabra follows 3.10. */

import type { Difference, Pair } from './differences.ts';
import type { Entry } from './transcript.ts';

export const DIFFERENCES_BEFORE_3_10: readonly Difference[] = [
  {
    name: 'catch-up-without-read',
    reason: '3.9 sends a client that restores its watches events for znodes that it may not read',
    forgive: (pair) => ({
      ...pair,
      real: pair.real.filter((entry) => !isHiddenCatchUp(entry, pair)),
      ours: pair.ours.filter((entry) => !isHiddenCatchUp(entry, pair)),
    }),
  },
];

/** Whether setWatches generated this event for a hidden znode. Such events have no zxid. */
function isHiddenCatchUp(entry: Entry, pair: Pair): boolean {
  return entry.kind === 'event' && entry.zxid === '-1' && pair.hidden.has(pathOfEvent(entry.body));
}

/** The path is the last thing in the text of an event. */
export function pathOfEvent(body: string): string {
  return String(JSON.parse(body.slice(body.indexOf('"'))));
}
