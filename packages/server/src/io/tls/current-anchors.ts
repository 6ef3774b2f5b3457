/**
 * Selects the trust anchors that are currently valid, because an expired anchor can break a valid
 * chain. Suppose that the truststore has an expired copy of an intermediate CA certificate, and a
 * peer sends the renewed certificate. OpenSSL prefers the copy in the truststore, so it would
 * reject the peer's valid path to the root.
 */

import { certificatesIn, isInValidity, pemBlocks } from './certificate-path.ts';

/**
 * Only blocks that we have read, so that OpenSSL trusts the same certificates. If all have expired
 * they stay, and admit nobody: without a truststore, Node would trust the public CAs.
 */
export function currentAnchors(pem: string): string {
  const isCurrent = certificatesIn(pem).map(isInValidity);
  const blocks = pemBlocks(pem).filter((_, index) => isCurrent[index]);
  return blocks.length === 0 ? pem : blocks.join('');
}

/** Until `currentAnchors` has another result; Infinity for never. */
export function nextChangeMs(pem: string): number {
  const times = certificatesIn(pem).flatMap(({ validFrom, validTo }) => [validFrom, validTo]);
  const delays = times.map((time) => Date.parse(time) + 1 - Date.now());
  return Math.min(...delays.filter((delayMs) => delayMs > 0));
}
