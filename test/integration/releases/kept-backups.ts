/**
 * KeptBackups: one backup of every kind that an earlier release could write, all of the same
 * znodes, with an index that says what each must restore.
 */

import { execFileSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type Release, versionOf } from '../process/releases.ts';
import { ROOT } from '../process/server-process.ts';

/** The subtree that the backups are compared on. */
export const SUBTREE = '/app';
const INDEX = 'index.json';

export interface KeptBackup {
  readonly kind: string;
  /** Relative to the directory of the backups. */
  readonly path: string;
  /** The zxid to restore, or null for the latest state. */
  readonly at: string | null;
  /** The subtree, as the release's server reported it at that point. */
  readonly contents: string;
}

export function keepBackups(release: Release, directory: string, index: readonly KeptBackup[]) {
  writeFileSync(join(directory, INDEX), JSON.stringify(index));
  const options = ['--exclude=zabra.lock', '--exclude=zabra.holder', '--owner=0', '--group=0'];
  const args = ['-czf', fileOf(release), '-C', directory, '--numeric-owner', ...options, '.'];
  execFileSync('tar', args);
}

/** A private copy, which is removed on disposal. */
export class KeptBackups {
  readonly directory = mkdtempSync(join(tmpdir(), 'zabra-backups-'));
  readonly index: readonly KeptBackup[];

  constructor(release: Release) {
    execFileSync('tar', ['-xzf', fileOf(release), '-C', this.directory]);
    this.index = JSON.parse(readFileSync(join(this.directory, INDEX), 'utf8')) as KeptBackup[];
  }

  [Symbol.dispose](): void {
    rmSync(this.directory, { recursive: true, force: true });
  }
}

function fileOf(release: Release): string {
  return join(ROOT, 'test/golden/releases', versionOf(release), 'backups.tgz');
}
