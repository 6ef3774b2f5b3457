/**
 * Decides which Kerberos principals may connect to the quorum and election ports. A valid ticket is
 * not enough, because it proves only that the KDC knows the ticket's holder. The KDC knows every
 * user and service in all trusted realms.
 */

import { type Principal, parsePrincipal } from '../../ops/identity/sasl-names.ts';

export interface MemberPrincipals {
  /** This server's own principals. A member has the service and realm of one of them. */
  readonly services: readonly Principal[];
  /** Principals that are always admitted, regardless of their form. */
  readonly listed: readonly string[];
}

/** Why the principal is not a member's, or null if it is. `hosts` are as in the server lines. */
export function memberRefusal(
  name: string,
  { services, listed }: MemberPrincipals,
  hosts: readonly string[],
): string | null {
  if (listed.includes(name)) return null;
  const principal = parsePrincipal(name);
  const refusal = (reason: string): string => {
    return `"${name}" ${reason}, and is not in zabra.quorumPrincipals`;
  };
  if (principal === null || principal.host === null) {
    return refusal('is not of the form service/host@REALM');
  }
  const { primary, host, realm } = principal;
  // `_HOST` expands to the host name in lower case. Otherwise, principals are case-sensitive.
  const instances = hosts.flatMap((member) => [member, member.toLowerCase()]);
  if (!instances.includes(host)) {
    return refusal('does not have the host of a member');
  }
  if (!services.some((own) => own.primary === primary && own.realm === realm)) {
    return refusal("does not have the service and realm of this server's principals");
  }
  return null;
}
