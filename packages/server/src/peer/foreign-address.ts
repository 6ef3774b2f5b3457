/**
 * Adds a hint about `myid` to the error message when a server tries to listen on an address that
 * its machine does not have. A likely cause is that `myid` contains another server's ID, so the
 * address comes from the wrong `server.N` line.
 */

import { isSameHost } from '@zabra/protocol';
import { memberOf } from '../zab/ensemble-config.ts';
import type { PeerConfig } from './api/peer-config.ts';

/** The system error for an address that no local interface has. */
const NOT_HERE = /EADDRNOTAVAIL/;

/** A sentence to append to the reason, including its separator; empty if it does not apply. */
export function foreignAddressHint(
  host: string,
  reason: string,
  { ensemble, sid }: Pick<PeerConfig, 'ensemble' | 'sid'>,
): string {
  const own = ensemble === null ? null : memberOf(ensemble, sid);
  if (own === null || !NOT_HERE.test(reason)) return '';
  const hosts = [...own.addresses, ...(own.client === null ? [] : [own.client])];
  if (!hosts.some((place) => isSameHost(place.host, host))) return '';
  const line = `. myid is ${sid}, so this server uses the line "server.${sid}"`;
  const remedy = 'Each server needs a unique myid and a host name that resolves to its own machine';
  return `${line}, and "${host}" is not an address of this machine. ${remedy}`;
}
