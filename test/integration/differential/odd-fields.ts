/**
 * Malformed fields that no correct client sends: impossible lengths and counts, invalid UTF-8, and
 * booleans other than 0 and 1 (client-protocol.md 1).
 */

import type { Prng } from '@zabra/protocol';
import type { Field } from './program.ts';

/** Invalid lengths. -1 (null) is a different case, which is generated elsewhere. */
const LENGTHS: readonly string[] = ['fffffffe', '80000000', '7fffffff', '00100000', '00200000'];
const BOOLS: readonly string[] = ['02', 'ff'];
/** Invalid UTF-8: truncated, overlong and out-of-range sequences, and surrogates. */
const TAILS: readonly string[] = [
  'ff',
  '80',
  'c080',
  'c1bf',
  'e2',
  'e282',
  'e28261',
  'e08080',
  'eda0',
  'eda080',
  'eda080edb080',
  'f09f98',
  'f09f9861',
  'f0808080',
  'f4908080',
];

/** Returns the fields with one of them malformed, or unchanged if that is not possible. */
export function withOddField(fields: readonly Field[], prng: Prng): readonly Field[] {
  const at = prng.below(Math.max(1, fields.length));
  const field = fields[at];
  const odd = field === undefined ? null : oddFieldOf(field, prng);
  return odd === null ? fields : fields.with(at, odd);
}

function oddFieldOf(field: Field, prng: Prng): Field | null {
  switch (field.t) {
    case 'path':
      if (field.v === null || prng.chance(1, 4)) return { t: 'hex', v: prng.pick(LENGTHS) };
      return { t: 'odd-path', v: [field.v, prng.pick(TAILS)] };
    case 'data':
    case 'paths':
    case 'acl':
      return { t: 'hex', v: prng.pick(LENGTHS) };
    case 'bool':
      return { t: 'hex', v: prng.pick(BOOLS) };
    default:
      return null;
  }
}
