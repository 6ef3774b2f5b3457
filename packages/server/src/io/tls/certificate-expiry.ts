/**
 * Tracks when the loaded certificates expire. Established connections keep working after a
 * certificate expires. Without this tracking, the operator would notice the expiry only at the next
 * election, when members open new connections.
 */

import type { X509Certificate } from 'node:crypto';
import type { SecureContextOptions } from 'node:tls';
import { DAY_MS } from '../../config/time-zone.ts';
import { certificatesIn, isIssuedBy, subjectOf } from './certificate-path.ts';

const WARNING_DAYS = 30;

export interface Expiry {
  readonly atMs: number;
  readonly certificate: X509Certificate;
}

/**
 * Returns the earliest expiry among the server's chain and the trust anchor that issued it. If no
 * anchor issued it, only the longest-lived anchor counts, because the others may be unused.
 */
export function firstExpiry({ cert, ca }: SecureContextOptions): Expiry {
  const chain = certificatesIn(String(cert));
  const anchors = certificatesIn(String(ca ?? ''));
  const above = anchors.filter((anchor) => chain.some((own) => isIssuedBy(own, anchor)));
  const lastAnchor = byExpiry(above.length > 0 ? above : anchors).slice(-1);
  const [certificate] = byExpiry([...chain, ...lastAnchor]);
  if (certificate === undefined) throw new Error('The keystore holds no certificate');
  return { atMs: Date.parse(certificate.validTo), certificate };
}

/** Null until 30 days before the expiry. */
export function expiryWarning({ atMs, certificate }: Expiry, nowMs: number): string | null {
  const days = Math.floor((atMs - nowMs) / DAY_MS);
  if (days >= WARNING_DAYS) return null;
  const name = `The certificate of ${subjectOf(certificate)}`;
  if (days < 0) return `${name} expired on ${certificate.validTo}`;
  const left = days === 0 ? 'less than a day' : days === 1 ? '1 day' : `${days} days`;
  return `${name} expires in ${left}, on ${certificate.validTo}`;
}

function byExpiry(certificates: readonly X509Certificate[]): X509Certificate[] {
  return certificates.toSorted((a, b) => Date.parse(a.validTo) - Date.parse(b.validTo));
}

/** Repeats the warning once for each remaining day, and daily after the expiry. */
export class ExpiryWatch {
  readonly #warn: (message: string, hasExpired: boolean) => void;
  readonly #timer = setInterval(() => this.#check(), 60_000).unref();
  #expiry: Expiry | null = null;
  #warnedDay: number | null = null;

  constructor(warn: (message: string, hasExpired: boolean) => void) {
    this.#warn = warn;
  }

  watch(expiry: Expiry): void {
    this.#expiry = expiry;
    this.#warnedDay = null;
    this.#check();
  }

  close(): void {
    clearInterval(this.#timer);
  }

  #check(): void {
    if (this.#expiry === null) return;
    const nowMs = Date.now();
    const day = Math.floor((this.#expiry.atMs - nowMs) / DAY_MS);
    const warning = expiryWarning(this.#expiry, nowMs);
    if (warning === null || day === this.#warnedDay) return;
    this.#warnedDay = day;
    this.#warn(warning, day < 0);
  }
}
