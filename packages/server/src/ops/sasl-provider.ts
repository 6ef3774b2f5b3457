/**
 * Scheme `sasl`: the identities of this scheme are established by the connection's SASL exchange,
 * never by the `auth` operation (client-protocol.md 13.3). An ACL names such an identity as a
 * Kerberos principal or a bare name. There are two special cases: the identity `super` matches
 * every ACL of this scheme, and one configurable ACL id matches every identity.
 */

import type { AuthProvider } from './auth-provider.ts';
import { parsePrincipal } from './sasl-names.ts';

export const SASL_SCHEME = 'sasl';

const SUPER_ID = 'super';

export class SaslProvider implements AuthProvider {
  readonly scheme = SASL_SCHEME;
  readonly isAuthenticating = true;
  readonly #anyUserId: string;

  /** `anyUserId` is the ACL id that matches every identity, or empty for none. */
  constructor(anyUserId: string) {
    this.#anyUserId = anyUserId;
  }

  authenticate(): null {
    return null;
  }

  isValid(id: string): boolean {
    return !id.includes('@') || parsePrincipal(id) !== null;
  }

  matches(identity: string, aclId: string): boolean {
    if (identity === SUPER_ID || identity === aclId) return true;
    return this.#anyUserId !== '' && aclId === this.#anyUserId;
  }

  userName(identity: string): string {
    return identity;
  }
}
