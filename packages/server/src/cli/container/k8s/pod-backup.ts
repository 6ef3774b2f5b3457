/**
 * `zabra k8s backup`: saves a snapshot as `zabra snapshot save` does, into a new directory that is
 * named after the time and the zxid. It keeps a limited number of these directories. Each directory
 * has the subdirectories `data` and `log`, like the volume of a pod.
 */

import fs from 'node:fs';
import path from 'node:path';
import { makeDurably, syncPath } from '../../../config/make-directory.ts';
import { snapshotName } from '../../../log/file-names.ts';
import { hex } from '../../../offline/archive/manifest.ts';
import { writeSnapshot } from '../../../offline/backup/snapshot-output.ts';
import type { Deadline } from '../../../remote/deadline.ts';
import { type FollowFlags, takeCopy } from '../../../remote/recorder/following.ts';
import { say } from '../../terminal/exit.ts';

export interface BackupOptions extends FollowFlags {
  readonly servers: string;
  /** Directory of all backups. */
  readonly to: string;
  /** Number of newest backups to keep; 0 keeps all. */
  readonly keep: number;
  /** Names the ensemble. Only backups with the same source are removed. */
  readonly source?: string;
  readonly dryRun?: boolean;
}

const SOURCE = 'source';

/** Rejects if the backup fails, and leaves no partial backup. */
export async function backUp(options: BackupOptions, deadline: Deadline): Promise<void> {
  const { servers, to } = options;
  if (options.dryRun === true) {
    say(`Would back up ${servers} into "${to}"`);
    return;
  }
  makeDurably(to);
  const { state } = await takeCopy(servers, to, options, deadline);
  const zxid = state.lastProcessedZxid;
  const stamp = new Date().toISOString().replaceAll(/[-:]|\.\d+/g, '');
  const name = `zookeeper-${stamp}-${hex(zxid)}`;
  const work = fs.mkdtempSync(path.join(to, '.unfinished-zabra-'));
  try {
    for (const part of ['data', 'log']) makeDurably(path.join(work, part, 'version-2'));
    await writeSnapshot(path.join(work, 'data/version-2', snapshotName(zxid)), state);
    if (options.source) fs.writeFileSync(path.join(work, SOURCE), options.source, { flush: true });
    syncPath(work);
    fs.renameSync(work, path.join(to, name));
    syncPath(to);
  } finally {
    fs.rmSync(work, { recursive: true, force: true });
  }
  say(`Backed up to "${path.join(to, name)}"`);
  dropOld(options, name);
}

/**
 * Names begin with the time. The new backup stays even if the clock was set back. So does one
 * with a higher zxid, because the ensemble has then lost its data.
 */
function dropOld({ to, keep, source = '' }: BackupOptions, newest: string): void {
  const isOther = (name: string) => name !== newest && /^zookeeper-\d{8}T\d{6}Z-0x/.test(name);
  const isOwn = (name: string) => sourceOf(path.join(to, name)) === source;
  const zxidOf = (name: string) => BigInt(/0x[\da-f]+/.exec(name)?.[0] ?? 0);
  const isCovered = (name: string) => isOwn(name) && zxidOf(name) <= zxidOf(newest);
  const others = fs.readdirSync(to).filter(isOther).filter(isCovered).sort().reverse();
  for (const name of keep === 0 ? [] : others.slice(keep - 1)) {
    fs.rmSync(path.join(to, name), { recursive: true });
    say(`Removed the old backup "${path.join(to, name)}"`);
  }
}

function sourceOf(backup: string): string {
  const file = path.join(backup, SOURCE);
  return fs.existsSync(file) ? fs.readFileSync(file, 'utf8') : '';
}
