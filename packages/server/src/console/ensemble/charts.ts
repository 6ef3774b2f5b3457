/** Computes the data points of the web console's charts from periodic polls of the servers. */

import { epochOf } from '@zabra/protocol';
import type { MemberState } from '../../remote/member-state.ts';
import { addressOf } from '../../remote/members.ts';
import type { Sample } from '../api/shapes.ts';
import { latencyOf } from './write-latency.ts';

export interface Poll {
  readonly timeMs: number;
  readonly states: readonly MemberState[];
}

export function sampleOf(before: Poll, now: Poll): Sample {
  const perSecond = (count: number): number => (count * 1000) / (now.timeMs - before.timeMs || 1);
  const serving = now.states.filter(({ role }) => role !== null);
  const members = serving.map((state) => {
    const address = addressOf(state.endpoint);
    const earlier = before.states.find(({ endpoint }) => addressOf(endpoint) === address);
    const count = (state.figures?.receivedCount ?? NaN) - (earlier?.figures?.receivedCount ?? NaN);
    const values = {
      // A server restart or `srst` resets the counter.
      requests: count >= 0 ? perSecond(count) : null,
      clients: state.clientCount,
      latencyMs: latencyOf(state, now.states)?.totalMs ?? null,
      syncMs: state.timing?.delayMs['sync'] ?? null,
    };
    return [address, values] as const;
  });
  const requests = members.flatMap(([, values]) => values.requests ?? []);
  const latencies = members.flatMap(([, values]) => values.latencyMs ?? []);
  const [from = 0, to = 0] = [before, now].map(({ states }) => {
    return Math.max(0, ...states.map(({ zxid }) => zxid));
  });
  const isOneEpoch = from > 0 && to >= from && epochOf(from) === epochOf(to);
  const znodes = serving.flatMap(({ figures }) => figures?.znodeCount ?? []);
  return {
    timeMs: now.timeMs,
    requests: requests.length === 0 ? null : sum(requests),
    writes: isOneEpoch ? perSecond(to - from) : null,
    clients: serving.length === 0 ? null : sum(serving.map((one) => one.clientCount ?? 0)),
    znodes: znodes.length === 0 ? null : Math.max(...znodes),
    latencyMs: latencies.length === 0 ? null : Math.max(...latencies),
    members: Object.fromEntries(members),
  };
}

function sum(counts: readonly number[]): number {
  return counts.reduce((total, count) => total + count, 0);
}
