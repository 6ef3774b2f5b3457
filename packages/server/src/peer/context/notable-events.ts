/**
 * Keeps the most recent log messages about elections, data repairs and low memory or disk space.
 * The four-letter word `evnt` and the web console show these messages. `evnt` needs no
 * authentication and must not reveal paths, so a message is cut off where its first path begins.
 */

import { printable } from '@zabra/protocol';
import type { LogLevel } from '../api/ready.ts';

export interface NotableEvent {
  /** Counts from 1 since the server started. */
  readonly number: number;
  readonly timeMs: number;
  readonly level: 'info' | 'warn' | 'error';
  readonly text: string;
}

const EVENTS_MAX = 100;
const TEXT_LENGTH_MAX = 300;
/** Messages of these sources are kept at every level. */
const ROLES: readonly string[] = ['QuorumPeer', 'HandOver', 'Headroom'];
/** Only warnings and errors of these sources are kept. */
const FAULTS: readonly string[] = ['Leader', 'Learner', 'Recovery', 'Rollover', 'Scrub', 'Storage'];
/** Messages that duplicate another message logged at the same time. */
const REPEATED =
  /^(?:(?:LEADING|LOOKING)$|\w+ - LEADER ELECTION|No longer following|Stepping down)/;

export class NotableEvents {
  readonly #events: NotableEvent[] = [];
  #count = 0;

  onLog(level: LogLevel, source: string, message: string, wallMs: number): void {
    if (level === 'debug') return;
    if (!ROLES.includes(source) && (level === 'info' || !FAULTS.includes(source))) return;
    const text = wording(message);
    if (text === null) return;
    // A message that repeats must not displace all others.
    if (this.#events.at(-1)?.text === text) return;
    this.#events.push({ number: ++this.#count, timeMs: Math.round(wallMs), level, text });
    if (this.#events.length > EVENTS_MAX) this.#events.shift();
  }

  /** One line of JSON, oldest event first. */
  text(): string {
    return `${JSON.stringify({ events: this.#events })}\n`;
  }
}

/** Rewords the messages that follow ZooKeeper's log. Null for a message that adds nothing. */
function wording(message: string): string | null {
  const wonMs = /^LEADING - LEADER ELECTION TOOK - (\d+) MS$/.exec(message)?.[1];
  if (wonMs !== undefined) return `Elected as leader in ${wonMs} ms`;
  if (REPEATED.test(message)) return null;
  const text = message
    .replace(/^(?:FOLLOWING|OBSERVING) (\d+)$/, 'Follows server $1')
    .replace(/^Leaving LEADING/, 'Stepped down as leader')
    .replace(/^Leaving FOLLOWING/, 'Left its leader')
    // A path may contain any character, so the rest of the message is dropped with it.
    .replace(/(^|[^\w/])\/.*$/s, '$1... (see the log)');
  return printable(text, TEXT_LENGTH_MAX);
}
