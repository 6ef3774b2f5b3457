/**
 * Filters out the truststore's certificates that have expired or are not yet valid, because they
 * can make OpenSSL reject a valid peer. For example, a peer may send a renewed intermediate CA
 * certificate while the truststore still has the expired one. OpenSSL would use the expired one.
 */

import { certificatesIn, isInValidity, pemBlocks } from './certificate-path.ts';

/**
 * Returns the blocks that parse and are valid now, so that OpenSSL trusts the same certificates as
 * we do. If there are none, returns `pem` unchanged: expired anchors admit no peer, whereas an
 * empty truststore would make Node trust the public CAs.
 */
export function currentAnchors(pem: string): string {
  const isCurrent = certificatesIn(pem).map(isInValidity);
  const blocks = pemBlocks(pem).filter((_, index) => isCurrent[index]);
  return blocks.length === 0 ? pem : blocks.join('');
}

/** The delay until the result of `currentAnchors` changes; Infinity if it never does. */
export function nextChangeMs(pem: string): number {
  const times = certificatesIn(pem).flatMap(({ validFrom, validTo }) => [validFrom, validTo]);
  const delays = times.map((time) => Date.parse(time) + 1 - Date.now());
  return Math.min(...delays.filter((delayMs) => delayMs > 0));
}
