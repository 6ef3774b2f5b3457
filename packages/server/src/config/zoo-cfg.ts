/**
 * Validates a configuration and produces the server's settings. It makes ZooKeeper's checks in the
 * same order as ZooKeeper (storage-and-config.md 13). The first check that fails throws a
 * ConfigError.
 */

import fs from 'node:fs';
import type { LogEvent } from '../peer/api/ready.ts';
import { checkQuorumSasl } from './authentication-settings.ts';
import {
  buildSettings,
  type Identity,
  SNAP_RETAIN_MIN,
  securitySettings,
} from './build-settings.ts';
import { ConfigError, refusal } from './config-error.ts';
import { ConfigValues } from './config-values.ts';
import { aboutFile, readConfiguration } from './configuration.ts';
import { checkWritable, nextPath, readProposed } from './dynamic-files.ts';
import { clientAddress, portAddress, readEnsembleSection } from './ensemble-section.ts';
import { readFlagFiles } from './flag-files.ts';
import { refuseIneffectiveProtections } from './ineffective-protections.ts';
import { type FlagVariables, isJvmFlag } from './jvm-flags.ts';
import { missingMyid, myidPath, readMyid } from './myid-file.ts';
import { KEYS } from './server-keys.ts';
import type { ServerSettings } from './settings.ts';

/** An ephemeral owner with high byte 255 marks a TTL znode, so no server may have that ID. */
const EXTENDED_SID_MAX = 254;

/**
 * `offline` omits TLS and authentication, because work on data files needs no credentials. `reload`
 * accepts a server that is not in its list, because a removed member goes on serving.
 */
type Purpose = 'serve' | 'reload' | 'offline';

/** `text` replaces the content of zoo.cfg. */
export function loadSettings(
  args: readonly string[],
  environment: FlagVariables,
  versionText: string,
  purpose: Purpose = 'serve',
  text?: string,
): ServerSettings {
  const variables = withFlagFiles(args, environment, purpose);
  const { values, notes } = readConfiguration(args, variables, text);
  try {
    return settingsOf(values, notes, versionText, purpose);
  } catch (error) {
    throw aboutFile(values.configFile, error, notes);
  }
}

/** Adds the flags of the files next to zoo.cfg. A server must not start without one of them. */
function withFlagFiles(
  args: readonly string[],
  environment: FlagVariables,
  purpose: Purpose,
): FlagVariables {
  const [configFile, ...shortForm] = args.filter((argument) => !isJvmFlag(argument));
  if (configFile === undefined || shortForm.length > 0) return environment;
  const { variables, unreadable } = readFlagFiles(configFile, environment);
  if (unreadable.length === 0 || purpose === 'offline') return variables;
  throw new ConfigError(
    `Cannot read the flags in ${unreadable[0]}: only a shell can evaluate that line. Start the ` +
      'server with "zkServer.sh start-foreground", or assign plain values',
  );
}

/** Builds settings from values that were already read; throws a ConfigError like `loadSettings`. */
export function settingsOf(
  values: ConfigValues,
  notes: readonly LogEvent[],
  versionText: string,
  purpose: Purpose = 'serve',
): ServerSettings {
  checkEachKey(values);
  if (purpose !== 'offline') refuseIneffectiveProtections(values);
  if (values.get('snapshot.compression.method') !== '') {
    values.warn(
      'snapshot.compression.method is set, but snapshots are written without compression',
    );
  }
  const purgeCount = values.get('autopurge.snapRetainCount');
  if (purgeCount < SNAP_RETAIN_MIN) {
    values.warn(
      `autopurge.snapRetainCount is ${purgeCount}; using the minimum of ${SNAP_RETAIN_MIN}`,
    );
  }
  const identity = checkTogether(values, purpose);
  return buildSettings(values, identity, notes, versionText);
}

/** Validates each key on its own: invalid values, and settings that prevent startup. */
function checkEachKey(values: ConfigValues): void {
  for (const row of Object.values(KEYS)) values.read(row);
  const algorithm = values.get('electionAlg');
  if (algorithm !== 3) throw new ConfigError(`Cannot use electionAlg=${algorithm}: expected 3`);
  values.checkAccepted();
  checkQuorumSasl(values);
}

function warnOfIgnoredProposal(values: ConfigValues): void {
  const file = values.configFile === null ? null : nextPath(values.configFile);
  if (file === null || !fs.existsSync(file)) return;
  values.warn(
    `Ignoring the proposed configuration in "${file}": only a member of an ensemble with ` +
      'reconfigEnabled=true completes a reconfiguration',
  );
}

