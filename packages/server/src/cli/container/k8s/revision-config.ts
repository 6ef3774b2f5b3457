/**
 * Lets a pod that restarts during a Helm upgrade keep its old zoo.cfg. The upgrade changes the
 * shared ConfigMap before it replaces the pods, and the new zoo.cfg may need volumes that an old
 * pod lacks.
 *
 * Each pod therefore carries a copy of the zoo.cfg that it was created with. If a checksum shows
 * that Helm has changed the ConfigMap since then, the pod uses its own copy.
 */

import { createHash } from 'node:crypto';
import fs from 'node:fs';
import path from 'node:path';
import { orElse } from '../../../config/attempt.ts';

/** Null if the ConfigMap belongs to the pod's revision. Manual edits of it then take effect. */
export function revisionConfig(configDirectory: string, copyBase64 = ''): Buffer | null {
  if (copyBase64 === '') return null;
  const copy = Buffer.from(copyBase64, 'base64');
  const current = orElse('', () => fs.readFileSync(path.join(configDirectory, 'checksum'), 'utf8'));
  return createHash('sha256').update(copy).digest('hex') === current
    ? null
    : withLive(configDirectory, copy);
}

/** The chart keeps the settings that pods reload in a file of their own, and not in the copy. */
function withLive(configDirectory: string, copy: Buffer): Buffer {
  const live = orElse(null, () => fs.readFileSync(path.join(configDirectory, 'live.cfg')));
  return live === null ? copy : Buffer.concat([live, Buffer.from('\n'), copy]);
}
