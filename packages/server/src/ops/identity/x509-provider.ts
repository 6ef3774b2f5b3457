/**
 * Scheme `x509`: the identity of a TLS connection is the subject of the client certificate that the
 * handshake verified (client-protocol.md 13.3). The connection has this identity as soon as the
 * handshake completes. An `auth` request for this scheme adds nothing, and succeeds only if the
 * connection already has an `x509` identity. Subjects are compared as strings, in Java's format.
 */

import type { Id } from '@zabra/protocol';
import type { AuthProvider } from './auth-provider.ts';
import { isDistinguishedName } from './distinguished-name.ts';

export const X509_SCHEME = 'x509';

export class X509Provider implements AuthProvider {
  readonly scheme = X509_SCHEME;
  readonly isAuthenticating = true;
  readonly #superUser: string;

  /** `superUser` is a subject that matches every ACL of this scheme, or empty for none. */
  constructor(superUser: string) {
    this.#superUser = superUser;
  }

  authenticate(_data: Uint8Array | null, identities: readonly Id[]): readonly Id[] | null {
    const own = identities.filter(({ scheme }) => scheme === X509_SCHEME);
    return own.length === 0 ? null : own;
  }

  isValid(id: string): boolean {
    return isDistinguishedName(id);
  }

  matches(identity: string, aclId: string): boolean {
    return identity === aclId || (this.#superUser !== '' && identity === this.#superUser);
  }

  userName(identity: string): string {
    return identity;
  }
}
