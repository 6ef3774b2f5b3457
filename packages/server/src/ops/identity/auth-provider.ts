/**
 * AuthProvider is the interface of an authentication scheme such as `digest` or `ip`. A provider
 * turns a client's credentials into identities, and decides whether an identity matches an ACL
 * entry. Based on client-protocol.md 13.3 (ZooKeeper's `AuthenticationProvider`).
 */

import type { Id } from '@zabra/protocol';

export interface AuthProvider {
  readonly scheme: string;
  /** Whether its identities are authenticated, so that scheme `auth` expands to them. */
  readonly isAuthenticating: boolean;
  /**
   * Returns the identities that `data` grants to a connection, which may include some of its
   * existing `identities`. Returns null on failure, or `elsewhere` if the client is at the wrong
   * server.
   */
  authenticate(
    data: Uint8Array | null,
    identities: readonly Id[],
  ): readonly Id[] | 'elsewhere' | null;
  /** Whether `id` is valid in an ACL of this scheme. */
  isValid(id: string): boolean;
  /** Whether an identity of this scheme matches the ACL's id. */
  matches(identity: string, aclId: string): boolean;
  /** Returns the name that whoAmI shows for an identity. */
  userName(identity: string): string;
  /** Whether the identity contains the credentials that it was made from. Default: never. */
  revealsCredentials?(identity: string): boolean;
}
