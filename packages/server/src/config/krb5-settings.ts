/**
 * Locates the Kerberos configuration files and reads the default realm from them. Java's system
 * properties take precedence over `KRB5_CONFIG` and `/etc/krb5.conf`. The GSSAPI library interprets
 * everything else in these files.
 */

import fs from 'node:fs';
import path from 'node:path';
import { orElse } from './attempt.ts';
import type { ConfigValues } from './config-values.ts';

const SYSTEM_FILE = '/etc/krb5.conf';
/** Limits the number of files that are read through includes. */
const FILES_MAX = 100;

export interface Krb5Settings {
  /** Absolute paths, highest precedence first. */
  readonly files: readonly string[];
  /** No file is configured, so the library may use its compiled-in default path. */
  readonly isDefault: boolean;
  /** Settings in `krb5.conf` format that override the files; may be empty. */
  readonly overrides: string;
  readonly defaultRealm: string | null;
}

export function krb5Settings(values: ConfigValues): Krb5Settings {
  const files = configurationFiles(values);
  const realm = values.get('java.security.krb5.realm');
  const kdcs = values.get('java.security.krb5.kdc');
  if (realm !== '' && kdcs !== '') {
    return { files, isDefault: false, overrides: realmSection(realm, kdcs), defaultRealm: realm };
  }
  if (realm !== '' || kdcs !== '') {
    values.warnOnce(
      'Ignoring java.security.krb5.realm and java.security.krb5.kdc: set both or neither',
    );
  }
  const isDefault = !process.env['KRB5_CONFIG'] && values.get('java.security.krb5.conf') === '';
  return { files, isDefault, overrides: '', defaultRealm: defaultRealmIn(files, new Set()) };
}

function configurationFiles(values: ConfigValues): readonly string[] {
  const system = (process.env['KRB5_CONFIG'] || SYSTEM_FILE).split(':');
  const file = values.get('java.security.krb5.conf');
  if (file !== '') {
    if (textOf(file) !== null) return [path.resolve(file)];
    values.warnOnce(`Cannot read "${file}" (java.security.krb5.conf); using "${system.join(':')}"`);
  }
  return system.map((name) => path.resolve(name));
}

/** Java separates the hosts by colons. A number among them is the port of the host before it. */
function realmSection(realm: string, kdcs: string): string {
  const addresses = kdcs.match(/[^:\s]+(?::\d+(?![^:\s]))?/g) ?? [];
  const lines = addresses.map((address) => `kdc = ${address}`);
  // The asterisk keeps the files from adding KDCs.
  const realms = ['[realms]', `${realm} = {`, ...lines, '}*'];
  return ['[libdefaults]', `default_realm = ${realm}`, ...realms, ''].join('\n');
}

/** The first `default_realm` directly in `[libdefaults]`. */
function defaultRealmIn(files: readonly string[], seen: Set<string>): string | null {
  for (const file of files) {
    if (seen.has(file) || seen.size >= FILES_MAX) continue;
    seen.add(file);
    const realm = defaultRealmOf(textOf(file) ?? '', seen);
    if (realm !== null) return realm;
  }
  return null;
}

function defaultRealmOf(text: string, seen: Set<string>): string | null {
  let [section, depth] = ['', 0];
  for (const line of text.split(/\r\n?|\n/).map((raw) => raw.trim())) {
    if (/^[#;]/.test(line)) continue;
    const included = defaultRealmIn(includedBy(line), seen);
    if (included !== null) return included;
    if (line.startsWith('[')) [section, depth] = [line.replaceAll(/[\s*]/g, ''), 0];
    else if (line.endsWith('{')) depth++;
    else if (line.startsWith('}')) depth--;
    const realm = /^default_realm\s*=\s*["']?([^"'\s]+)/.exec(line)?.[1];
    if (realm !== undefined && section === '[libdefaults]' && depth === 0) return realm;
  }
  return null;
}

function includedBy(line: string): readonly string[] {
  const [, directive, target = ''] = /^(include|includedir)\s+(.+)$/.exec(line) ?? [];
  if (directive === undefined) return [];
  if (directive === 'include') return [target];
  const names = orElse([], () => fs.readdirSync(target));
  const included = names.filter((name) => /^(?:[\w-]+|[^.].*\.conf)$/.test(name));
  return included.toSorted().map((name) => path.join(target, name));
}

function textOf(file: string): string | null {
  return orElse(null, () => fs.readFileSync(file, 'utf8'));
}
