/**
 * SaslUsers: holds the users who may authenticate by SASL, and their passwords. The passwords are
 * in a private field, so that they cannot appear when a log, dump or message prints the
 * configuration.
 */

import { SaslNames } from './sasl-names.ts';

export class SaslUsers {
  readonly #passwords: ReadonlyMap<string, string>;
  /** Maps user names that have a realm to identities. */
  readonly names: SaslNames;

  constructor(passwords: ReadonlyMap<string, string>, names = new SaslNames()) {
    this.#passwords = passwords;
    this.names = names;
  }

  get count(): number {
    return this.#passwords.size;
  }

  get userNames(): readonly string[] {
    return [...this.#passwords.keys()];
  }

  withNames(names: SaslNames): SaslUsers {
    return new SaslUsers(this.#passwords, names);
  }

  /** Returns null for an unknown user. */
  passwordOf(name: string): string | null {
    return this.#passwords.get(name) ?? null;
  }
}
