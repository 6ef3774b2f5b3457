/**
 * Provides hash functions and random bytes from Node's crypto module. The server's core must be
 * deterministic for simulation tests, so it does not import `node:crypto`. These functions are
 * passed to the core instead.
 */

import { createHash, randomBytes } from 'node:crypto';
import type { Hashes } from '../ops/base/state-options.ts';

export const nodeHashes: Hashes = {
  hash: (algorithm, bytes) => createHash(algorithm).update(bytes).digest(),
  md5: (bytes) => createHash('md5').update(bytes).digest(),
  randomBytes,
};
