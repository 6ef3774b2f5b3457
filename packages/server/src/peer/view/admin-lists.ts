/**
 * Generates the JSON lists that the AdminServer commands `connections`, `dump`, `watches`,
 * `watches_by_path` and `watch_summary` return (operations.md 2.4). They contain the same data as
 * the corresponding four-letter words. The lists are generated lazily, because each may have a
 * million entries.
 */

import { int64Decimal, truncated } from '@zabra/protocol';
import type { ClientConnection } from '../clients/client-connection.ts';
import { VALUE_BYTES_MAX, VALUE_LENGTH_MAX } from '../context/text-limits.ts';
import { Elements, Entries, type Entry, type Members, NumberText } from './json-text.ts';
import type { Filter, LongWordView } from './long-words.ts';

type Describe = (connection: ClientConnection, bootMs: number) => Members;

export function connections(view: LongWordView): Members {
  return bothPorts(view, (connection, bootMs) => ({
    ...briefly(connection),
    ...sessionOf(connection, bootMs),
  }));
}

export function briefConnections(view: LongWordView): Members {
  return bothPorts(view, briefly);
}

function bothPorts(view: LongWordView, describe: Describe): Members {
  const bootMs = view.wallMs - view.nowMs;
  function* of(isSecure: boolean): Generator<Members | undefined> {
    for (const connection of view.connections()) {
      yield connection.isSecure === isSecure ? describe(connection, bootMs) : undefined;
    }
  }
  return { connections: new Elements(of(false)), secure_connections: new Elements(of(true)) };
}

function briefly(connection: ClientConnection): Members {
  return {
    remote_socket_address: connection.address.slice(1),
    interest_ops: connection.session === null ? 0 : 1,
    outstanding_requests: connection.queue.length,
    packets_received: connection.packetsReceived,
    packets_sent: connection.packetsSent,
  };
}

function sessionOf(connection: ClientConnection, bootMs: number): Members {
  const { session, answers, openedMs } = connection;
  const { lastOpText } = answers;
  return {
    session_id: idOf(connection),
    last_operation: lastOpText === 'null' ? null : lastOpText,
    established: Math.round(bootMs + openedMs),
    session_timeout: session?.timeoutMs ?? 0,
    last_cxid: answers.lastCxid,
    last_zxid: answers.lastZxid,
    last_response_time: Math.round(answers.lastMs),
    last_latency: answers.lastLatencyMs,
    min_latency: answers.minLatencyMs,
    avg_latency: answers.averageLatencyMs,
    max_latency: answers.maxLatencyMs,
  };
}

function idOf(connection: ClientConnection | undefined): NumberText {
  const session = connection?.session ?? { hi: 0, lo: 0 };
  return new NumberText(int64Decimal(session.hi, session.lo));
}

export function dump(view: LongWordView, shows: Filter): Members {
  return {
    expiry_time_to_session_ids: new Entries(expiries(view)),
    session_id_to_ephemeral_paths: new Entries(ephemerals(view, shows)),
  };
}

function* expiries({ sessionTracker }: LongWordView): Generator<Entry> {
  const byTime = new Map<number, NumberText[]>();
  for (const [hi, lo, atMs] of sessionTracker?.expiries() ?? []) {
    const id = new NumberText(int64Decimal(hi, lo));
    const ids = byTime.get(atMs);
    if (ids === undefined) byTime.set(atMs, [id]);
    else ids.push(id);
    yield undefined;
  }
  const inOrder = [...byTime].toSorted(([a], [b]) => a - b);
  for (const [atMs, ids] of inOrder) yield [String(Math.round(atMs)), ids];
}

function* ephemerals({ tree }: LongWordView, shows: Filter): Generator<Entry> {
  for (const [hi, lo] of tree.ephemeralOwners()) {
    yield [int64Decimal(hi, lo), new Elements(shownPaths(tree.ephemeralsOf(hi, lo), shows))];
  }
}

/** Truncates each path, and turns null or a hidden path into a yield point. */
function* shownPaths(paths: Iterable<string | null>, shows: Filter): Generator<string | undefined> {
  for (const path of paths) {
    yield path !== null && shows(path) ? truncated(path, VALUE_LENGTH_MAX) : undefined;
  }
}

export function watches(view: LongWordView, shows: Filter): Members {
  const report = view.watchReport();
  const pathsOf = (id: number) => shownPaths(report.pathsOf(id, VALUE_BYTES_MAX), shows);
  function* sessions(): Generator<Entry> {
    for (const id of report.watcherIds()) {
      if (report.isWatcher(id)) yield [idOf(view.connection(id)).text, new Elements(pathsOf(id))];
      else yield undefined;
    }
  }
  return { session_id_to_watched_paths: new Entries(sessions()) };
}

export function watchesByPath(view: LongWordView, shows: Filter): Members {
  function* paths(): Generator<Entry> {
    for (const part of view.watchReport().watchedPaths(VALUE_BYTES_MAX)) {
      yield undefined;
      for (const { path, watcherIds } of part.paths) {
        if (!shows(path)) continue;
        yield [
          truncated(path, VALUE_LENGTH_MAX),
          watcherIds.map((id) => idOf(view.connection(id))),
        ];
      }
    }
  }
  return { path_to_session_ids: new Entries(paths()) };
}

export function* watchSummary(view: LongWordView): Generator<Entry> {
  const report = view.watchReport();
  let watcherCount = 0;
  for (const id of report.watcherIds()) {
    if (report.isWatcher(id)) watcherCount++;
    yield undefined;
  }
  yield ['num_connections', watcherCount];
  yield ['num_paths', report.pathCount];
  yield ['num_total_watches', view.dataWatchCount];
}
