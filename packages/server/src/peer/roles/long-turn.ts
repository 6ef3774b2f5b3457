/**
 * Warns the other members before this server starts an event loop turn that will take a long time
 * (ADR 34). The warning is an ordinary PING whose `floorMs` field (the minimum silence to tolerate,
 * see `zab/heartbeat`) is set to syncLimit, so every release with fast failure detection
 * understands it. Apache servers always tolerate a silence of syncLimit, so they get no warning.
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
