/**
 * Warns the other members before this server blocks its event loop for a long time (ADR 34).
 * Without the warning, they could consider this server dead. The warning is a PING that asks the
 * receiver to tolerate silence for up to syncLimit (see `zab/heartbeat.ts`). Apache servers get no
 * warning, because they always wait for syncLimit.
 */

import type { ServerContext } from '../context/server-context.ts';
import type { Leading } from '../leader/leading.ts';
import type { Learning } from '../learner/learning.ts';

interface Roles {
  readonly leading: Leading | null;
  readonly learning: Learning | null;
}

export function announceLongTurn(server: ServerContext, { leading, learning }: Roles): void {
  const { syncLimitTicks, tickTimeMs } = server.config;
  if (!server.pace.onLongTurn(syncLimitTicks * tickTimeMs)) return;
  leading?.leader.announcePace();
  learning?.learner.announcePace();
  learning?.observers?.master.announcePace();
  server.ready.flushLinks();
}
