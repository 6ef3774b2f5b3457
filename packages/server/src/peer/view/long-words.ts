/**
 * Implements the four-letter words that iterate over all connections, sessions or watches: `stat`,
 * `cons`, `dump`, `wchs`, `wchc` and `wchp` (operations.md 1.4). Responses match ZooKeeper's byte
 * for byte.
 *
 * A response is generated in small steps, so that the server can serve clients in between. If a
 * connection, session or watch changes in the meantime, the response shows either its old or its
 * new state. A step that has no text to add yields an empty string.
 */

import { int64Hex, printable, zxidToHex } from '@zabra/protocol';
import { PATHS_HIDDEN } from '../api/hidden-paths.ts';
import type { ClientConnection } from '../clients/client-connection.ts';
import { SESSIONLESS_TIMEOUT_MS } from '../clients/client-connections.ts';
import type { SessionTracker } from '../clients/session-tracker.ts';
import { VALUE_BYTES_MAX, VALUE_LENGTH_MAX } from '../context/text-limits.ts';
import type { ListView } from './list-view.ts';

/** ZooKeeper keeps connections in buckets of this width (`nio.sessionlessCnxnTimeout`). */
const CONNECTION_BUCKET_MS = SESSIONLESS_TIMEOUT_MS;

/** Examining this many paths takes about as long as writing a line. */
const PATHS_PER_PIECE = 8;

export type LongWordView = Pick<ListView, keyof ListView>;

export type Filter = (path: string) => boolean;

export type Pieces = Generator<string, void, void>;

/** The connections of `stat`, one line each. */
export function* briefConnections(view: LongWordView): Pieces {
  for (const connection of view.connections()) yield ` ${briefText(connection)})\n`;
}

export function* cons(view: LongWordView): Pieces {
  const bootMs = view.wallMs - view.nowMs;
  for (const connection of view.connections()) {
    yield ` ${briefText(connection)}${sessionText(connection, bootMs)})\n`;
  }
  yield '\n';
}

/** A list with paths ends with one more line if it has left any out. */
function withPaths(list: (view: LongWordView, showsPath: Filter) => Pieces) {
  return function* pieces(view: LongWordView): Pieces {
    const filter = view.pathFilter();
    let isComplete = true;
    yield* list(view, (path) => {
      const isShown = filter(path);
      isComplete &&= isShown;
      return isShown;
    });
    if (!isComplete) yield `${PATHS_HIDDEN}\n`;
  };
}

export const dump = withPaths(sessionsAndEphemerals);
export const wchc = withPaths(watchesBySession);
export const wchp = withPaths(watchesByPath);

function* sessionsAndEphemerals(view: LongWordView, showsPath: Filter): Pieces {
  yield 'SessionTracker dump:\n';
  const { localTracker: local, sessionTracker: tracker } = view;
  if (local !== null) {
    yield 'Local ';
    yield* sessionSets(view, local);
    if (tracker !== null) yield 'Global ';
  }
  if (tracker !== null) yield* sessionSets(view, tracker);
  else yield* globalSessions(view);
  yield `ephemeral nodes dump:\nSessions with Ephemerals (${view.tree.ephemeralOwnerCount}):\n`;
  for (const [hi, lo] of view.tree.ephemeralOwners()) {
    yield `0x${int64Hex(hi, lo)}:\n`;
    for (const path of view.tree.ephemeralsOf(hi, lo)) {
      yield showsPath(path) ? `\t${pathText(path)}\n` : '';
    }
  }
  yield 'Connections dump:\nConnections ';
  yield* sets(view, connectionExpiries(view), view.connectionCount);
}

export function* wchs(view: LongWordView): Pieces {
  const report = view.watchReport();
  let watcherCount = 0;
  for (const id of report.watcherIds()) {
    if (report.isWatcher(id)) watcherCount++;
    yield '';
  }
  yield `${watcherCount} connections watching ${report.pathCount} paths\n`;
  yield `Total watches:${view.dataWatchCount}\n`;
}

function* watchesBySession(view: LongWordView, showsPath: Filter): Pieces {
  const report = view.watchReport();
  for (const id of report.watcherIds()) {
    let isNamed = false;
    for (const path of report.pathsOf(id, VALUE_BYTES_MAX)) {
      const isShown = path !== null && showsPath(path);
      if (isShown && !isNamed) yield `${sessionName(view.connection(id))}\n`;
      isNamed ||= isShown;
      yield isShown ? `\t${pathText(path)}\n` : '';
    }
  }
  yield '\n';
}

