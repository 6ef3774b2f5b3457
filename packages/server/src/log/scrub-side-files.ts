/**
 * Checks the server's small metadata files for damage, as part of the background file check
 * (`scrub`). These are the epoch files, `zabra.watermark` and the marker files of `log-mark.ts`.
 * The server has their contents in memory, so it can rewrite a damaged one.
 */

import { encodeEpoch, readEpochs, type SettledEpochs } from './epoch-files.ts';
import { ACCEPTED_EPOCH_FILE, CURRENT_EPOCH_FILE, WATERMARK_FILE } from './file-names.ts';
import type { StorageParts } from './storage-parts.ts';

export interface DamagedSideFile {
  readonly name: string;
  /** Rewrites the file. The process exits if this write fails. */
  readonly restore: () => void;
}

/** `epochs` is null if the server has no epoch files. */
export function damagedSideFiles(
  { port, watermark, txnLog }: StorageParts,
  epochs: SettledEpochs | null,
): DamagedSideFile[] {
  const damaged: DamagedSideFile[] = [];
  const mark = txnLog.marks.damagedName();
  if (mark !== null) damaged.push({ name: mark, restore: () => txnLog.marks.restore() });
  if (watermark.isDamaged()) {
    damaged.push({ name: WATERMARK_FILE, restore: () => watermark.restore() });
  }
  if (epochs === null) return damaged;
  const found = readEpochs(port.reader);
  const files = [
    [ACCEPTED_EPOCH_FILE, found.accepted, epochs.accepted],
    [CURRENT_EPOCH_FILE, found.current, epochs.current],
  ] as const;
  for (const [name, stored, epoch] of files) {
    const restore = (): void => port.replace('snap', name, encodeEpoch(epoch), () => undefined);
    if (stored !== epoch) damaged.push({ name, restore });
  }
  return damaged;
}
