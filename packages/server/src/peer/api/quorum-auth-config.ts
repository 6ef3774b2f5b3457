/**
 * What the configuration says about SASL between servers (quorum-protocol.md 16). There is one kind
 * of user: whoever knows a password is a server of this ensemble, whatever its sid.
 */

import type { SaslUsers } from '../../ops/sasl-users.ts';
import type { MemberPrincipals } from './member-principals.ts';

export interface QuorumAuthConfig {
  /** Where members prove themselves by tickets: whom those are for, with `_HOST` for its host. */
  readonly servicePrincipal: string | null;
  /** Who is admitted by Kerberos; nobody if absent. */
  readonly principals?: MemberPrincipals;
  /** Who is let in by DIGEST-MD5, from the JAAS section `QuorumServer`. */
  readonly users: SaslUsers;
  /** As whom we come, from the section `QuorumLearner`. */
  readonly userName: string;
  /** Of that user alone. */
  readonly ownPassword: SaslUsers;
  /** `quorum.auth.learnerRequireSasl`: we authenticate where we connect, and else do not stay. */
  readonly learnerRequiresSasl: boolean;
  /** `quorum.auth.serverRequireSasl`: who connects and does not authenticate is cut. */
  readonly serverRequiresSasl: boolean;
}
