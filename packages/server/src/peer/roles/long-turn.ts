/**
 * Tells the other members that this turn will be long, before the work begins (ADR 34). The message
 * is an ordinary PING whose floor is syncLimit, so every release with fast failure detection
 * understands it. Apache's members tolerate that much silence anyway and are sent nothing.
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
