/**
 * ForeignAddress: what an operator is told whose server cannot listen where its own line in the
 * server list says. The line is chosen by `myid`: a server with the id of another one tries to
 * listen at that one's address, which its machine does not have.
 */

import { isSameHost } from '@zabra/protocol';
import { memberOf } from '../zab/ensemble-config.ts';
import type { PeerConfig } from './api/peer-config.ts';

/** The system's words for an address that no interface of the machine has. */
const NOT_HERE = /EADDRNOTAVAIL/;

/** A sentence to go behind the reason, with a blank before it; empty where there is none. */
export function foreignAddressHint(
  host: string,
  reason: string,
  { ensemble, sid }: Pick<PeerConfig, 'ensemble' | 'sid'>,
): string {
  const own = ensemble === null ? null : memberOf(ensemble, sid);
  if (own === null || !NOT_HERE.test(reason)) return '';
  const hosts = [...own.addresses, ...(own.client === null ? [] : [own.client])];
  if (!hosts.some((place) => isSameHost(place.host, host))) return '';
  const line = `. myid is ${sid}, so this server takes the line "server.${sid}"`;
  const remedy = 'Each server needs a myid of its own, and its name must lead to itself';
  return `${line}, and "${host}" is no address of this machine. ${remedy}`;
}
