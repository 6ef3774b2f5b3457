/**
 * Retrieves the recent elections, repairs and warnings of a member, using the four-letter word
 * `evnt`.
 */

import type { ConnectionOptions } from 'node:tls';
import type { NotableEvent } from '../peer/context/notable-events.ts';
import { askWord } from './four-letter-word.ts';
import type { MemberEndpoint } from './members.ts';

const ASK_MS_MAX = 3000;

/** Returns the events, or why the member reports none. Rejects if it cannot be reached. */
export async function askEvents(
  { host, port }: MemberEndpoint,
  tls: ConnectionOptions | null,
): Promise<readonly NotableEvent[] | string> {
  const answer = await askWord(host, port, 'evnt', ASK_MS_MAX, tls);
  if (answer.startsWith('{"events":[')) return JSON.parse(answer).events.filter(isEvent);
  if (answer.includes('not in the whitelist')) return 'add evnt to its 4lw.commands.whitelist';
  return 'it does not support evnt, the four-letter word of Zabra that lists events';
}

function isEvent(event: Partial<NotableEvent> | null): boolean {
  return typeof event?.timeMs === 'number' && typeof event.text === 'string';
}
