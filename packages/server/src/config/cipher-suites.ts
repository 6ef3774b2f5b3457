/**
 * Translates Java's cipher suite names, which ZooKeeper's configurations use, into the names that
 * the runtime's TLS library understands. The translation follows naming rules instead of a lookup
 * table:
 *
 *   TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256   ECDHE-RSA-AES128-GCM-SHA256
 *   TLS_RSA_WITH_AES_256_CBC_SHA            AES256-SHA
 *   TLS_AES_128_GCM_SHA256                  (TLS 1.3 suites keep their names)
 */

import { createSecureContext, getCiphers } from 'node:tls';
import { orElse } from './attempt.ts';

/** The suites that OpenSSL's current settings enable; it supports more. */
const USED: ReadonlySet<string> = new Set(getCiphers().map((name) => name.toUpperCase()));
/** Matches single suites; OpenSSL also accepts keywords for classes of suites. */
const SUITE = /^[A-Z0-9][A-Z0-9_-]*[_-](?:SHA\d*|POLY1305|CCM8?)$/;

/** Null for a suite that the runtime does not have. */
export function cipherName(suite: string): string | null {
  const name = suite.toUpperCase();
  if (isKnown(name)) return name;
  const openssl = name
    .replace(/^(?:TLS|SSL)_/, '')
    .replace(/^RSA_WITH_/, '')
    .replace('_WITH_', '_')
    .replaceAll(/AES_(128|256)/g, 'AES$1')
    .replace('_CBC_', '_')
    .replace(/CHACHA20_POLY1305_SHA256$/, 'CHACHA20_POLY1305')
    .replaceAll('_', '-');
  return isKnown(openssl) ? openssl : null;
}

function isKnown(name: string): boolean {
  if (USED.has(name)) return true;
  // OpenSSL accepts any name for a TLS 1.3 suite, and ignores unknown ones.
  if (name.startsWith('TLS_') || !SUITE.test(name)) return false;
  return orElse(null, () => createSecureContext({ ciphers: name })) !== null;
}
