/**
 * Chooses where a pod's settings come from, at its start and at a reload (ADR 69): the ConfigMap,
 * or the copy of its own revision. A reload reads these and the Secrets, and not the zoo.cfg that
 * the pod has generated from them.
 */

import fs from 'node:fs';
import os from 'node:os';
import path from 'node:path';
import process from 'node:process';
import { ConfigError } from '../../../config/config-error.ts';
import { decodeProperties } from '../../../config/properties-file.ts';
import { loadSettings } from '../../../config/zoo-cfg.ts';
import type { SettingsSource } from '../../../daemon/reloader.ts';
import { partsIn, readBase } from '../../../host/config-parts.ts';
import { type PodStart, preparePod, readPodSettings } from './pod-start.ts';
import { revisionConfig } from './revision-config.ts';

export function podSource(start: PodStart): SettingsSource {
  const { config, adminPasswordFile, environment } = start;
  const ownCopy = () => revisionConfig(config, environment['ZABRA_REVISION_CONFIG']);
  const secrets = [adminPasswordFile, environment['ZABRA_SECRET_CONFIG'] ?? ''];
  return {
    read: () => {
      const copy = ownCopy();
      return readPodSettings(start, copy === null ? readBase(config) : decodeProperties(copy));
    },
    files: [config, ...partsIn(config), ...secrets.filter((file) => file !== '')],
    // A pod of another revision is about to be replaced, and the files may not suit it.
    isAutomatic: () => ownCopy() === null,
  };
}

/** Returns null to use the ConfigMap: it matches this revision, or the pod's copy is invalid. */
export function prepareOwnRevision(start: PodStart): string[] | null {
  const text = revisionConfig(start.config, process.env['ZABRA_REVISION_CONFIG']);
  if (text === null) return null;
  const config = path.join(os.tmpdir(), 'zabra-revision.cfg');
  fs.writeFileSync(config, text);
  try {
    const args = preparePod({ ...start, config });
    loadSettings(args, process.env, '');
    process.stderr.write("Using the zoo.cfg of this pod's revision until the pod is updated\n");
    return args;
  } catch (error) {
    if (!(error instanceof ConfigError)) throw error;
    process.stderr.write(
      `Cannot use this pod's pre-upgrade zoo.cfg; using the new one instead: ${error.message}\n`,
    );
    return null;
  }
}
