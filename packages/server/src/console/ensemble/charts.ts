/** Computes the data points of the web console's charts from periodic polls of the servers. */

import { epochOf } from '@zabra/protocol';
import type { MemberState } from '../../remote/member-state.ts';
import { addressOf } from '../../remote/members.ts';
import type { Sample } from '../api/shapes.ts';

export interface Poll {
  readonly timeMs: number;
  readonly states: readonly MemberState[];
}

export function sampleOf(before: Poll, now: Poll): Sample {
  const perSecond = (count: number): number => (count * 1000) / (now.timeMs - before.timeMs || 1);
  const serving = now.states.filter(({ role }) => role !== null);
  const received = serving.flatMap(({ place, figures }) => {
    const earlier = before.states.find((one) => addressOf(one.place) === addressOf(place));
    const count = (figures?.receivedCount ?? NaN) - (earlier?.figures?.receivedCount ?? NaN);
    // A server restart or `srst` resets the counter.
    return count >= 0 ? count : [];
  });
  const [from = 0, to = 0] = [before, now].map(({ states }) => {
    return Math.max(0, ...states.map(({ zxid }) => zxid));
  });
  const isOneEpoch = from > 0 && to >= from && epochOf(from) === epochOf(to);
  const znodes = serving.flatMap(({ figures }) => figures?.znodeCount ?? []);
  return {
    timeMs: now.timeMs,
    requests: received.length === 0 ? null : perSecond(sum(received)),
    writes: isOneEpoch ? perSecond(to - from) : null,
    clients: serving.length === 0 ? null : sum(serving.map((one) => one.clientCount ?? 0)),
    znodes: znodes.length === 0 ? null : Math.max(...znodes),
  };
}

function sum(counts: readonly number[]): number {
  return counts.reduce((total, count) => total + count, 0);
}
