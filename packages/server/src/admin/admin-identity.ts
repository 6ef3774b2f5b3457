/**
 * Determines the `x509` identity of a caller of the AdminServer. The AdminServer's TLS port
 * verifies certificates against the quorum truststore. This file also verifies the certificate
 * against the client truststore, as Apache ZooKeeper does. Without this second check, the quorum's
 * CA could issue a certificate that impersonates any client, including the super user
 * (`X509AuthenticationProvider.superUser`).
 */

import type net from 'node:net';
import { TLSSocket } from 'node:tls';
import type { Id } from '@zabra/protocol';
import type { AdminSettings } from '../config/admin-settings.ts';
import { certificatesIn, pathToAnchor, pemBlocks } from '../io/tls/certificate-path.ts';
import { identitiesOf } from '../io/tls/certificate-subject.ts';
import { LastGoodTrust } from '../io/tls/last-good-trust.ts';
import { checkConstraints } from '../io/tls/path-constraints.ts';
import { PeerTrust } from '../io/tls/peer-trust.ts';
import { onChainRefused, peerCertificate, presentedChain } from '../io/tls/presented-chain.ts';

export class AdminIdentity {
  readonly #isHttps: boolean;
  /** Null if only the port's own truststore is checked. */
  readonly #stores: readonly [port: LastGoodTrust, clients: LastGoodTrust] | null;
  /** Shared by all requests, so that they reuse its CRLs. */
  readonly #trust: PeerTrust | null;

  constructor(
    { tls, clientTrust }: Pick<AdminSettings, 'tls' | 'clientTrust'>,
    warn: (message: string) => void,
  ) {
    this.#isHttps = tls !== null;
    this.#stores =
      tls === null || clientTrust === null
        ? null
        : [new LastGoodTrust(tls, warn), new LastGoodTrust(clientTrust, warn)];
    this.#trust = clientTrust === null ? null : new PeerTrust(clientTrust.revocation, warn);
  }

  /** Returns the caller's `x509` identities. Rejects with the reason if there are none. */
  async of(socket: net.Socket): Promise<readonly Id[]> {
    const isValidated = socket instanceof TLSSocket && socket.authorized;
    const certificate = isValidated ? peerCertificate(socket) : undefined;
    if (!isValidated || certificate === undefined || !this.#isHttps) {
      throw new Error(
        'the caller presented no certificate; x509 requires HTTPS and admin.needClientAuth=true',
      );
    }
    if (this.#stores !== null && this.#trust !== null)
      await validateAsClient(socket, this.#trust, ...this.#stores);
    return identitiesOf(certificate);
  }

  close(): void {
    for (const store of this.#stores ?? []) store.close();
  }
}

async function validateAsClient(
  socket: TLSSocket,
  trust: PeerTrust,
  port: LastGoodTrust,
  clients: LastGoodTrust,
) {
  // OpenSSL's trust settings may restrict a certificate, and are not evaluated here.
  const isPlain = (block: string) => !block.startsWith('-----BEGIN TRUSTED');
  const clientCa = pemBlocks(clients.anchors()).filter(isPlain).join('');
  const [ofPort, ofClients] = [certificatesIn(port.anchors()), certificatesIn(clientCa)];
  const chain = presentedChain(socket, ofPort, ofClients);
  trust.setAnchors(clientCa);
  try {
    const objection = await trust.objection(chain);
    if (objection !== null) throw new Error(`${objection} (ssl.trustStore.location)`);
    checkConstraints(pathToAnchor(chain, ofClients) ?? [], pathToAnchor(chain, ofPort) ?? []);
  } catch (error) {
    onChainRefused(chain);
    throw error;
  }
}
