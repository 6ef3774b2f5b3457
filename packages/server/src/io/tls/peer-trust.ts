/**
 * PeerTrust performs further checks on a certificate chain after OpenSSL has validated the chain in
 * the handshake. It checks issuers, key sizes, policies and revocation, using the trust anchors
 * that are currently loaded.
 */

import type { X509Certificate } from 'node:crypto';
import type { TLSSocket } from 'node:tls';
import type { TlsTrust } from '../../config/tls-settings.ts';
import { certificatesIn, hasWeakKey, mayIssue, pathToAnchor } from './certificate-path.ts';
import { mayConstrainPolicies, satisfiesPolicies } from './certificate-policies.ts';
import { onChainRefused, presentedChain } from './presented-chain.ts';
import { Revocation } from './revocation.ts';

export class PeerTrust {
  readonly #revocation: Revocation | null;
  readonly #warn: (message: string) => void;
  #anchors: readonly X509Certificate[] = [];
  /** Some anchor has a weak key, or is a peer's own certificate, which must not issue others. */
  #hasUnusualAnchor = false;

  constructor(revocation: TlsTrust['revocation'], warn: (message: string) => void = () => {}) {
    this.#warn = warn;
    this.#revocation =
      revocation === 'unchecked' ? null : new Revocation(revocation === 'services', warn);
  }

  setAnchors(pem: string): void {
    this.#anchors = certificatesIn(pem);
    this.#hasUnusualAnchor = this.#anchors.some((one) => !mayIssue(one) || hasWeakKey(one));
  }

  /** Why that chain must be refused, or null. Never rejects. */
  async objection(chain: readonly X509Certificate[]): Promise<string | null> {
    try {
      const path = pathToAnchor(chain, this.#anchors);
      if (path === null) return 'its certificate has no valid path to a trusted certificate';
      if ([...chain.slice(0, 1), ...path.map(({ issuer }) => issuer)].some(hasWeakKey)) {
        return 'a key in its certificate chain is too short';
      }
      if (!satisfiesPolicies(path)) return 'its certificate lacks a policy that its CA requires';
      return (await this.#revocation?.objection(path)) ?? null;
    } catch (error) {
      return `cannot check its certificate: ${(error as Error).message}`;
    }
  }

  /**
   * For a chain that OpenSSL has validated against these anchors. Calls back at once if there is
   * nothing to check, and never if the socket closes first.
   */
  check(socket: TLSSocket, onChecked: (objection: string | null) => void): void {
    const chain = presentedChain(socket, this.#anchors);
    const isUnusual =
      this.#hasUnusualAnchor || chain.some(mayConstrainPolicies) || chain.some(hasWeakKey);
    if (this.#revocation === null && !isUnusual) {
      onChecked(null);
      return;
    }
    const onError = (): void => void socket.destroy();
    socket.on('error', onError);
    const onDone = (objection: string | null): void => {
      if (objection !== null) onChainRefused(chain);
      if (socket.destroyed) {
        if (objection !== null)
          this.#warn(`Refused the certificate of a peer that already disconnected: ${objection}`);
        return;
      }
      socket.off('error', onError);
      onChecked(objection);
    };
    void this.objection(chain).then(onDone);
  }
}
