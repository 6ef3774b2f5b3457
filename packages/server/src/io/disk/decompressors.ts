/**
 * Provides the gzip and snappy decompressors for reading the compressed snapshots that Apache
 * ZooKeeper can write.
 */

import { createRequire } from 'node:module';
import { snappyUncompressor } from 'hysnappy';
import type * as Pako from 'pako';
import type { Decompressors } from '../../log/decompressor.ts';
import { GzipDecompressor } from './gzip-decompressor.ts';
import { SnappyDecompressor } from './snappy-decompressor.ts';

/** Loads pako on first use, because it is large and rarely needed. */
const loadPako = () => createRequire(import.meta.url)('pako') as typeof Pako;

export const decompressors: Decompressors = {
  gz: () => new GzipDecompressor(loadPako()),
  snappy: () => new SnappyDecompressor(snappyUncompressor()),
};
