/**
 * Defines the settings for SASL authentication between servers (quorum-protocol.md 16). User names
 * are not tied to server IDs: a server that knows the password of any configured user is accepted
 * as a member.
 */

import type { SaslUsers } from '../../ops/identity/sasl-users.ts';
import type { MemberPrincipals } from './member-principals.ts';

export interface QuorumAuthConfig {
  /** With Kerberos, the service principal of the dialed member; `_HOST` is its host. */
  readonly servicePrincipal: string | null;
  /** The admitted Kerberos principals; none if absent. */
  readonly principals?: MemberPrincipals;
  /** The admitted DIGEST-MD5 users, from the JAAS section `QuorumServer`. */
  readonly users: SaslUsers;
  /** The user that this server logs in as, from the JAAS section `QuorumLearner`. */
  readonly userName: string;
  /** Contains only that user. */
  readonly ownPassword: SaslUsers;
  /** `quorum.auth.learnerRequireSasl`: outgoing connections authenticate or are closed. */
  readonly learnerRequiresSasl: boolean;
  /** `quorum.auth.serverRequireSasl`: incoming connections authenticate or are closed. */
  readonly serverRequiresSasl: boolean;
}
