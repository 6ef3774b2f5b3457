/**
 * Provides the cryptographic functions that the simulation injects into the code under test. The
 * hash functions are Node's, which are deterministic. Nonces come from the seed, so that a run is
 * reproducible.
 */

// oxlint-disable-next-line no-restricted-imports -- a digest is the same on every machine
import { createHash } from 'node:crypto';
import { Prng } from '@zabra/protocol';
import type { Hashes } from '../ops/base/state-options.ts';

export function simHashes(seed: number): Hashes {
  const prng = new Prng(seed);
  return {
    hash: (algorithm, bytes) => createHash(algorithm).update(bytes).digest(),
    md5: (bytes) => createHash('md5').update(bytes).digest(),
    randomBytes: (count) => Uint8Array.from({ length: count }, () => prng.below(256)),
  };
}
