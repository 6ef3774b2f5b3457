/**
 * Determines which Kerberos principal a client expects a server to have, using the rules of
 * ZooKeeper's Java client.
 */

import dns from 'node:dns/promises';
import { isIP } from 'node:net';
import type { ServerPrincipalSettings } from '../../config/kerberos-client-settings.ts';

export interface ReachedServer {
  /** As in the connect string. */
  readonly host: string;
  /** The IP address of the connection. */
  readonly address: string;
}

/** Returns the expected principal. It includes a realm only if the settings specify one. */
export async function serverPrincipal(
  { principal, service, canonicalizes, realm }: ServerPrincipalSettings,
  { host, address }: ReachedServer,
  nameOf: (address: string) => Promise<string | null> = confirmedName,
): Promise<string> {
  const looksUp = principal === null && (canonicalizes || isIP(host) !== 0);
  const hostName = (looksUp ? await nameOf(address) : null) ?? host;
  const name = principal ?? `${service}/${hostName.toLowerCase().replace(/\.$/, '')}`;
  return name.includes('@') || realm === null ? name : `${name}@${realm}`;
}

/** A forward-confirmed reverse lookup, because an address's owner can give it any name. */
async function confirmedName(address: string): Promise<string | null> {
  try {
    const { hostname } = await dns.lookupService(address, 0);
    const found = await dns.lookup(hostname, { all: true });
    return found.some((one) => one.address === address) ? hostname : null;
  } catch {
    return null;
  }
}
