/**
 * Configures Node's TLS server with Java's trust rule: every certificate in the truststore is a
 * trust anchor, even if it is not self-signed. TLS sessions are not resumed, because a resumed
 * session would not be validated against the current truststore. Renegotiation is refused, because
 * a peer could use it to replace a certificate that was already validated.
 */

import { constants } from 'node:crypto';
import { type SecureContextOptions, Server, type TlsOptions } from 'node:tls';
import { allowPartialTrustChain } from '../net/node-internals.ts';
import { noteTruststore } from './presented-chain.ts';

export const SECURE_OPTIONS = constants.SSL_OP_NO_TICKET | constants.SSL_OP_NO_RENEGOTIATION;

export class TlsServer extends Server {
  /** The caller must check `authorized`, so that it can log why a certificate is refused. */
  constructor(context: SecureContextOptions, options: TlsOptions) {
    super({ ...context, ...options, rejectUnauthorized: false });
  }

  /** Node's constructor calls this as well. */
  override setSecureContext(context: SecureContextOptions): void {
    noteTruststore(String(context.ca ?? ''));
    super.setSecureContext({ ...context, secureOptions: SECURE_OPTIONS });
    // `tls.Server` drops this option, and has no public way to take a prepared context.
    if (context.allowPartialTrustChain === true) allowPartialTrustChain(this);
  }
}
