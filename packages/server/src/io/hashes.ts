/**
 * Implements hash functions and random bytes with Node's crypto module. The server's deterministic
 * modules use these functions because they must not import `node:crypto` directly.
 */

import { createHash, randomBytes } from 'node:crypto';
import type { Hashes } from '../ops/state-options.ts';

export const nodeHashes: Hashes = {
  hash: (algorithm, bytes) => createHash(algorithm).update(bytes).digest(),
  md5: (bytes) => createHash('md5').update(bytes).digest(),
  randomBytes,
};
