/**
 * Tests whether this server's truststore accepts this server's own certificate. The certificate
 * must be valid both as a client certificate and as a server certificate. The test runs a TLS
 * handshake in memory, with this server on both ends. Other members that have the same truststore
 * will accept or reject the certificate in the same way.
 */

import { duplexPair } from 'node:stream';
import { type ConnectionOptions, connect, type SecureContextOptions } from 'node:tls';
import type { TlsTrust } from '../../config/tls-settings.ts';
import { certificatesIn } from '../../io/tls/certificate-path.ts';
import { currentAnchors } from '../../io/tls/current-anchors.ts';
import { PeerTrust } from '../../io/tls/peer-trust.ts';
import { guardAgainstCycles } from '../../io/tls/presented-chain.ts';
import { TlsServer } from '../../io/tls/tls-server.ts';

/** Why the certificate is refused, or null. */
export function selfTest(
  context: SecureContextOptions,
  requestCert: boolean,
): Promise<string | null> {
  const current = { ...context, ca: currentAnchors(String(context.ca)) };
  return handshake(current, requestCert, current);
}

/** Why a client that accepts any server cannot complete a handshake, or null. */
export function handshakeTest(context: SecureContextOptions): Promise<string | null> {
  return handshake(context, false, { ciphers: context.ciphers, rejectUnauthorized: false });
}

function handshake(
  context: SecureContextOptions,
  requestCert: boolean,
  ofClient: ConnectionOptions,
): Promise<string | null> {
  const [near, far] = duplexPair();
  return new Promise<string | null>((resolve) => {
    const server = new TlsServer(context, { requestCert });
    server.on('tlsClientError', (error: Error & { reason?: string }) =>
      resolve(error.reason ?? error.message),
    );
    server.on('secureConnection', ({ authorized, authorizationError }) => {
      resolve(authorized || !requestCert ? null : `as a client certificate: ${authorizationError}`);
    });
    server.emit('connection', far);
    const client = connect({ ...ofClient, socket: near, checkServerIdentity: () => undefined });
    guardAgainstCycles(client);
    client.on('error', ({ message }) => resolve(`as a server certificate: ${message}`));
  }).finally(() => {
    near.destroy();
    far.destroy();
  });
}

/** Why the revocation check, if enabled, fails; or null. Contacts the CA's servers. */
export async function revocationTest(
  { cert, ca }: SecureContextOptions,
  { revocation }: TlsTrust,
): Promise<string | null> {
  if (revocation === 'unchecked') return null;
  const trust = new PeerTrust(revocation);
  trust.setAnchors(String(ca));
  const objection = await trust.objection(certificatesIn(String(cert)));
  return objection === null ? null : `in the revocation check: ${objection}`;
}
