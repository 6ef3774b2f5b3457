/**
 * Reads the shell's TLS and SASL settings like a Java client: from `-D` flags in CLIENT_JVMFLAGS
 * and JVMFLAGS, and then from the properties file of `-client-configuration`. The property names
 * are the same in all sources (operations.md 7.1). Other properties are ignored.
 */

import fs from 'node:fs';
import type { SaslIdentity } from '@zabra/client';
import { attempt, tried } from '../config/attempt.ts';
import { ConfigError, EXIT_INVALID_CONFIG } from '../config/config-error.ts';
import { ConfigValues } from '../config/config-values.ts';
import { digestOptions, readJaas } from '../config/jaas-sections.ts';
import { propertiesOf, splitFlags } from '../config/jvm-flags.ts';
import {
  KERBEROS_PROPERTIES,
  type KerberosClientSettings,
  kerberosClientSettings,
} from '../config/kerberos-client-settings.ts';
import { decodeProperties, parseProperties } from '../config/properties-file.ts';
import { revocationOf, storeFile, storePassword, tlsProtocol } from '../config/tls-settings.ts';
import { currentAnchors } from '../io/tls/current-anchors.ts';
import { readAuthorities, readOwn } from '../io/tls/pem-files.ts';

export type ClientTls = ReturnType<typeof tlsOf>;
/** A field is null if the connection does not use that feature. */
export type ClientSecurity = ReturnType<typeof clientSecurity>;

export interface ClientLimits {
  readonly requestBytesMax?: number;
  readonly replyBytesMax?: number;
}

/** The client's default. */
const REPLY_BYTES_MIN = 64 * 1024 * 1024;
const SECURE = 'zookeeper.client.secure';
const JAAS = 'java.security.auth.login.config';
const SASL = 'zookeeper.sasl.client';
const SASL_SECTION = 'zookeeper.sasl.clientconfig';
const SASL_SECTION_DEFAULT = 'Client';

type StoreName = 'ssl.keyStore' | 'ssl.trustStore';
type StoreReader<T> = (...args: Parameters<typeof readOwn>) => T;
type Environment = Readonly<Record<string, string | undefined>>;

/** The ConfigErrors that this function throws contain no secrets. */
export function clientSecurity(
  file: string,
  environment: Environment,
  warn: (message: string) => void = () => {},
) {
  const properties = clientProperties(file, environment);
  const isSecure = properties.get(SECURE)?.toLowerCase() === 'true';
  const tls = isSecure ? tlsOf(new ConfigValues(new Map(), properties)) : null;
  // `java.env` is shared with the server, so a JAAS file named only there may be the server's.
  const callerFlags = environment['ZABRA_CALLER_JVMFLAGS'];
  const isOptional =
    callerFlags !== undefined && !clientProperties(file, { JVMFLAGS: callerFlags }).has(JAAS);
  const values = new ConfigValues(new Map(), properties);
  const sasl = tried(() => saslOf(values, isOptional));
  for (const warning of values.warnings) warn(warning);
  if (!(sasl instanceof ConfigError)) return { tls, sasl };
  if (isOptional) {
    warn(`${sasl.message}. Connecting without SASL`);
    return { tls, sasl: null };
  }
  const advice = `To connect without SASL, add -D${SASL}=false to CLIENT_JVMFLAGS`;
  throw new ConfigError(`${sasl.message}. ${advice}`, sasl.exitCode);
}

/** For a connection that must be over TLS, whatever the properties say. */
export function clientTls(environment: Environment): ClientTls {
  return tlsOf(new ConfigValues(new Map(), clientProperties('', environment)));
}

/** The client options for `jute.maxbuffer`. It raises the limit of replies and never lowers it. */
export function clientLimits(
  file: string,
  environment: Environment,
  warn: (message: string) => void = () => {},
): ClientLimits {
  const text = clientProperties(file, environment).get('jute.maxbuffer');
  if (text === undefined) return {};
  const bytes = Number(text);
  if (!Number.isSafeInteger(bytes) || bytes <= 0) {
    warn(`Ignoring jute.maxbuffer: it is "${text}", expected a number of bytes above 0`);
    return {};
  }
  return { requestBytesMax: bytes, replyBytesMax: Math.max(bytes, REPLY_BYTES_MIN) };
}

function clientProperties(file: string, environment: Environment): Map<string, string> {
  const variables = ['CLIENT_JVMFLAGS', 'JVMFLAGS'];
  const properties = propertiesOf(variables.flatMap((name) => splitFlags(environment[name])));
  if (file !== '') {
    const read = () => fs.readFileSync(file);
    const bytes = attempt('Cannot read the client configuration', read, EXIT_INVALID_CONFIG);
    for (const [name, value] of parseProperties(decodeProperties(bytes))) {
      properties.set(name, value);
    }
  }
  return properties;
}

function saslOf(values: ConfigValues, isOptional: boolean) {
  if (values.property(SASL)?.toLowerCase() === 'false') return null;
  const login = loginOf(values);
  if (login !== null && 'krb5' in login) return { ...login, isOptional };
  for (const name of KERBEROS_PROPERTIES.filter((one) => values.property(one) !== undefined)) {
    values.warn(`Ignoring ${name}: no JAAS section configures Kerberos for this client`);
  }
  return login;
}

/** Without a JAAS section there is no login. A missing section is an error if it was named. */
function loginOf(values: ConfigValues): KerberosClientSettings | SaslIdentity | null {
  const file = values.get(JAAS);
  const asked = values.property(SASL_SECTION);
  const section = asked ?? SASL_SECTION_DEFAULT;
  const modules = file === '' ? undefined : readJaas(values, file).get(section);
  if (modules === undefined) {
    if (asked === undefined) return null;
    const where = file === '' ? 'there is no JAAS file' : `"${file}" has no such section`;
    throw new ConfigError(`Cannot use the JAAS section "${section}" (${SASL_SECTION}): ${where}`);
  }
  const where = `the section "${section}" of "${file}"`;
  const kerberos = kerberosClientSettings(values, modules, where);
  if (kerberos !== null) return kerberos;
  const [options] = digestOptions(modules, where);
  const username = options?.get('username') ?? '';
  const password = options?.get('password');
  if (username === '' || password === undefined) {
    throw new ConfigError(`Cannot use ${where}: expected a username and a password`);
  }
  return { username, password };
}

function tlsOf(values: ConfigValues) {
  if (revocationOf(values, 'ssl.') !== 'unchecked') {
    throw new ConfigError(
      'Cannot use ssl.crl and ssl.ocsp: the shell does not check certificate revocation',
    );
  }
  const { ciphers, ...versions } = tlsProtocol(values, 'ssl.');
  // A store that cannot be used is a configuration error of the shell.
  const security = tried(() => storesOf(values));
  if (security instanceof ConfigError) throw new ConfigError(security.message, EXIT_INVALID_CONFIG);
  return {
    ...versions,
    verifyHostname: values.get('ssl.hostnameVerification'),
    ...(ciphers === '' ? {} : { ciphers }),
    ...security,
  };
}

function storesOf(values: ConfigValues) {
  const read = <T>(store: StoreName, reader: StoreReader<T>): T | null => {
    if (!values.has(`${store}.location`)) return null;
    return reader(storeFile(values, store), store, storePassword(values, store));
  };
  const own = read('ssl.keyStore', readOwn);
  const trusted = read('ssl.trustStore', readAuthorities);
  return { ...own, ...(trusted === null ? {} : { ...trusted, ca: currentAnchors(trusted.ca) }) };
}
