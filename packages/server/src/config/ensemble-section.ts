/**
 * Reads the server list from zoo.cfg or the dynamic configuration file. It decides whether the
 * server runs standalone or in an ensemble, and determines the addresses on which it serves clients
 * (storage-and-config.md 12.1, 12.3, 12.6 and 13). `zab/ensemble-text` parses the individual
 * `server.N` lines.
 */

import net from 'node:net';
import path from 'node:path';
import {
  canonicalHost,
  formatHostPort,
  isEveryHost,
  isSameHost,
  zxidFromHex,
} from '@zabra/protocol';
import type { ClientAddress, EnsembleConfig, Member } from '../zab/ensemble-config.ts';
import { type ConfigEntry, parseEnsembleEntries } from '../zab/ensemble-text.ts';
import { attempt } from './attempt.ts';
import { ConfigError, EXIT_INVALID_CONFIG } from './config-error.ts';
import { type ConfigLine, type ConfigValues, isDynamicKey } from './config-values.ts';
import { refuseLostMembers } from './accidental-standalone.ts';
import { readProperties, readPropertiesText } from './properties-file.ts';

type PortKey = 'clientPort' | 'secureClientPort';

/** `members` is null when no server list was given. */
export interface EnsembleSection {
  readonly members: EnsembleConfig | null;
  readonly isDistributed: boolean;
}

export function readEnsembleSection(values: ConfigValues): EnsembleSection {
  const { entries, lines, version } = dynamicEntries(values);
  const standaloneEnabled = values.get('standaloneEnabled');
  if (entries.length === 0) {
    refuseLostMembers(lines);
    if (standaloneEnabled) return { members: null, isDistributed: false };
    throw new ConfigError('Cannot start: standaloneEnabled=false, but no participant is listed');
  }
  const { config: members, error } = parseEnsembleEntries(entries, version);
  if (members === null) throw new ConfigError(error);
  if (!values.get('zookeeper.multiAddress.enabled')) refuseSeveralAddresses(members);
  const voterCount = members.members.filter(({ role }) => role === 'participant').length;
  if (voterCount === 1 && standaloneEnabled) {
    if (members.members.length > 1) {
      throw new ConfigError(
        'Cannot use observers with only one participant: set standaloneEnabled=false',
      );
    }
    refuseLostMembers(lines);
    values.warn(
      'Only one server is specified and standaloneEnabled is true: the server line is ignored',
    );
    return { members, isDistributed: false };
  }
  if (voterCount <= 2)
    values.warn('No server failure will be tolerated. You need at least 3 servers.');
  else if (voterCount % 2 === 0)
    values.warn('An even number of voters adds no fault tolerance; use an odd number');
  return { members, isDistributed: true };
}

/**
 * The address of a client port, or null if there is none. An address in this server's line
 * (`member`) takes precedence, and must agree with the static port `key` and its address.
 */
export function clientAddress(
  values: ConfigValues,
  key: PortKey,
  fixed: ClientAddress | null,
  member: Member | null,
): ClientAddress | null {
  const own = (key === 'clientPort' ? member?.client : member?.secureClient) ?? null;
  if (own === null || fixed === null) return own ?? fixed;
  const isSame = isEveryHost(fixed.host) || isSameHost(fixed.host, own.host);
  if (fixed.port === own.port && isSame) return own;
  const isNamed = [fixed, own].some(({ host }) => net.isIP(canonicalHost(host)) === 0);
  if (fixed.port === own.port && isNamed && !isEveryHost(own.host)) {
    // Comparing the two hosts would need a DNS lookup, whose result may change.
    values.warn(
      `The client address is set twice; using ${own.host} from the server.N line. Check ` +
        `that it resolves to the same address as ${fixed.host} (${key}Address)`,
    );
    return own;
  }
  throw new ConfigError(
    `Cannot serve clients at both ${formatHostPort(fixed)} (${key}) and ` +
      `${formatHostPort(own)} (the server.N line): they must be equal`,
  );
}

/** Null if the port is not set. An address without a port is an error. */
export function portAddress(values: ConfigValues, key: PortKey): ClientAddress | null {
  const host = values.get(`${key}Address`);
  if (!values.has(key)) {
    if (host === '') return null;
    throw new ConfigError(`${key}Address is set but ${key} is not`);
  }
  const port = values.get(key);
  if (port < 0 || port > 65_535) throw new ConfigError(`${key} is ${port}, expected 0 to 65535`);
  return { host: host === '' ? '0.0.0.0' : host, port };
}

interface DynamicEntries {
  readonly entries: readonly ConfigEntry[];
  /** All lines of the file that contains the server list. */
  readonly lines: readonly ConfigLine[];
  readonly version: number;
}

function dynamicEntries(values: ConfigValues): DynamicEntries {
  const file = values.get('dynamicConfigFile');
  const inline = values.dynamicEntries;
  if (file === '' && values.has('dynamicConfigFile')) {
    // A member without its server list would run standalone, apart from its ensemble.
    throw new ConfigError('Cannot use "dynamicConfigFile=": expected the path of a file');
  }
  if (file === '') return { entries: inline, lines: values.lines, version: 0 };
  const first = inline[0];
  if (first !== undefined) {
    throw new ConfigError(
      `Cannot use "${first[0]}" in zoo.cfg when dynamicConfigFile is set: ` +
        `this key belongs in the dynamic configuration file "${file}"`,
    );
  }
  const what = `Cannot read dynamicConfigFile "${path.resolve(file)}"`;
  const read = () => readProperties(readPropertiesText(file));
  const lines = attempt(what, read, EXIT_INVALID_CONFIG).map(
    ({ key, value }): ConfigLine => [key, value],
  );
  for (const [name] of lines) {
    if (isDynamicKey(name)) continue;
    throw new ConfigError(
      `Cannot use "${name}" in dynamicConfigFile "${file}": expected server.N, group.N or weight.N`,
    );
  }
  if (!lines.some(([name]) => name.startsWith('server.'))) {
    throw new ConfigError(
      `Cannot use dynamicConfigFile "${file}": it has no server line, so this member would run ` +
        'standalone, outside its ensemble. Add the server list to the file. If this server ' +
        'is meant to be standalone, remove dynamicConfigFile from zoo.cfg',
    );
  }
  return { entries: [...new Map(lines)], lines, version: versionOf(file) };
}

/** The hexadecimal number after the last dot of the file name, else 0. */
export function versionOf(file: string): number {
  const suffix = file.slice(file.lastIndexOf('.') + 1);
  const version = /^[0-9a-f]{1,16}$/i.test(suffix) ? zxidFromHex(suffix) : 0;
  return version >= 0 ? version : 0;
}

function refuseSeveralAddresses(config: EnsembleConfig): void {
  for (const { sid, addresses } of config.members) {
    if (addresses.length < 2) continue;
    throw new ConfigError(
      `Cannot use several addresses for server ${sid}: the system property ` +
        'zookeeper.multiAddress.enabled is not true',
    );
  }
}
