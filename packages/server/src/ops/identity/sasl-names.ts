/**
 * Maps a SASL login name, such as `user/host@REALM`, to the identity that ACLs refer to. The first
 * matching rule of `security.auth_to_local` gives the user name. The host and the realm are kept,
 * unless the configuration says to remove them. If no rule matches, the full login name is the
 * identity, so `alice@OTHER.REALM` cannot be mistaken for the local user `alice`.
 */

export interface Principal {
  /** The user or the service. */
  readonly primary: string;
  readonly host: string | null;
  readonly realm: string;
}

/** Returns the user, or null if the rule does not match. Throws if it cannot be evaluated. */
export type NameRule = (principal: Principal) => string | null;

export interface NameOptions {
  readonly rules: readonly NameRule[];
  readonly keepsHost: boolean;
  readonly keepsRealm: boolean;
}

export type NameOutcome = { readonly id: string } | { readonly refusal: string };

/** Null unless the name is `primary[/host]@REALM`. */
export function parsePrincipal(name: string): Principal | null {
  const [, primary, host = null, realm] = /^([^/@]*)(?:\/([^/@]*))?@([^/@]*)$/.exec(name) ?? [];
  return primary === undefined || realm === undefined ? null : { primary, host, realm };
}

export class SaslNames {
  readonly #options: NameOptions;

  constructor(options: NameOptions = { rules: [], keepsHost: true, keepsRealm: true }) {
    this.#options = options;
  }

  identityOf(name: string): NameOutcome {
    if (!name.includes('@')) return { id: name };
    const principal = parsePrincipal(name);
    if (principal === null) return { refusal: `"${name}" is not of the form user[/host]@REALM` };
    try {
      return { id: this.#map(principal) ?? name };
    } catch (error) {
      return { refusal: `cannot map "${name}": ${(error as Error).message}` };
    }
  }

  #map(principal: Principal): string | null {
    const { rules, keepsHost, keepsRealm } = this.#options;
    for (const rule of rules) {
      const user = rule(principal);
      if (user === null) continue;
      // Such a result could be mistaken for another principal.
      if (/[/@]/.test(user)) return null;
      const host = keepsHost && principal.host !== null ? `/${principal.host}` : '';
      return `${user}${host}${keepsRealm ? `@${principal.realm}` : ''}`;
    }
    return null;
  }
}
