/**
 * Reads a server's configuration from the arguments of `zabra server` and the environment, without
 * validating the values. The arguments name a zoo.cfg or have the short form
 * `port dataDir [tickTime [maxClientCnxns]]`. System properties are read from `-D` flags, because
 * existing scripts for Apache's server pass them that way.
 *
 * The server, `zabra doctor`, the scripts in `bin/` and the commands for Kubernetes pods all read
 * zoo.cfg through this module.
 */

import path from 'node:path';
import type { LogEvent } from '../peer/api/ready.ts';
import { ConfigError } from './config-error.ts';
import { configFindings } from './config-findings.ts';
import { type ConfigLine, ConfigValues } from './config-values.ts';
import { type FlagVariables, isJvmFlag, propertiesOf, serverFlags } from './jvm-flags.ts';
import { type Property, readProperties, readPropertiesText } from './properties-file.ts';
import { KEYS } from './server-keys.ts';

export const USAGE = 'zabra server <zoo.cfg> | <port> <dataDir> [tickTime [maxClientCnxns]]';

export interface Configuration {
  readonly values: ConfigValues;
  /** Log events, in order: the file that was read, and its likely mistakes. */
  readonly notes: readonly LogEvent[];
}

/** `text` replaces the content of zoo.cfg. Throws a ConfigError if that cannot be read. */
export function readConfiguration(
  args: readonly string[],
  variables: FlagVariables,
  text?: string,
): Configuration {
  const flags = propertiesOf(serverFlags(variables, args));
  const words = args.filter((argument) => !isJvmFlag(argument));
  if (words.length < 1 || words.length > 4) throw new ConfigError(`Usage: ${USAGE}`);
  if (words.length > 1) return configurationOf(shortForm(words), flags, null);
  const file = path.resolve(words[0] as string);
  try {
    return configurationOf(readProperties(text ?? readPropertiesText(file)), flags, file);
  } catch (error) {
    throw aboutFile(file, error);
  }
}

function configurationOf(
  properties: readonly Property[],
  flags: ReadonlyMap<string, string>,
  file: string | null,
): Configuration {
  const lines = properties.map(({ key, value }): ConfigLine => [key, value]);
  const notes = configFindings(properties, flags).map(({ sentence }) => note('warn', sentence));
  notes.push(...overriddenFlags(new Map(lines), flags));
  if (file !== null) notes.unshift(note('info', `Reading configuration from: ${file}`));
  return { values: new ConfigValues(lines, flags, file), notes };
}

/** Scripts always pass a memory budget, so only the other flags are certain to be the user's. */
function overriddenFlags(
  lines: ReadonlyMap<string, string>,
  flags: ReadonlyMap<string, string>,
): LogEvent[] {
  return Object.values(KEYS).flatMap(({ key, property }) => {
    if (key === null || property === null || key === 'zabra.memory') return [];
    const [line, flag] = [lines.get(key), flags.get(property)];
    if (line === undefined || flag === undefined || line === flag) return [];
    return [note('warn', `Ignoring -D${property}, because the file sets "${key}". Remove one`)];
  });
}

/** Adds the file's name and the notes about it to an error. */
export function aboutFile(
  file: string | null,
  error: unknown,
  notes: readonly LogEvent[] = [],
): unknown {
  if (!(error instanceof ConfigError)) return error;
  const where = file === null ? '' : `Cannot use "${file}": `;
  return new ConfigError(where + error.message, error.exitCode, notes);
}

export function note(level: LogEvent['level'], message: string): LogEvent {
  return { level, thread: 'main', source: 'QuorumPeerConfig', message };
}

function shortForm(words: readonly string[]): readonly Property[] {
  const [clientPort = '', dataDir = '', tickTime, maxClientCnxns = '0'] = words;
  const entries = Object.entries({ clientPort, dataDir, maxClientCnxns });
  if (tickTime !== undefined) entries.push(['tickTime', tickTime]);
  return entries.map(([key, value]) => ({ key, value, raw: '', line: 0 }));
}
