/**
 * Reads the Kerberos login settings for the shell and the tools. They use the same settings as
 * ZooKeeper's Java client: a `Krb5LoginModule` in the JAAS section, and the properties that name
 * the server's principal.
 */

import fs from 'node:fs';
import { attempt } from './attempt.ts';
import { ConfigError, EXIT_INVALID_CONFIG } from './config-error.ts';
import type { ConfigValues } from './config-values.ts';
import type { LoginModule } from './jaas-file.ts';
import { firstKerberosModule } from './jaas-sections.ts';
import { type Krb5Settings, krb5Settings } from './krb5-settings.ts';

const SERVICE = 'zookeeper.sasl.client.username';
const PRINCIPAL = 'zookeeper.server.principal';
const REALM = 'zookeeper.server.realm';
const CANONICALIZE = 'zookeeper.sasl.client.canonicalize.hostname';
export const KERBEROS_PROPERTIES: readonly string[] = [SERVICE, PRINCIPAL, REALM, CANONICALIZE];

/** The last three request what this client does anyway; for example, it never prompts. */
const OPTIONS: ReadonlySet<string> = new Set([
  'principal',
  'useKeyTab',
  'keyTab',
  'useTicketCache',
  'ticketCache',
  'isInitiator',
  'doNotPrompt',
  'storeKey',
  'refreshKrb5Config',
]);

export interface ServerPrincipalSettings {
  /** The principal of all servers; null to build it from `service` and the host. */
  readonly principal: string | null;
  readonly service: string;
  readonly canonicalizes: boolean;
  /** The realm for a principal that has none; null for the client's realm. */
  readonly realm: string | null;
}

/** Invariant: there is a cache, or a keytab and a principal. The cache is tried first. */
export interface KerberosClientSettings {
  readonly krb5: Krb5Settings;
  /** Null for the principal of the ticket cache. */
  readonly principal: string | null;
  /** Null for none; empty for the library's default. */
  readonly ticketCache: string | null;
  readonly keytab: string | null;
  readonly server: ServerPrincipalSettings;
}

/** Null if the section has no Kerberos module. `where` names the section in messages. */
export function kerberosClientSettings(
  values: ConfigValues,
  modules: readonly LoginModule[],
  where: string,
): KerberosClientSettings | null {
  const options = firstKerberosModule(values, modules, where)?.options;
  if (options === undefined) return null;
  const refusal = (reason: string) => new ConfigError(`Cannot use ${where}: ${reason}`);
  const flag = (name: string) => flagOf(values, name, options.get(name));
  for (const [name, value] of options) {
    if (OPTIONS.has(name) || value.toLowerCase() === 'false') continue;
    values.warn(`Ignoring the option "${name}" in ${where}: it is not supported`);
  }
  if (flag('isInitiator') === false)
    throw refusal('isInitiator is false, expected true in a client');
  const usesCache = flag('useTicketCache') ?? false;
  if (!usesCache && options.has('ticketCache')) {
    throw refusal('ticketCache needs useTicketCache=true');
  }
  const principal = options.get('principal') || null;
  if (principal === '*') throw refusal('principal is "*", expected the name of one principal');
  const named = options.get('keyTab') || null;
  const wantsKeytab = flag('useKeyTab') ?? named !== null;
  const keytab = wantsKeytab && principal !== null ? named : null;
  const needs = 'useKeyTab=true, keyTab="..." and principal="..."';
  if (keytab === null && !usesCache) throw refusal(`expected useTicketCache=true, or ${needs}`);
  if (keytab === null && (wantsKeytab || named !== null)) {
    values.warn(`Ignoring the keytab in ${where}: using a keytab requires ${needs}`);
  }
  if (keytab !== null && !usesCache) checkReadable(keytab, where);
  return {
    krb5: krb5Settings(values),
    principal,
    ticketCache: usesCache ? withType(options.get('ticketCache') ?? '') : null,
    keytab: keytab === null ? null : withType(keytab),
    server: serverSettings(values),
  };
}

function serverSettings(values: ConfigValues): ServerPrincipalSettings {
  const principal = values.property(PRINCIPAL) || null;
  const unused = principal === null ? [] : [SERVICE, CANONICALIZE];
  if (principal?.includes('@')) unused.push(REALM);
  for (const name of unused.filter((one) => values.property(one) !== undefined)) {
    values.warn(`Ignoring ${name}: it is overridden by ${PRINCIPAL}="${principal}"`);
  }
  return {
    principal,
    service: values.property(SERVICE) || 'zookeeper',
    canonicalizes: flagOf(values, CANONICALIZE, values.property(CANONICALIZE)) ?? true,
    realm: values.property(REALM) || null,
  };
}

/** Null if it is not set. As in Java, everything but "true" is false. */
function flagOf(values: ConfigValues, name: string, text: string | undefined): boolean | null {
  if (text === undefined) return null;
  if (!/^(?:true|false)$/i.test(text)) {
    values.warn(`Treating ${name}="${text}" as false: expected true or false`);
  }
  return text.toLowerCase() === 'true';
}

/** Java also accepts the type prefix in lower case. */
function withType(name: string): string {
  return name.replace(/^file:/, 'FILE:');
}

/** The library reports a missing or unreadable keytab only as missing credentials. */
function checkReadable(keytab: string, where: string): void {
  const file = keytab.replace(/^(?:WR)?FILE:/i, '');
  const check = () => fs.accessSync(file, fs.constants.R_OK);
  attempt(`Cannot read the keytab "${keytab}" of ${where}`, check, EXIT_INVALID_CONFIG);
}
