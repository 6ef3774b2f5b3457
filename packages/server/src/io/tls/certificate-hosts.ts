/**
 * Verifies that a certificate belongs to the host at the other end of a connection
 * (quorum-protocol.md 17). On an outgoing connection, the certificate must name the target host or
 * its resolved address. On an incoming connection, the certificate must name the remote address, or
 * a host that resolves to that address.
 *
 * Reverse lookups are never used, because whoever owns an address can make it resolve to any name.
 * The subject's common name is used only if there are no alternative names.
 */

import type { X509Certificate } from 'node:crypto';
import { isIP } from 'node:net';
import { canonicalHost, isSameHost } from '@zabra/protocol';
import type { NameResolver } from '../net/name-resolver.ts';

/** Maximum names resolved per certificate; each costs a DNS query. */
const NAMES_MAX = 32;
/** Excludes wildcards, which cannot be resolved. */
const HOST_NAME = /^(?:[a-z0-9_](?:[a-z0-9_-]*[a-z0-9])?\.)*[a-z0-9_](?:[a-z0-9_-]*[a-z0-9])?$/i;

/** Why the certificate does not match the dialed `host` at `address`, or null. */
export function dialedObjection(
  certificate: X509Certificate,
  host: string,
  address: string,
): string | null {
  if (isNamed(certificate, host) || isNamed(certificate, address)) return null;
  if (isSameHost(host, address)) return `its certificate does not name ${address}`;
  return `its certificate names neither ${host} nor ${address}`;
}

/** Why the certificate does not match a connection from `address`, or null. */
export async function acceptedObjection(
  certificate: X509Certificate,
  address: string,
  resolver: Pick<NameResolver, 'resolve'>,
): Promise<string | null> {
  if (isNamed(certificate, address)) return null;
  const lookUps = hostNames(certificate).map(async (name) => {
    const addresses = await resolver.resolve(name);
    if (!addresses.some((found) => isSameHost(found, address))) throw new Error('Elsewhere');
  });
  return await Promise.any(lookUps).then(
    () => null,
    () => `its certificate names neither ${address} nor a host at that address`,
  );
}

/** Whether the certificate names that host or address. A wildcard may match the first label. */
export function isNamed(certificate: X509Certificate, host: string): boolean {
  const [name = ''] = canonicalHost(host).split('%', 1);
  // By default, OpenSSL falls back to the common name when the alternative names are addresses.
  const subject = certificate.subjectAltName?.includes('IP Address:') ? 'never' : 'default';
  if (isIP(name) === 0) return certificate.checkHost(name, { subject }) !== undefined;
  return certificate.checkIP(name) !== undefined || isSameHost(commonName(certificate), name);
}

function hostNames(certificate: X509Certificate): string[] {
  const text = certificate.subjectAltName ?? `DNS:${commonName(certificate)}`;
  // Node quotes a name with special characters, which could contain what looks like another entry.
  if (text.includes('"')) return [];
  return text
    .split(', ')
    .flatMap((entry) => (entry.startsWith('DNS:') ? [entry.slice('DNS:'.length)] : []))
    .filter((name) => HOST_NAME.test(name))
    .slice(0, NAMES_MAX);
}

/** The last common name, as in Java. Empty if there is none, or if there are alternative names. */
function commonName(certificate: X509Certificate): string {
  if (certificate.subjectAltName !== undefined) return '';
  const names: string | string[] | undefined = certificate.toLegacyObject().subject?.CN;
  return (Array.isArray(names) ? names.at(-1) : names) ?? '';
}