/** Validates combinations of keys, in ZooKeeper's order. */
function checkTogether(values: ConfigValues, purpose: Purpose): Identity {
  const dataDir = values.get('dataDir');
  if (dataDir === '') throw new ConfigError('dataDir is not set');
  const fixed = portAddress(values, 'clientPort');
  const fixedSecure = portAddress(values, 'secureClientPort');
  const timeouts = sessionTimeouts(values);
  const { members, isDistributed } = readEnsembleSection(values);
  const myid = readMyid(dataDir);
  const ensemble = isDistributed ? members : null;
  const configFile = ensemble !== null && values.get('reconfigEnabled') ? values.configFile : null;
  const proposed = configFile === null ? null : readProposed(configFile);
  if (configFile === null) warnOfIgnoredProposal(values);
  const lines = [...(members?.members ?? []), ...(proposed?.members ?? [])];
  const own = lines.find(({ sid }) => sid === myid) ?? null;
  const isListed = own !== null || purpose === 'reload';
  if (ensemble === null && members !== null && myid !== null && !isListed) {
    throw new ConfigError(
      `Cannot run standalone as server ${myid}: the only server line is for server ` +
        `${members.members[0]?.sid}. Correct "${myidPath(dataDir)}", or fix or remove that line`,
    );
  }
  const isSecureOnly = values.get('zabra.secureOnly');
  if (isSecureOnly && fixed !== null) {
    throw new ConfigError('Cannot use clientPort with zabra.secureOnly=true: remove one of them');
  }
  const client = isSecureOnly ? null : clientAddress(values, 'clientPort', fixed, own);
  const secureClient = clientAddress(values, 'secureClientPort', fixedSecure, own);
  if (own !== null && values.has('peerType') && values.get('peerType') !== own.role) {
    values.warn(
      `peerType is ${values.get('peerType')}, but the server list overrides it with ${own.role}`,
    );
  }
  if (client === null && secureClient === null) {
    values.warn('clientPort is not set: no client can connect');
  }
  if (ensemble !== null && values.get('zabra.alone')) {
    values.warn('Ignoring "zabra.alone=true" because there are other members: remove this setting');
  }
  if (ensemble !== null) checkMember(values, myid, isListed);
  if (configFile !== null) checkWritable(configFile);
  return {
    myid,
    ensemble,
    proposed,
    configFile,
    client,
    secureClient,
    security:
      purpose === 'offline'
        ? securitySettings(new ConfigValues([], new Map()), false, false)
        : securitySettings(values, secureClient !== null, ensemble !== null),
    ...timeouts,
  };
}

function sessionTimeouts(values: ConfigValues) {
  const tickTimeMs = values.get('tickTime');
  if (tickTimeMs <= 0) throw new ConfigError(`tickTime is ${tickTimeMs}, expected more than 0`);
  const minSessionTimeoutMs = orDefault(values.get('minSessionTimeout'), 2 * tickTimeMs);
  const maxSessionTimeoutMs = orDefault(values.get('maxSessionTimeout'), 20 * tickTimeMs);
  if (minSessionTimeoutMs > maxSessionTimeoutMs) {
    throw new ConfigError(
      `minSessionTimeout is ${minSessionTimeoutMs}, more than maxSessionTimeout, ` +
        `which is ${maxSessionTimeoutMs}`,
    );
  }
  return { minSessionTimeoutMs, maxSessionTimeoutMs };
}

function checkMember(values: ConfigValues, myid: number | null, isListed: boolean): void {
  for (const name of ['initLimit', 'syncLimit'] as const) {
    if (values.get(name) <= 0) throw new ConfigError(`${name} is not set`);
  }
  const dataDir = values.get('dataDir');
  if (myid === null) throw new ConfigError(missingMyid(dataDir));
  if (!isListed) {
    throw refusal(
      `My id ${myid} is not in the server list: correct the myid file or the list. A server ` +
        'must be listed in its own configuration, even if it is not currently an ensemble member',
    );
  }
  if (values.get('extendedTypesEnabled') && myid > EXTENDED_SID_MAX) {
    throw refusal(
      `The myid ${myid} is above ${EXTENDED_SID_MAX}, the maximum when extendedTypesEnabled=true`,
    );
  }
}

function orDefault(value: number, fallback: number): number {
  return value === -1 ? fallback : value;
}
