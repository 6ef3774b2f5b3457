/**
 * Splits the latency of a write that a member's client sends. Every write passes through the
 * leader's queue, sync and quorum. A learner adds the way to the leader and back, and each member
 * throttles its own clients and applies the write itself.
 */

import { linkOf } from '../../remote/findings.ts';
import type { MemberState } from '../../remote/member-state.ts';
import type { WriteLatency } from '../api/shapes.ts';

/** Null unless the member and the leader have both measured recent writes. */
export function latencyOf(state: MemberState, states: readonly MemberState[]): WriteLatency | null {
  const leader = state.role === 'standalone' ? state : states.find(({ role }) => role === 'leader');
  const { queue, sync, quorum } = leader?.timing?.stageMs ?? {};
  const { throttle = 0, apply } = state.timing?.stageMs ?? {};
  if (queue === undefined || sync === undefined || quorum === undefined) return null;
  // An observer may be served by a follower, which makes two links.
  const first = linkOf(state, states);
  const second = first === null ? null : linkOf(first.master, states);
  if (apply === undefined || (state !== leader && first === null)) return null;
  const queueMs = throttle + queue;
  const quorumMs = quorum + (first?.roundTripMs ?? 0) + (second?.roundTripMs ?? 0);
  const totalMs = queueMs + sync + quorumMs + apply;
  return { queueMs, syncMs: sync, quorumMs, applyMs: apply, totalMs };
}
