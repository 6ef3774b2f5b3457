/**
 * Lets a pod apply changes of its ConfigMap and Secrets without a restart (ADR 69). A reload reads
 * these, and not the zoo.cfg that the pod has generated from them.
 */

import { decodeProperties } from '../../../config/properties-file.ts';
import type { SettingsSource } from '../../../daemon/reloader.ts';
import { partsIn, readBase } from '../../../host/config-parts.ts';
import { type PodStart, readPodSettings } from './pod-start.ts';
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
