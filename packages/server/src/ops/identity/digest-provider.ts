/**
 * Implements the authentication scheme `digest` (client-protocol.md 13.3). The client sends
 * "user:password" and gets the identity `user:base64(hash("user:password"))`. A wrong password does
 * not cause an error; it gives an identity that matches no ACL. A client whose identity equals the
 * configured super digest becomes a superuser.
 *
 * The default hash is SHA-1. Changing the hash changes all identities, so stored ACLs no longer
 * match.
 */

import { base64, type Id, utf8Decode, utf8Encode } from '@zabra/protocol';
import type { AuthProvider } from './auth-provider.ts';
import type { Hashes } from '../base/state-options.ts';

export const DIGEST_SCHEME = 'digest';
/** The servers do not report which of these digest algorithms they use. */
export const DIGEST_ALGORITHMS = [
  'sha1',
  'sha256',
  'sha384',
  'sha512',
  'sha3-256',
  'sha3-384',
  'sha3-512',
];
export const SUPER_SCHEME = 'super';

const VALID_ID = /^[^:]*:[^:]+:*$/;

export class DigestProvider implements AuthProvider {
  readonly scheme = DIGEST_SCHEME;
  readonly isAuthenticating = true;
  readonly #hashes: Hashes;
  readonly #algorithm: string;
  readonly #superDigest: string;

  /** An empty `superDigest` means that there is no super user. */
  constructor(hashes: Hashes, algorithm: string, superDigest: string) {
    this.#hashes = hashes;
    this.#algorithm = algorithm;
    this.#superDigest = superDigest;
  }

  authenticate(data: Uint8Array | null): readonly Id[] | null {
    if (data === null) return null;
    const text = utf8Decode(data, 0, data.length);
    const identity = digestIdentity(text, this.#algorithm, this.#hashes);
    const earned: Id[] = [{ scheme: DIGEST_SCHEME, id: identity }];
    if (identity === this.#superDigest) earned.unshift({ scheme: SUPER_SCHEME, id: '' });
    return earned;
  }

  /** Requires two parts. As in Java, trailing empty parts are dropped: `a:b:` has two, `u:` one. */
  isValid(id: string): boolean {
    return VALID_ID.test(id);
  }

  matches(identity: string, aclId: string): boolean {
    return identity === aclId;
  }

  userName(identity: string): string {
    return identity.split(':', 1)[0] ?? '';
  }

  /** Credentials without a colon become the user name as a whole, and are probably a password. */
  revealsCredentials(identity: string): boolean {
    return identity === digestIdentity(this.userName(identity), this.#algorithm, this.#hashes);
  }
}

/**
 * The identity of "user:password"; also how a super digest is made.
 * @example digestIdentity('bob:bob', 'sha1', hashes) // 'bob:X1SKGw3XQQSIPMZRf5lW7e07VPY='
 */
export function digestIdentity(text: string, algorithm: string, hashes: Hashes): string {
  const user = text.split(':', 1)[0] ?? '';
  return `${user}:${base64(hashes.hash(algorithm, utf8Encode(text)))}`;
}
