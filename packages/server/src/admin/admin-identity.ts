/**
 * The `x509` identity of a caller of the AdminServer. Its port uses the quorum's truststore, but
 * the subjects in ACLs and `X509AuthenticationProvider.superUser` are those of clients. So the
 * certificate must also be valid for the clients' truststore, as in Apache: otherwise the quorum's
 * CA could issue any client's name.
 */

import type net from 'node:net';
import { TLSSocket } from 'node:tls';
import type { Id } from '@zabra/protocol';
import type { AdminSettings } from '../config/admin-settings.ts';
import type { TlsTrust } from '../config/tls-settings.ts';
import { certificatesIn, pathToAnchor, pemBlocks } from '../io/certificate-path.ts';
import { identitiesOf } from '../io/certificate-subject.ts';
import { currentAnchors } from '../io/current-anchors.ts';
import { checkConstraints } from '../io/path-constraints.ts';
import { PeerTrust } from '../io/peer-trust.ts';
import { readAuthorities } from '../io/pem-files.ts';
import { onChainRefused, peerCertificate, presentedChain } from '../io/presented-chain.ts';

/** Rejects with the reason when the caller has none. */
export async function x509Identities(
  socket: net.Socket,
  { tls, clientTrust }: Pick<AdminSettings, 'tls' | 'clientTrust'>,
): Promise<readonly Id[]> {
  const isValidated = socket instanceof TLSSocket && socket.authorized;
  const certificate = isValidated ? peerCertificate(socket) : undefined;
  if (!isValidated || certificate === undefined || tls === null) {
    throw new Error('it presented no certificate; that needs HTTPS and admin.needClientAuth=true');
  }
  if (clientTrust !== null) await validateAsClient(socket, tls, clientTrust);
  return identitiesOf(certificate);
}

async function validateAsClient(socket: TLSSocket, port: TlsTrust, clients: TlsTrust) {
  // OpenSSL's trust settings may restrict a certificate, and are not evaluated here.
  const isPlain = (block: string) => !block.startsWith('-----BEGIN TRUSTED');
  const clientCa = pemBlocks(trustedPem(clients)).filter(isPlain).join('');
  const [ofPort, ofClients] = [certificatesIn(trustedPem(port)), certificatesIn(clientCa)];
  const chain = presentedChain(socket, ofPort, ofClients);
  const trust = new PeerTrust(clients.revocation);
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

/** These commands are rare, so the file is read each time and is never out of date. */
function trustedPem({ prefix, trustFile, trustPassword }: TlsTrust): string {
  return currentAnchors(readAuthorities(trustFile, `${prefix}trustStore`, trustPassword).ca);
}
