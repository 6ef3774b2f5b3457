/**
 * Repairs a backup whose last transaction log is longer than the backup's manifest says, usually
 * after a crash. The extra bytes are moved to a separate file. They are not deleted, because the
 * manifest may just be outdated, and the extra bytes may be the only copy of some transactions.
 */

import fs from 'node:fs';
import path from 'node:path';
import { syncPath } from '../../config/make-directory.ts';
import { makePrivateDirectory, PRIVATE_FILE } from '../../host/new-file.ts';
import { pathOf, type Range } from './manifest.ts';

const CHUNK_BYTES = 1 << 20;

/** Moves the tail to a separate file and returns that file, or null if there is no tail. */
export function setTailAside(directory: string, range: Range): string | null {
  const segment = range.segments.at(-1);
  if (segment === undefined) return null;
  const file = pathOf(directory, range, segment);
  const size = fs.statSync(file, { throwIfNoEntry: false })?.size ?? 0;
  if (size <= segment.bytes) return null;
  const name = `${range.id}-${segment.name}-bytes-${segment.bytes}-${size}`;
  const aside = path.join(directory, 'unlisted', name);
  makePrivateDirectory(path.dirname(aside));
  const [from, to] = [fs.openSync(file, 'r'), fs.openSync(aside, 'w', PRIVATE_FILE)];
  try {
    const chunk = Buffer.alloc(CHUNK_BYTES);
    for (let at = segment.bytes; at < size; at += CHUNK_BYTES) {
      fs.writeFileSync(to, chunk.subarray(0, fs.readSync(from, chunk, 0, CHUNK_BYTES, at)));
    }
    fs.fsyncSync(to);
  } finally {
    for (const descriptor of [from, to]) fs.closeSync(descriptor);
  }
  syncPath(path.dirname(aside));
  fs.truncateSync(file, segment.bytes);
  return aside;
}
