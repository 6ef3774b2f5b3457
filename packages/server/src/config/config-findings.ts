/**
 * What a configuration says and most likely does not mean: keys that nobody knows, keys that are
 * given twice, values that are taken as they stand where their author thought of a shell. None of
 * it stops a server, here as in the reference. The server tells it in its log at each start, the
 * doctor beforehand, in the same words. Values are shown where they are names of files, and nowhere
 * else.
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
/** The text of others is judged by its rule. */
const TEXTS: ReadonlySet<string | null> = new Set(
  ALL_KEYS.filter(({ rule }) => rule.code === '-').map(({ key }) => key),
);
const SUPER_DIGEST = 'DigestAuthenticationProvider.superDigest';
/** Such as web pages and word processors have. */
const ODD_BLANK = /(?! )[\p{Zs}\p{Cf}]/u;
/** Of these a relative path is a trap: it depends on where the server was started. */
const OWN_PLACES: ReadonlySet<string> = new Set(['dataDir', 'dataLogDir', 'dynamicConfigFile']);
/** Properties that are for clients, or for the values of a log4j.properties. */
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
    const found = `The file has "${shown(key)}" ${at.length} times, in lines ${where}`;
    const sentence = `${found}: the last one counts`;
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
  const sentence = `There is no key ${name}${meant === '' ? '' : `: ${meant}`}`;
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
  if (value.startsWith('~')) return 'nobody replaces "~" here, write the whole path';
  if (/\$\{?\w|%\w+%|\{\{/.test(value)) return 'nobody replaces variables here';
  const trouble = textTrouble(value);
  if (trouble !== null) return trouble;
  if (/[;,]$/.test(value)) return `"${value.at(-1)}" is a part of the name here`;
  if (hasLostBackslash(raw)) return 'a single backslash is left out, write "/" or "\\\\"';
  if (/[^ -~]/.test(raw)) {
    return 'letters beyond ASCII are read as ISO-8859-1, write them as \\u and four digits';
  }
  const isSure = path.isAbsolute(value) || value.startsWith('./') || !OWN_PLACES.has(key);
  return isSure ? null : 'it depends on where the server is started, write the whole path';
}

function valueTrouble(key: string, value: string): string | null {
  if (key === SUPER_DIGEST && !/^$|^[^:]+:[\w+/-]{20,}=*$/.test(value)) {
    return 'it wants a name, a colon and the hash of name:password, not the password';
  }
  return TEXTS.has(key) ? textTrouble(value) : null;
}

function textTrouble(value: string): string | null {
  if (/^(["']).*\1$/.test(value)) return 'quotes are a part of the value here';
  if (/\s(?:#|\/\/)/.test(value)) {
    return 'what stands behind the value is a part of it, a comment needs a line of its own';
  }
  return ODD_BLANK.test(asUtf8(value)) ? 'it has a blank that is none here, type it anew' : null;
}

/** Those that Java writes before signs of its syntax are meant. */
function hasLostBackslash(raw: string): boolean {
  return /\\(?![:=#! ]|u[0-9a-f]{4})/i.test(raw.replaceAll('\\\\', ''));
}

/** What most editors mean by bytes that Java takes for ISO-8859-1. */
function asUtf8(text: string): string {
  const utf8 = Buffer.from(text, 'latin1').toString('utf8');
  return utf8.includes('\ufffd') || /[^\0-\xff]/.test(text) ? text : utf8;
}

/** A name as its author sees it. */
function shown(name: string): string {
  return visible(asUtf8(name));
}

/** What cannot be seen is written as an escape. */
function visible(text: string): string {
  return text.replaceAll(/(?! )[\p{C}\p{Z}]/gu, (sign) => {
    return `\\u${sign.charCodeAt(0).toString(16).padStart(4, '0')}`;
  });
}
