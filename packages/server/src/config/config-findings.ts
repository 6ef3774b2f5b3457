/**
 * Finds likely mistakes in a configuration: unknown keys, duplicate keys, and shell syntax such as
 * `~` or `$HOME`, which is not expanded. As in Apache's server, these mistakes do not prevent
 * startup. The server logs them at each start, and `zabra doctor` reports them too. The messages
 * never include a configured value unless it is a path.
 */

import path from 'node:path';
import { ALL_KEYS } from './accepted-keys.ts';
import { isDynamicKey, isKnownKey, isKnownProperty } from './config-values.ts';
import { meantKey, meantProperty } from './key-names.ts';
import { anyPath } from './parse-rules.ts';
import type { Property } from './properties-file.ts';

export interface ConfigFinding {
  readonly code: 'KEY-UNKNOWN' | 'KEY-TWICE' | 'VALUE-LITERAL';
  readonly sentence: string;
}

const PLACES: ReadonlySet<string | null> = new Set(
  ALL_KEYS.filter(({ rule }) => rule === anyPath).map(({ key }) => key),
);
/** Keys with free text; other values are validated by their rule. */
const TEXTS: ReadonlySet<string | null> = new Set(
  ALL_KEYS.filter(({ rule }) => rule.code === '-').map(({ key }) => key),
);
const SUPER_DIGEST = 'DigestAuthenticationProvider.superDigest';
/** Unusual spaces, as pasted from web pages and word processors. */
const ODD_BLANK = /(?! )[\p{Zs}\p{Cf}]/u;
/** For these keys a relative path is risky, because it depends on the working directory. */
const OWN_PLACES: ReadonlySet<string> = new Set(['dataDir', 'dataLogDir', 'dynamicConfigFile']);
/** Properties for clients, or variables for a log4j.properties. */
const NOT_OF_SERVERS = new RegExp(
  '^zookeeper\\.(?:(?:log|auditlog|console|tracelog|client|sasl\\.client)\\.|' +
    'sasl\\.client(?:config)?$|' +
    '(?:root\\.logger|clientCnxnSocket|request\\.timeout|disableAutoWatchReset|' +
    'server\\.principal|version)$)',
);
const OF_SERVERS = /^(?:zookeeper|zabra)\./;

/** `flags`: system properties of the command line and the environment. */
export function configFindings(
  properties: readonly Property[],
  flags: ReadonlyMap<string, string>,
): readonly ConfigFinding[] {
  return [
    ...repeatedKeys(properties),
    ...unknownKeys(properties),
    ...unknownFlags(flags),
    ...literalValues(properties),
  ];
}

function repeatedKeys(properties: readonly Property[]): ConfigFinding[] {
  const lines = new Map<string, number[]>();
  for (const { key, line } of properties) lines.set(key, [...(lines.get(key) ?? []), line]);
  return [...lines].flatMap(([key, at]) => {
    if (at.length < 2) return [];
    const where = `${at.slice(0, -1).join(', ')} and ${at.at(-1)}`;
    const found = `The file sets "${shown(key)}" ${at.length} times, on lines ${where}`;
    const sentence = `${found}: the last value is used`;
    return [{ code: 'KEY-TWICE', sentence }];
  });
}

function unknownKeys(properties: readonly Property[]): ConfigFinding[] {
  const values = new Map(properties.map(({ key, value }) => [key, value]));
  return [...values].flatMap(([key, value]) => {
    const isKnown = isDynamicKey(key) || isKnownKey(key) || NOT_OF_SERVERS.test(`zookeeper.${key}`);
    return isKnown ? [] : [unknown(`"${shown(key)}"`, meantKey(key, value))];
  });
}

function unknownFlags(flags: ReadonlyMap<string, string>): ConfigFinding[] {
  return [...flags.keys()].flatMap((name) => {
    if (isKnownProperty(name) || NOT_OF_SERVERS.test(name)) return [];
    const meant = meantProperty(name);
    return meant !== '' || OF_SERVERS.test(name) ? [unknown(`"-D${shown(name)}"`, meant)] : [];
  });
}

function unknown(name: string, meant: string): ConfigFinding {
  const sentence = `Unknown key ${name}${meant === '' ? '' : `: ${meant}`}`;
  return { code: 'KEY-UNKNOWN', sentence };
}

function literalValues(properties: readonly Property[]): ConfigFinding[] {
  const last = new Map(properties.map((property) => [property.key, property]));
  return [...last.values()].flatMap(({ key, value, raw }) => {
    const isPlace = PLACES.has(key);
    const reason = isPlace ? placeTrouble(key, value, raw) : valueTrouble(key, value);
    if (reason === null) return [];
    const what = isPlace ? `${key} is "${visible(path.resolve(value))}"` : `"${key}"`;
    return [{ code: 'VALUE-LITERAL', sentence: `${what}: ${reason}` }];
  });
}

function placeTrouble(key: string, value: string, raw: string): string | null {
  if (value === '') return null;
  if (value.startsWith('~')) return '"~" is not expanded; use an absolute path';
  if (/\$\{?\w|%\w+%|\{\{/.test(value)) return 'variables are not expanded';
  const trouble = textTrouble(value);
  if (trouble !== null) return trouble;
  if (/[;,]$/.test(value)) return `the trailing "${value.at(-1)}" is part of the name`;
  if (hasLostBackslash(raw)) return 'a single backslash is dropped; write "/" or "\\\\"';
  if (/[^ -~]/.test(raw)) {
    return 'non-ASCII characters are read as ISO-8859-1; write them as \\uXXXX escapes';
  }
  const isSure = path.isAbsolute(value) || value.startsWith('./') || !OWN_PLACES.has(key);
  return isSure ? null : 'it depends on the working directory; use an absolute path';
}

function valueTrouble(key: string, value: string): string | null {
  if (key === SUPER_DIGEST && !/^$|^[^:]+:[\w+/-]{20,}=*$/.test(value)) {
    return 'expected NAME:HASH, where HASH is the hash of name:password, not the password';
  }
  return TEXTS.has(key) ? textTrouble(value) : null;
}

function textTrouble(value: string): string | null {
  if (/^(["']).*\1$/.test(value)) return 'the quotes are part of the value';
  if (/\s(?:#|\/\/)/.test(value)) {
    return 'the trailing comment is part of the value; move it to its own line';
  }
  return ODD_BLANK.test(asUtf8(value)) ? 'it has a non-ASCII or invisible space; retype it' : null;
}

/** Backslashes that escape characters of the properties syntax are intentional. */
function hasLostBackslash(raw: string): boolean {
  return /\\(?![:=#! ]|u[0-9a-f]{4})/i.test(raw.replaceAll('\\\\', ''));
}

/** Decodes as UTF-8, which most editors write, a text that Java reads as ISO-8859-1. */
function asUtf8(text: string): string {
  const utf8 = Buffer.from(text, 'latin1').toString('utf8');
  return utf8.includes('\ufffd') || /[^\0-\xff]/.test(text) ? text : utf8;
}

/** A name as it appears in the author's editor. */
function shown(name: string): string {
  return visible(asUtf8(name));
}

/** Escapes invisible characters. */
function visible(text: string): string {
  return text.replaceAll(/(?! )[\p{C}\p{Z}]/gu, (sign) => {
    return `\\u${sign.charCodeAt(0).toString(16).padStart(4, '0')}`;
  });
}
