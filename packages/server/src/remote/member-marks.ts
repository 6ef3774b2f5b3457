/**
 * Tells servers apart if the member list cannot be read. The user may have named one server twice,
 * or by an alias such as the name of a Service, so a row of the status is not yet a member.
 */

import { lookup } from 'node:dns/promises';
import { formatHostPort } from '@zabra/protocol';
import type { MemberEndpoint } from './members.ts';

export interface Marks {
  /** Null if neither `conf` nor the AdminServer reports it. */
  readonly serverId: string | null;
  /** Each `address:port` that the name resolves to; empty if there is an ID. */
  readonly endpoints: readonly string[];
}

export async function askMarks(
  { host, port }: MemberEndpoint,
  ask: (word: string) => Promise<string>,
  askAdmin: (command: string) => Promise<Readonly<Record<string, unknown>>>,
): Promise<Marks> {
  const text = await ask('conf').catch(() => '');
  const id = /^serverId=(-?\d+)$/m.exec(text)?.[1] ?? (await askAdmin('conf'))['server_id'];
  if (id !== undefined) return { serverId: String(id), endpoints: [] };
  const found = await lookup(host, { all: true }).catch(() => []);
  const endpoints = found.map(({ address }) => formatHostPort({ host: address, port }));
  return { serverId: null, endpoints };
}

/**
 * The number of servers that are known to differ. Addresses count only if no server reports its ID,
 * because an address without one may lead to any of the others.
 */
export function distinctCount(all: readonly Marks[]): number {
  const ids = new Set(all.flatMap(({ serverId }) => serverId ?? []));
  if (ids.size > 0) return ids.size;
  const taken = new Set<string>();
  let count = 0;
  // A name with the addresses of several members must not displace their own names.
  for (const { endpoints } of all.toSorted((a, b) => a.endpoints.length - b.endpoints.length)) {
    if (endpoints.length === 0 || endpoints.some((one) => taken.has(one))) continue;
    for (const one of endpoints) taken.add(one);
    count += 1;
  }
  return count;
}
