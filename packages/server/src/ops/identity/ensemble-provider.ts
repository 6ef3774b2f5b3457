/**
 * Scheme `ensemble`: checks the ensemble's name instead of authenticating. The client sends the
 * name that it expects. If the server's ensemble has a different name, the server closes the
 * connection without a reply. The client then tries the next address instead of giving up
 * (client-protocol.md 13.3, upstream `EnsembleAuthenticationProvider`). The scheme adds no identity
 * and cannot be used in ACLs.
 */

import { type Id, utf8Decode } from '@zabra/protocol';
import type { AuthProvider } from './auth-provider.ts';

export const ENSEMBLE_SCHEME = 'ensemble';

export class EnsembleProvider implements AuthProvider {
  readonly scheme = ENSEMBLE_SCHEME;
  readonly isAuthenticating = false;
  readonly #names: ReadonlySet<string> | null;

  /** `names` are this ensemble's names; null accepts any name. */
  constructor(names: ReadonlySet<string> | null) {
    this.#names = names;
  }

  authenticate(data: Uint8Array | null): readonly Id[] | 'elsewhere' {
    if (data === null || data.length === 0 || this.#names === null) return [];
    return this.#names.has(utf8Decode(data, 0, data.length)) ? [] : 'elsewhere';
  }

  isValid(): boolean {
    return false;
  }

  matches(): boolean {
    return false;
  }

  userName(identity: string): string {
    return identity;
  }
}
