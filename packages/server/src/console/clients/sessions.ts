/**
 * Lists an ensemble's sessions for the web console, with each session's ephemeral znodes and
 * watches. Omits the znodes and watches that the user may not see.
 */

import { type Access, aliasOf } from '../access/access.ts';
import { filtered, Visibility } from '../access/visibility.ts';
import type { Api, PathList, SessionRow } from '../api/shapes.ts';
import type { ClientDirectory, Listing } from './client-directory.ts';

const ROWS_MAX = 100;
const PATHS_MAX = 200;

/** The sessions with the most requests come first. */
export async function listSessions(
  access: Access,
  directory: ClientDirectory,
  filter: string,
): Promise<Api['sessions'][1]> {
  const connections = await directory.connections.get();
  const ephemerals = await directory.ephemerals.get();
  const isExact = ephemerals.items !== null && ephemerals.notes.length === 0;
  const rowOf = (id: string): SessionRow => {
    const connection = connections.items.get(id);
    return {
      session: access.sessionName(id),
      address: connection?.address ?? null,
      member: connection?.member ?? null,
      sinceMs: connection?.sinceMs ?? null,
      timeoutMs: connection?.timeoutMs ?? null,
      requestCount: connection?.requestCount ?? null,
      ephemeralCount: isExact ? (ephemerals.items.get(id)?.length ?? 0) : null,
    };
  };
  const ids = new Set([...connections.items.keys(), ...(ephemerals.items?.keys() ?? [])]);
  // Match only the fields that the user may see, or the filter could be used to guess a session ID.
  const rows = [...ids].map(rowOf).filter(({ session, address, member }) => {
    return [session.alias, session.id, address, member].some((text) => text?.includes(filter));
  });
  rows.sort((a, b) => (b.requestCount ?? 0) - (a.requestCount ?? 0));
  const notes = [...connections.notes, ...ephemerals.notes];
  return { rows: rows.slice(0, ROWS_MAX), count: rows.length, notes };
}

export async function describeSession(
  access: Access,
  directory: ClientDirectory,
  alias: string,
): Promise<Api['session'][1]> {
  const visibility = new Visibility(access);
  const listOf = async ({
    items,
    notes,
  }: Listing<ReadonlyMap<string, readonly string[]> | null>): Promise<PathList> => {
    const [, all = []] = [...(items ?? [])].find(([id]) => aliasOf(id) === alias) ?? [];
    const first = all.toSorted().slice(0, PATHS_MAX);
    const paths = await filtered(first, (path) => visibility.showsReported(path));
    return { paths, count: all.length, note: notes[0] ?? null };
  };
  return {
    ephemerals: await listOf(await directory.ephemerals.get()),
    watches: await listOf(await directory.watches.get()),
  };
}
