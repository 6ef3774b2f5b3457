/**
 * Defines the names and contents of the dynamic configuration files, which are stored next to
 * zoo.cfg and list the ensemble's servers (storage-and-config.md 12.6). Zabra and Apache's server
 * can read each other's files.
 *
 *   zoo.cfg.dynamic.<hex version>  holds the committed configuration, without a version line
 *   zoo.cfg.dynamic.next           holds a proposed configuration, with a version line
 *   zoo.cfg.bak                    holds zoo.cfg as it was before the server first changed it
 *
 * The server also edits zoo.cfg: it replaces the `server.N` lines with the name of the committed
 * configuration file. Unlike Apache's server, this server does not reorder zoo.cfg or drop
 * comments. It leaves the rest of the file unchanged.
 */

import fs from 'node:fs';
import path from 'node:path';
import { zxidToHex } from '@zabra/protocol';
import type { EnsembleConfig, ProposedConfig } from '../zab/ensemble-config.ts';
import { formatEnsembleText, parseEnsembleText } from '../zab/ensemble-text.ts';
import { attempt } from './attempt.ts';
import { ConfigError, EXIT_INVALID_CONFIG } from './config-error.ts';
import { isDynamicKey, isKnownKey } from './config-values.ts';
import { propertyLine, readPropertiesText, withoutKeys } from './properties-file.ts';

/** A comment, which Apache's server ignores. A proposed configuration without it is binding. */
const TENTATIVE = '# Zabra discards this proposal unless the transaction log contains it';

export function dynamicPath(configFile: string, version: number): string {
  return `${configFile}.dynamic.${zxidToHex(version)}`;
}

export function nextPath(configFile: string): string {
  return `${configFile}.dynamic.next`;
}

export function backupPath(configFile: string): string {
  return `${configFile}.bak`;
}

/** The lines in lexical order. The version is either in the file name or in the text. */
export function dynamicText(config: EnsembleConfig, withVersion: boolean): string {
  const lines = formatEnsembleText(config).split('\n').sort();
  return lines.filter((line) => withVersion || !line.startsWith('version=')).join('\n');
}

/** The contents of zoo.cfg.dynamic.next. */
export function proposedText(config: ProposedConfig): string {
  const text = dynamicText(config, true);
  return config.isBinding === true ? text : `${TENTATIVE}\n${text}`;
}

/**
 * zoo.cfg with its server lines replaced by the name of the dynamic file. The client port is
 * removed too if this server's line specifies one.
 */
export function staticText(
  text: string,
  dynamicFile: string,
  sid: number,
  to: EnsembleConfig,
): string {
  const own = to.members.find((member) => member.sid === sid);
  const hasClientPart = own !== undefined && own.client !== null;
  const hasSecurePart = own !== undefined && own.secureClient !== null;
  const rest = withoutKeys(text, (key) => {
    if (isDynamicKey(key) && !isKnownKey(key)) return true;
    if (key.startsWith('clientPort') && key !== 'clientPortListenBacklog') return hasClientPart;
    if (key.startsWith('secureClientPort')) return hasSecurePart;
    return key.startsWith('dynamicConfigFile') || key.startsWith('peerType');
  });
  const separator = rest === '' || rest.endsWith('\n') ? '' : '\n';
  return `${rest}${separator}${propertyLine('dynamicConfigFile', dynamicFile)}\n`;
}

/** The configuration that was proposed when the server was last up; null when there is none. */
export function readProposed(configFile: string): ProposedConfig | null {
  const file = nextPath(configFile);
  if (!fs.existsSync(file)) return null;
  const text = readPropertiesText(file);
  const { config, error } = parseEnsembleText(text);
  if (config !== null) return { ...config, isBinding: !text.startsWith(TENTATIVE) };
  throw new ConfigError(
    `Cannot read "${file}", a proposed configuration: ${error}. Remove the file only if no ` +
      'reconfiguration was in progress',
  );
}

/** A member must be able to persist a configuration before it acknowledges it. */
export function checkWritable(configFile: string): void {
  const directory = path.dirname(configFile);
  const what = `Cannot write configurations to "${directory}" (needed for reconfigEnabled=true)`;
  attempt(what, () => fs.accessSync(directory, fs.constants.W_OK), EXIT_INVALID_CONFIG);
}
