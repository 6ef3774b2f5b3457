/**
 * The trust anchors that are valid now. OpenSSL prefers a certificate of the truststore to one that
 * the peer sends, so an expired copy of a renewed intermediate CA would block a valid path to the
 * root.
 */

import { certificatesIn, isInValidity, PEM_CERTIFICATE } from './certificate-path.ts';

/** Never empty: without a truststore, Node would trust the public CAs. */
export function currentAnchors(pem: string): string {
  if (!certificatesIn(pem).some(isInValidity)) return pem;
  return pem.replaceAll(PEM_CERTIFICATE, (block) => {
    return certificatesIn(block).every(isInValidity) ? block : '';
  });
}

/** Until `currentAnchors` has another result; Infinity for never. */
export function nextChangeMs(pem: string): number {
  const times = certificatesIn(pem).flatMap(({ validFrom, validTo }) => [validFrom, validTo]);
  const delays = times.map((time) => Date.parse(time) + 1 - Date.now());
  return Math.min(...delays.filter((delayMs) => delayMs > 0));
}
