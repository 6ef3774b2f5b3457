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
import { certificatesIn, pathToAnchor, pemBlocks, presentedChain } from '../io/certificate-path.ts';
import { identitiesOf } from '../io/certificate-subject.ts';
import { currentAnchors } from '../io/current-anchors.ts';
import { checkConstraints } from '../io/path-constraints.ts';
import { PeerTrust } from '../io/peer-trust.ts';
import { readAuthorities } from '../io/pem-files.ts';

/** Rejects with the reason when the caller has none. */
export async function x509Identities(
  socket: net.Socket,
  { tls, clientTrust }: Pick<AdminSettings, 'tls' | 'clientTrust'>,
): Promise<readonly Id[]> {
  const chain = socket instanceof TLSSocket && socket.authorized ? presentedChain(socket) : [];
  const [certificate] = chain;
  if (certificate === undefined || tls === null) {
    throw new Error('it presented no certificate; that needs HTTPS and admin.needClientAuth=true');
  }
  if (clientTrust !== null) {
    // OpenSSL's trust settings may restrict a certificate, and are not evaluated here.
    const isPlain = (block: string) => !block.startsWith('-----BEGIN TRUSTED');
    const clientCa = pemBlocks(trustedPem(clientTrust)).filter(isPlain).join('');
    const portCa = trustedPem(tls);
    const trust = new PeerTrust(clientTrust.revocation);
    trust.setAnchors(clientCa);
    const objection = await trust.objection(chain);
    if (objection !== null) throw new Error(`${objection} (ssl.trustStore.location)`);
    const pathTo = (ca: string) => pathToAnchor(chain, certificatesIn(ca)) ?? [];
    checkConstraints(pathTo(clientCa), pathTo(portCa));
  }
  return identitiesOf(certificate);
}

/** These commands are rare, so the file is read each time and is never out of date. */
function trustedPem({ prefix, trustFile, trustPassword }: TlsTrust): string {
  return currentAnchors(readAuthorities(trustFile, `${prefix}trustStore`, trustPassword).ca);
}
