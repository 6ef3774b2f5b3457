/** Checks a server's TLS certificates and trusted CA certificates, for `zabra doctor`. */

import { X509Certificate } from 'node:crypto';
import { isIP } from 'node:net';
import type { SecureContextOptions } from 'node:tls';
import { canonicalHost } from '@zabra/protocol';
import { closedPortWarning } from '../../config/admin-settings.ts';
import { tried } from '../../config/attempt.ts';
import { ConfigError } from '../../config/config-error.ts';
import type { ServerSettings } from '../../config/settings.ts';
import type { TlsIdentity } from '../../config/tls-settings.ts';
import { expiryWarning, firstExpiry } from '../../io/tls/certificate-expiry.ts';
import { isNamed } from '../../io/tls/certificate-hosts.ts';
import { subjectOf } from '../../io/tls/certificate-path.ts';
import { PemFiles, readAuthorities } from '../../io/tls/pem-files.ts';
import { memberOf } from '../../zab/ensemble-config.ts';
import type { Findings } from './findings.ts';
import { handshakeTest, revocationTest, selfTest } from './tls-self-test.ts';

/** `serverAuth`, and `anyExtendedKeyUsage`, which Java accepts in its place. */
const SERVER_PURPOSES = new Set(['1.3.6.1.5.5.7.3.1', '2.5.29.37.0']);

/** Loads keys and certificates as the server would; it does not start if that fails. */
export async function examineTls(settings: ServerSettings, findings: Findings): Promise<void> {
  const { tls, quorumTls } = settings.edge;
  const forClients = tls === null ? null : examineFiles(tls, findings);
  const failure = forClients === null ? null : await handshakeTest(forClients);
  if (failure !== null) {
    findings.add(
      'TLS-FILES',
      `A test TLS handshake failed with the server's key and ssl.ciphersuites: ${failure}`,
    );
  }
  if (tls !== null && forClients !== null) examinePurpose(forClients, tls, findings);
  examineAdminFiles(settings, findings);
  const context = quorumTls === null ? null : examineFiles(quorumTls, findings);
  if (quorumTls === null || context === null) return;
  examineOwnName(String(context.cert), settings, findings);
  const refusal =
    (await selfTest(context, quorumTls.clientAuth !== 'none')) ??
    (await revocationTest(context, quorumTls));
  if (refusal === null) return;
  const files = `The truststore "${quorumTls.trustFile}" refuses "${quorumTls.keyFile}"`;
  findings.add('TLS-TRUST', `${files} ${refusal}`);
}

/** Checks the TLS files that the AdminServer needs. It may share them with the quorum ports. */
function examineAdminFiles({ edge }: ServerSettings, findings: Findings): void {
  const tls = edge.admin?.tls ?? null;
  if (tls === null) return;
  const files = new PemFiles(tls);
  const context = tried(() => files.read());
  if (context instanceof ConfigError) {
    findings.add('CONFIG-WARNING', closedPortWarning('AdminServer', context.message));
  } else if (edge.quorumTls === null) {
    const staleness = files.staleness(context);
    examinePurpose(context, tls, findings);
    if (staleness === null) examineExpiry(context, tls, findings);
    else findings.add('CONFIG-WARNING', staleness);
  }
  const trust = tls.clientAuth === 'need' ? (edge.admin?.clientTrust ?? null) : null;
  if (trust === null) return;
  const anchors = tried(() =>
    readAuthorities(trust.trustFile, 'ssl.trustStore', trust.trustPassword),
  );
  if (anchors instanceof ConfigError) {
    findings.add('CONFIG-WARNING', `The AdminServer refuses x509 logins: ${anchors.message}`);
  }
}

/** The clients' truststore is unknown, so no handshake can test this. */
function examinePurpose(context: SecureContextOptions, tls: TlsIdentity, findings: Findings): void {
  const own = new X509Certificate(String(context.cert));
  // Node's `keyUsage` is the extended key usage.
  if (own.keyUsage?.some((oid) => SERVER_PURPOSES.has(oid)) !== false) return;
  findings.add(
    'CONFIG-WARNING',
    `Clients refuse the certificate of ${subjectOf(own)} (${tls.prefix}keyStore.location): ` +
      'its extended key usage lacks serverAuth. Issue a certificate with serverAuth',
  );
}

function examineExpiry(context: SecureContextOptions, tls: TlsIdentity, findings: Findings): void {
  const expiry = expiryWarning(firstExpiry(context), Date.now());
  if (expiry !== null) findings.add('TLS-EXPIRY', `${expiry} (${tls.prefix}*Store)`);
}

/** Null when they cannot be used. */
function examineFiles(identity: TlsIdentity, findings: Findings): SecureContextOptions | null {
  const files = new PemFiles(identity);
  const context = tried(() => files.read());
  const fault = context instanceof ConfigError ? context.message : files.staleness(context);
  if (fault !== null) findings.add('TLS-FILES', fault);
  if (fault !== null || context instanceof ConfigError) return null;
  for (const warning of files.warnings(context)) findings.add('CONFIG-WARNING', warning);
  examineExpiry(context, identity, findings);
  return context;
}

/** Checks that this member's certificate names the host that the others connect to. */
function examineOwnName(pem: string, { peer, edge }: ServerSettings, findings: Findings): void {
  const own = peer.ensemble === null ? null : memberOf(peer.ensemble, peer.sid);
  if (own === null || edge.quorumTls?.dialedHostCheck === 'none') return;
  const certificate = new X509Certificate(pem);
  const namesAddresses = certificate.subjectAltName?.includes('IP Address:') === true;
  for (const { host } of own.addresses) {
    if (isNamed(certificate, host)) return;
    // The other members may resolve this name to a different address, so it cannot be checked.
    if (namesAddresses && isIP(canonicalHost(host)) === 0) return;
  }
  const hosts = own.addresses.map(({ host }) => `"${host}"`).join(' or ');
  findings.add('TLS-NAMES', `The certificate of ${subjectOf(certificate)} does not name ${hosts}`);
}
