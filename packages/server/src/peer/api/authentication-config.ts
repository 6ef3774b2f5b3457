/**
 * Defines the client authentication settings: the optional schemes, the SASL users, and whether a
 * connection must authenticate before it is served (client-protocol.md 13.3 and 13.6).
 */

import { NO_SCHEMES } from '../../ops/identity/auth.ts';
import type { SaslNames } from '../../ops/identity/sasl-names.ts';
import type { SaslUsers } from '../../ops/identity/sasl-users.ts';
import type { SchemeOptions } from '../../ops/base/state-options.ts';

export interface AuthenticationConfig {
  readonly schemes: SchemeOptions;
  /** Null when no SASL mechanism is configured. */
  readonly saslUsers: SaslUsers | null;
  /** Set when SASL uses GSSAPI instead of DIGEST-MD5. */
  readonly kerberos: SaslNames | null;
  /** If true, a connection stays open after a failed SASL exchange, unless `sasl` is required. */
  readonly allowSaslFailedClients: boolean;
  /** A connection needs an identity in one of these schemes; empty requires none. */
  readonly requiredSchemes: readonly string[];
}

/** The defaults. */
export const NO_AUTHENTICATION: AuthenticationConfig = {
  schemes: NO_SCHEMES,
  saslUsers: null,
  kerberos: null,
  allowSaslFailedClients: false,
  requiredSchemes: [],
};
