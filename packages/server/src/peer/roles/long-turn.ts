/**
 * Warns the learners before their leader blocks its event loop for a long time (ADR 34). Without
 * the warning, they could consider the leader dead. The warning is a PING that asks the receiver to
 * tolerate silence for up to syncLimit (see `zab/heartbeat.ts`). A learner needs no such warning,
 * because a leader always waits for syncLimit.
 */

import type { ServerContext } from '../context/server-context.ts';
import type { Leading } from '../leader/leading.ts';

export function announceLongTurn(
  server: Pick<ServerContext, 'config' | 'pace' | 'ready'>,
  leading: Leading | null,
): void {
  const { syncLimitTicks, tickTimeMs } = server.config;
  if (leading === null || !server.pace.onLongTurn(syncLimitTicks * tickTimeMs)) return;
  leading.leader.pingNow();
  server.ready.flushLinks();
}
