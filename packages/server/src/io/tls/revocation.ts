/**
 * Implements the revocation checks for `ssl.crl` and `ssl.ocsp`, with Java's policy. Every
 * certificate below the trust anchor needs proof that it is not revoked. The proof comes from the
 * certificate's OCSP responder if OCSP is enabled. If OCSP is disabled or gives no usable response,
 * the proof comes from the certificate's revocation lists. Without proof, the peer is refused.
 *
 * OpenSSL can use only revocation lists that were loaded before the handshake. However, the URLs of
 * the lists are in the peer's certificates, which arrive during the handshake. The check therefore
 * runs after the handshake, before any request is read.
 */

import type { X509Certificate } from 'node:crypto';
import { type Link, subjectOf } from './certificate-path.ts';
import {
  ALL_REASONS,
  type Crl,
  coveredReasons,
  distributionPoints,
  isListed,
  readCrl,
} from './crl.ts';
import { ocspRequest, ocspStatus, responderUrls, type Status } from './ocsp.ts';
import { fetchCrl, fetchOcsp } from './revocation-fetch.ts';

/** As in Java. */
const CRL_CACHE_MS = 30_000;
/**
 * How long an unresponsive source is avoided. A peer may give up before the fetch times out, so its
 * next attempt must use another source.
 */
const SILENT_MS = 60_000;
/** A slower failure, as from a firewall, a missing host or a gateway, counts as a timeout. */
const SLOW_FAILURE_MS = 2000;

export class Revocation {
  readonly #usesOcsp: boolean;
  readonly #warn: (message: string) => void;
  /** By issuer and URL. Concurrent handshakes share one download. */
  readonly #crls = new Map<string, Promise<Crl>>();
  /** URLs of responders and lists that did not answer in time. */
  readonly #silent = new Set<string>();

  constructor(usesOcsp: boolean, warn: (message: string) => void) {
    this.#warn = warn;
    this.#usesOcsp = usesOcsp;
  }

  /** Why a peer with this path must be refused, or null. Never rejects. */
  async objection(path: readonly Link[]): Promise<string | null> {
    // From the anchor down, so that no URL that a revoked CA has signed is fetched.
    for (const link of path.toReversed()) {
      const name = `the certificate of ${subjectOf(link.certificate)}`;
      try {
        if ((await this.#statusOf(link)) === 'revoked') return `${name} is revoked`;
      } catch (error) {
        return `cannot check whether ${name} is revoked: ${(error as Error).message}`;
      }
    }
    return null;
  }

  /** Throws when no source gives an answer. */
  async #statusOf(link: Link): Promise<Status> {
    const failures: string[] = [];
    for (const url of this.#usesOcsp ? responderUrls(link.certificate) : []) {
      try {
        return ocspStatus(await this.#ask(url, link), link);
      } catch (error) {
        failures.push(`OCSP response from ${url}: ${(error as Error).message}`);
      }
    }
    const status = await this.#listedStatus(link, failures);
    if (status !== null) return status;
    const sources = `CRL distribution point${this.#usesOcsp ? ' and no OCSP responder' : ''}`;
    throw new Error(failures.join('; ') || `it names no ${sources}`);
  }

  async #ask(url: string, link: Link): Promise<Buffer> {
    if (this.#silent.has(url) && distributionPoints(link.certificate).length > 0) {
      throw new Error('the responder recently failed to answer');
    }
    const startMs = performance.now();
    return await fetchOcsp(url, ocspRequest(link)).catch((error: Error) => {
      this.#onFailed(
        url,
        startMs,
        error,
        `The OCSP responder ${url} is not responding; using CRLs instead`,
      );
      throw error;
    });
  }

  /** Null unless the lists together cover every reason for a revocation. */
  async #listedStatus({ certificate, issuer }: Link, failures: string[]): Promise<Status | null> {
    let reasons = 0;
    const sources = distributionPoints(certificate)
      .flatMap((point) => point.urls.map((url) => ({ point, url })))
      .toSorted((a, b) => Number(this.#silent.has(a.url)) - Number(this.#silent.has(b.url)));
    for (const { point, url } of sources) {
      const startMs = performance.now();
      try {
        const crl = await this.#crlAt(url, issuer);
        reasons |= coveredReasons(crl, certificate, point);
        if (isListed(crl, certificate)) return 'revoked';
        if (reasons === ALL_REASONS) return 'good';
        failures.push(`CRL at ${url}: it covers only some revocation reasons`);
      } catch (error) {
        this.#onFailed(
          url,
          startMs,
          error as Error,
          `The CRL server at ${url} is not responding; trying other CRLs first`,
        );
        failures.push(`CRL at ${url}: ${(error as Error).message}`);
      }
    }
    return null;
  }

  #onFailed(url: string, startMs: number, error: Error, warning: string): void {
    const isSlow = error.name === 'TimeoutError' || performance.now() - startMs > SLOW_FAILURE_MS;
    if (!isSlow || this.#silent.has(url)) return;
    this.#silent.add(url);
    setTimeout(() => this.#silent.delete(url), SILENT_MS).unref();
    this.#warn(`${warning} for the next minute`);
  }

  #crlAt(url: string, issuer: X509Certificate): Promise<Crl> {
    const key = `${issuer.fingerprint256} ${url}`;
    const cached = this.#crls.get(key);
    if (cached !== undefined) return cached;
    const crl = fetchCrl(url).then((file) => readCrl(file, issuer));
    const forget = (): void => void this.#crls.delete(key);
    this.#crls.set(key, crl);
    crl.then(() => setTimeout(forget, CRL_CACHE_MS).unref(), forget);
    return crl;
  }
}
