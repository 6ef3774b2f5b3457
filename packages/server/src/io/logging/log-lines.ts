/**
 * Sanitizes the text of log events. A message may contain input from a client. This module
 * therefore limits the length of each message, keeps the message on one line, and keeps terminal
 * control characters out of it. No other module sanitizes messages. Only the frames of a stack
 * trace are printed on separate lines. No client controls those frames.
 */

import { printable, truncated } from '@zabra/protocol';
import type { LogEvent } from '../../peer/api/ready.ts';
import { AUDIT_SOURCE } from '../../peer/clients/audit-log.ts';
import { MESSAGE_LENGTH_MAX } from '../../peer/context/text-limits.ts';

/** Receives the log events of one event loop turn. */
export type LogSink = (events: readonly LogEvent[]) => void;

/** An event that reports an exception. */
export interface TracedEvent extends LogEvent {
  /** Such as `at serve (file.js:1:2)`. */
  readonly frames?: readonly string[];
}

/** The maximum length of a thread name, before escaping. */
const THREAD_CHARACTERS_MAX = 512;

/**
 * Sanitizes a message. Only audit lines keep tabs, their field separator, so no other message can
 * imitate one. They are not truncated, which would drop fields; their values are already bounded.
 */
export function safeMessage(message: string, isAudit: boolean): string {
  if (!isAudit) return printable(truncated(message, MESSAGE_LENGTH_MAX));
  return message.replaceAll(/[^\t]+/g, (field) => printable(field));
}

export function safeThread(thread: string): string {
  return printable(truncated(thread, THREAD_CHARACTERS_MAX));
}

/** One indented line for each frame, as in Java; empty for an event without an exception. */
export function stackText({ frames }: TracedEvent): string {
  return frames?.map((frame) => `\t${safeMessage(frame, false)}\n`).join('') ?? '';
}

/** Extracts the stack frames, ignoring lines of the error's message that look like frames. */
export function framesOf(error: unknown): string[] {
  if (!(error instanceof Error) || typeof error.stack !== 'string') return [];
  const end = error.stack.indexOf(`${error.message}\n    at `);
  if (end < 0) return [];
  const lines = error.stack.slice(end + error.message.length).split('\n');
  return lines.filter((line) => line.startsWith('    at ')).map((line) => line.trim());
}

export function jsonLine(event: TracedEvent, wallMs: number, myid: string): string {
  const json = JSON.stringify({
    level: event.level,
    time: new Date(wallMs).toISOString(),
    myid: myid === '' ? undefined : myid,
    thread: truncated(event.thread, THREAD_CHARACTERS_MAX),
    source: event.source,
    message:
      event.source === AUDIT_SOURCE ? event.message : truncated(event.message, MESSAGE_LENGTH_MAX),
    stack: event.frames,
  });
  // JSON escapes only the C0 control characters.
  return `${printable(json)}\n`;
}
