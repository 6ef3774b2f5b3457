/**
 * Runs the disk contract on the overlay disk of dry runs, which must never modify the real
 * directories under it.
 */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import os from 'node:os';
import path from 'node:path';
import { FileReader } from '#server/io/disk/file-reader.js';
import { OverlayDisk } from '#server/io/disk/overlay-disk.js';
import type { DiskRequest } from '#server/log/disk.js';
import { type DiskCompletion, type DiskOnTrial, diskContract } from './disk-contract.ts';

class OverlayDiskOnTrial implements DiskOnTrial {
  readonly #root = fs.mkdtempSync(path.join(os.tmpdir(), 'zabra-overlay-'));
  readonly reader = new OverlayDisk(new FileReader(this.#makePaths()), false);

  submit(request: DiskRequest): void {
    this.reader.submit(request);
  }

  async settle(): Promise<DiskCompletion[]> {
    const completions: DiskCompletion[] = [];
    this.reader.complete((token, error) => completions.push({ token, error }));
    return completions;
  }

  /** There is nothing to reopen: the writes of a dry run exist only in memory. */
  async reopen(): Promise<void> {}

  async dispose(): Promise<void> {
    assert.deepEqual(fs.readdirSync(path.join(this.#root, 'log')), []);
    assert.deepEqual(fs.readdirSync(path.join(this.#root, 'snap')), []);
    fs.rmSync(this.#root, { recursive: true });
  }

  #makePaths(): { log: string; snap: string } {
    const paths = { log: path.join(this.#root, 'log'), snap: path.join(this.#root, 'snap') };
    fs.mkdirSync(paths.log);
    fs.mkdirSync(paths.snap);
    return paths;
  }
}

diskContract('OverlayDisk', async () => new OverlayDiskOnTrial());
