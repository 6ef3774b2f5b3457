/**
 * Maps the Java names of hash algorithms to Node's names, for the setting
 * `DigestAuthenticationProvider.digestAlg`. The Java names are case-insensitive. MD2 is not
 * supported, because current OpenSSL lacks it.
 */

import { type Rule, strict } from './parse-rules.ts';

/** Maps the lower-case Java name to Node's name. */
const ALGORITHMS: ReadonlyMap<string, string> = new Map([
  ['md5', 'md5'],
  ['sha', 'sha1'],
  ['sha1', 'sha1'],
  ['sha-1', 'sha1'],
  ...['224', '256', '384', '512', '512/224', '512/256'].flatMap((bits) => {
    const name = `sha${bits.replace('/', '-')}`;
    return [[`sha${bits}`, name] as const, [`sha-${bits}`, name] as const];
  }),
  ...['224', '256', '384', '512'].map((bits) => [`sha3-${bits}`, `sha3-${bits}`] as const),
]);

const WANTED =
  'MD5, SHA-1, SHA-224, SHA-256, SHA-384, SHA-512, SHA-512/224, SHA-512/256, or SHA3 of 224, ' +
  '256, 384 or 512 bits';

export const digestAlgorithm: Rule<string> = strict('!', 'sha1', WANTED, (text) => {
  return ALGORITHMS.get(text.toLowerCase());
});
