/**
 * Implements the authentication scheme `sasl` (client-protocol.md 13.3). A client gets a `sasl`
 * identity only from a SASL exchange, never from an `auth` request. An ACL entry names a Kerberos
 * principal or a plain user name. The user `super` matches every `sasl` entry. The configuration
 * can also define a wildcard ID: an ACL entry with that ID matches every SASL user.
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
