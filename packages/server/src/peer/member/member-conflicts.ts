/**
 * Checks whether a joining member would share an address with another member. Loopback addresses
 * (used in tests) and wildcard addresses are ignored.
 */

import { canonicalHost, placeKey } from '@zabra/protocol';
import type { Member } from '../../zab/ensemble-config.ts';

const UNCHECKED = /^(?:127\.|localhost$|::1?$)/;

/** Returns an address that `joiner` shares with another member, or null. */
export function conflictOf(joiner: Member, others: Iterable<Member>): string | null {
  const own = new Set(addressesOf(joiner));
  for (const other of others) {
    if (other.sid === joiner.sid) continue;
    const shared = addressesOf(other).find((address) => own.has(address));
    if (shared !== undefined) return shared;
  }
  return null;
}

function addressesOf({ addresses, client, secureClient }: Member): string[] {
  const all = addresses.flatMap(({ host, quorumPort, electionPort }) => [
    { host, port: quorumPort },
    { host, port: electionPort },
  ]);
  all.push(...[client, secureClient].filter((address) => address !== null));
  return all.filter(({ host }) => !UNCHECKED.test(canonicalHost(host))).map(placeKey);
}
