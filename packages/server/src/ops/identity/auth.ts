/**
 * Holds the authentication providers by scheme, and implements the `auth` operation
 * (client-protocol.md 13.5). Three schemes have no provider:
 *
 * - `world` appears only in ACLs, and its only ID is `anyone`.
 * - `auth` appears only in ACLs, and stands for the identities of the client that sets the ACL.
 * - `super` cannot appear in an ACL. A client with this identity passes every permission check.
 */

import { ErrorCode, type Id } from '@zabra/protocol';
import type { AuthProvider } from './auth-provider.ts';
import { DecisionCache } from './decision-cache.ts';
import { DigestProvider, SUPER_SCHEME } from './digest-provider.ts';
import { EnsembleProvider } from './ensemble-provider.ts';
import { IpProvider } from './ip-provider.ts';
import type { PeerCode } from '../base/peer-operations.ts';
import { SASL_SCHEME, SaslProvider } from './sasl-provider.ts';
import type { Hashes, SchemeOptions } from '../base/state-options.ts';
import { X509_SCHEME, X509Provider } from './x509-provider.ts';

export { SUPER_SCHEME } from './digest-provider.ts';
export { SASL_SCHEME } from './sasl-provider.ts';

export const WORLD_SCHEME = 'world';
export const ANYONE = 'anyone';
export const AUTH_SCHEME = 'auth';

export interface AuthOutcome {
  /**
   * OK, AUTHFAILED (reply, then close the connection) or CONNECTIONLOSS (close without a reply).
   */
  readonly code: PeerCode | typeof ErrorCode.CONNECTIONLOSS;
  /** The new identities to add to the connection. */
  readonly add: readonly Id[];
}

/** The default schemes when `zoo.cfg` configures none: no certificates and no SASL. */
export const NO_SCHEMES: SchemeOptions = {
  digest: true,
  digestAlgorithm: 'sha1',
  ensemble: false,
  ensembleNames: null,
  x509: false,
  x509SuperUser: '',
  sasl: false,
  saslSuperUsers: new Set(),
  anySaslUser: '',
};

const HIDDEN_ID = '***';

const FAILED: AuthOutcome = { code: ErrorCode.AUTHFAILED, add: [] };
const ELSEWHERE: AuthOutcome = { code: ErrorCode.CONNECTIONLOSS, add: [] };

export class AuthProviders {
  decisions = new DecisionCache();
  readonly #byScheme = new Map<string, AuthProvider>();
  readonly #hashes: Hashes;
  #schemes = NO_SCHEMES;

  constructor(hashes: Hashes, superDigest: string, schemes: SchemeOptions = NO_SCHEMES) {
    this.#hashes = hashes;
    this.register(new IpProvider());
    this.configure(superDigest, schemes);
  }

  /** A later call may change the super users, but not which schemes exist. */
  configure(superDigest: string, schemes: SchemeOptions): void {
    this.#schemes = schemes;
    this.decisions = new DecisionCache();
    if (schemes.digest) {
      this.register(new DigestProvider(this.#hashes, schemes.digestAlgorithm, superDigest));
    }
    if (schemes.ensemble) this.register(new EnsembleProvider(schemes.ensembleNames));
    if (schemes.x509) this.register(new X509Provider(schemes.x509SuperUser));
    if (schemes.sasl) this.register(new SaslProvider(schemes.anySaslUser));
  }

  register(provider: AuthProvider): void {
    this.#byScheme.set(provider.scheme, provider);
  }

  find(scheme: string): AuthProvider | undefined {
    return this.#byScheme.get(scheme);
  }

  authenticate(
    scheme: string | null,
    data: Uint8Array | null,
    identities: readonly Id[],
  ): AuthOutcome {
    const provider = scheme === null ? undefined : this.#byScheme.get(scheme);
    const earned = provider?.authenticate(data, identities) ?? null;
    if (earned === null) return FAILED;
    if (earned === 'elsewhere') return ELSEWHERE;
    const add = earned.filter((identity) => !identities.some((known) => sameId(known, identity)));
    return { code: ErrorCode.OK, add };
  }

  /** Returns an identity established outside `auth`, plus `super` if it is a super user. */
  earned(identity: Id): readonly Id[] {
    const { scheme, id } = identity;
    const { x509, x509SuperUser, saslSuperUsers } = this.#schemes;
    // A certificate may have an empty subject, which must not match an unset super user.
    if (id === '') return [identity];
    if (x509 && scheme === X509_SCHEME && id === x509SuperUser) {
      return [{ scheme: SUPER_SCHEME, id }, identity];
    }
    if (scheme === SASL_SCHEME && saslSuperUsers.has(id)) {
      return [identity, { scheme: SUPER_SCHEME, id: '' }];
    }
    return [identity];
  }

  /** Returns the name that whoAmI shows; empty if the identity's scheme has no provider. */
  userName(identity: Id): string {
    return this.#byScheme.get(identity.scheme)?.userName(identity.id) ?? '';
  }

  /** The identity as logs and reports may show it. */
  loggable(identity: Id): Id {
    const { scheme, id } = identity;
    const isSecret = this.#byScheme.get(scheme)?.revealsCredentials?.(id) === true;
    return isSecret ? { scheme, id: HIDDEN_ID } : identity;
  }
}

function sameId(a: Id, b: Id): boolean {
  return a.scheme === b.scheme && a.id === b.id;
}