function* watchesByPath(view: LongWordView, showsPath: Filter): Pieces {
  for (const { seen, paths } of view.watchReport().watchedPaths(VALUE_BYTES_MAX)) {
    yield* pauses(seen - paths.length);
    for (const { path, watcherIds } of paths) {
      if (!showsPath(path)) {
        yield '';
        continue;
      }
      let head = `${pathText(path)}\n`;
      for (const id of watcherIds) {
        yield `${head}\t${sessionName(view.connection(id))}\n`;
        head = '';
      }
    }
  }
  yield '\n';
}

/** Any text can be watched, whether or not it is a valid path. */
function pathText(path: string): string {
  return printable(path, VALUE_LENGTH_MAX);
}

/** Yields empty pieces in proportion to the number of paths examined. */
function* pauses(pathCount: number): Pieces {
  for (let rest = pathCount; rest >= 0; rest -= PATHS_PER_PIECE) yield '';
}

function briefText({ address, queue, packetsReceived, packetsSent, session }: ClientConnection) {
  // Java NIO interest bits: 0 for a connection that is running a four-letter word.
  const interest = session === null ? 0 : 1;
  return (
    `${address}[${interest}](queued=${queue.length},recved=${packetsReceived},` +
    `sent=${packetsSent}`
  );
}

function sessionText({ session, answers, openedMs }: ClientConnection, bootMs: number): string {
  if (session === null) return '';
  const cxid = answers.lastCxid < 0 ? '' : `,lcxid=0x${answers.lastCxid.toString(16)}`;
  const zxid = answers.lastZxid < 0 ? 'ffffffffffffffff' : zxidToHex(answers.lastZxid);
  return (
    `,sid=${session.name},lop=${answers.lastOpText},est=${bootMs + openedMs},` +
    `to=${session.timeoutMs}${cxid},lzxid=0x${zxid},lresp=${answers.lastMs},` +
    `llat=${answers.lastLatencyMs},minlat=${answers.minLatencyMs},` +
    `avglat=${answers.averageLatencyMs},maxlat=${answers.maxLatencyMs}`
  );
}

function sessionName(connection: ClientConnection | undefined): string {
  return connection?.session?.name ?? '0x0';
}

function* sessionSets(view: LongWordView, tracker: SessionTracker): Pieces {
  yield 'Session ';
  yield* sets(view, expiries(tracker), tracker.count);
}

function* expiries(tracker: SessionTracker): Generator<readonly [line: string, atMs: number]> {
  for (const [hi, lo, atMs] of tracker.expiries()) yield [`0x${int64Hex(hi, lo)}`, atMs];
}

function* connectionExpiries(view: LongWordView): Generator<readonly [line: string, atMs: number]> {
  for (const { address, session, openedMs, heardMs } of view.connections()) {
    const atMs = session === null ? openedMs + SESSIONLESS_TIMEOUT_MS : heardMs + session.timeoutMs;
    const bucketMs = (Math.floor(atMs / CONNECTION_BUCKET_MS) + 1) * CONNECTION_BUCKET_MS;
    yield [`ip: ${address} sessionId: ${session?.name ?? '0x0'}`, bucketMs];
  }
}

/** Lists items grouped by expiry time. */
function* sets(
  view: LongWordView,
  rows: Iterable<readonly [line: string, atMs: number]>,
  count: number,
): Pieces {
  const byTime = new Map<number, string[]>();
  for (const [line, atMs] of rows) {
    const lines = byTime.get(atMs);
    if (lines === undefined) byTime.set(atMs, [line]);
    else lines.push(line);
    yield '';
  }
  const bootMs = view.wallMs - view.nowMs;
  yield `Sets (${byTime.size})/(${count}):\n`;
  for (const [atMs, lines] of [...byTime].toSorted(([a], [b]) => a - b)) {
    yield `${lines.length} expire at ${view.dateText(bootMs + atMs)}:\n`;
    for (const line of lines) yield `\t${line}\n`;
  }
}

/** Sorted by signed 64-bit ID: by the high half, then by the unsigned low half. */
function* globalSessions({ sessions }: LongWordView): Pieces {
  const byHi = new Map<number, number[]>();
  for (const [hi, lo] of sessions.keys()) {
    const row = byHi.get(hi);
    if (row === undefined) byHi.set(hi, [lo >>> 0]);
    else row.push(lo >>> 0);
    yield '';
  }
  yield `Global Sessions(${sessions.size}):\n`;
  for (const [hi, row] of [...byHi].toSorted(([a], [b]) => a - b)) {
    for (const lo of Float64Array.from(row).sort()) {
      const timeoutMs = sessions.timeoutMs(hi, lo | 0);
      yield timeoutMs < 0 ? '' : `0x${int64Hex(hi, lo | 0)}\t${timeoutMs}ms\n`;
    }
  }
}
