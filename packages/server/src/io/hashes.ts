/**
 * Implements hash functions and random bytes with Node's crypto module, for the deterministic
 * modules that may not import it.
 */

import { createHash, randomBytes } from 'node:crypto';
import type { Hashes } from '../ops/state-options.ts';

export const nodeHashes: Hashes = {
  hash: (algorithm, bytes) => createHash(algorithm).update(bytes).digest(),
  md5: (bytes) => createHash('md5').update(bytes).digest(),
  randomBytes,
};
