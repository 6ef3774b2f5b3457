/**
 * Whether a certificate is that of the host at the other end of a connection (quorum-protocol.md
 * 17). Of whom we dialed it should name what was dialed, or the address that this came to. Who
 * connects tells only an address: the certificate should name that, or a host that resolves to it.
 * Names are looked up forwards, never in reverse: whoever owns an address decides what a reverse
 * lookup answers. The common name of the subject counts where there are no alternative names.
 */

import type { X509Certificate } from 'node:crypto';
import { isIP } from 'node:net';
import { canonicalHost, isSameHost } from '@zabra/protocol';
import type { NameResolver } from '../net/name-resolver.ts';

/** Names of one certificate that are looked up: each costs a question to the resolver. */
const NAMES_MAX = 32;
/** No wildcard: those name no host that could be looked up. */
const HOST_NAME = /^(?:[a-z0-9_](?:[a-z0-9_-]*[a-z0-9])?\.)*[a-z0-9_](?:[a-z0-9_-]*[a-z0-9])?$/i;

/** What speaks against the certificate of whom we dialed as `host`, found at `address`; or null. */
export function dialedObjection(
  certificate: X509Certificate,
  host: string,
  address: string,
): string | null {
  if (isNamed(certificate, host) || isNamed(certificate, address)) return null;
  if (isSameHost(host, address)) return `its certificate does not name ${address}`;
  return `its certificate names neither ${host} nor ${address}`;
}

/** What speaks against the certificate of who comes from `address`, or null. */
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

/** It names that host, a name or an address; a wildcard may stand for the first part of a name. */
export function isNamed(certificate: X509Certificate, host: string): boolean {
  const [name = ''] = canonicalHost(host).split('%', 1);
  // By default, OpenSSL falls back to the common name when the alternative names are addresses.
  const subject = certificate.subjectAltName?.includes('IP Address:') ? 'never' : 'default';
  if (isIP(name) === 0) return certificate.checkHost(name, { subject }) !== undefined;
  return certificate.checkIP(name) !== undefined || isSameHost(commonName(certificate), name);
}

function hostNames(certificate: X509Certificate): string[] {
  const text = certificate.subjectAltName ?? `DNS:${commonName(certificate)}`;
  // A name with odd characters is quoted there, and might hold what looks like another entry.
  if (text.includes('"')) return [];
  return text
    .split(', ')
    .flatMap((entry) => (entry.startsWith('DNS:') ? [entry.slice('DNS:'.length)] : []))
    .filter((name) => HOST_NAME.test(name))
    .slice(0, NAMES_MAX);
}

/** Empty where there are alternative names, or no common one; the last one counts, as in Java. */
function commonName(certificate: X509Certificate): string {
  if (certificate.subjectAltName !== undefined) return '';
  const names: string | string[] | undefined = certificate.toLegacyObject().subject?.CN;
  return (Array.isArray(names) ? names.at(-1) : names) ?? '';
}
