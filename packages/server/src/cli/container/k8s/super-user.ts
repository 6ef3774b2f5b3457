/** The user `super` of a set of pods, whose password is in a secret. */

import fs from 'node:fs';
import { attempt } from '../../../config/attempt.ts';
import { EXIT_INVALID_CONFIG } from '../../../config/config-error.ts';
import { ConfigValues } from '../../../config/config-values.ts';
import { type FlagVariables, propertiesOf, serverFlags } from '../../../config/jvm-flags.ts';
import { parseProperties } from '../../../config/properties-file.ts';
import { nodeHashes } from '../../../io/hashes.ts';
import { digestIdentity } from '../../../ops/digest-provider.ts';

/**
 * What a client authenticates with by scheme `digest`: the password of the user `super`, as the
 * pods' secret holds it: UTF-8, without the blanks around it. Null without a password.
 */
export function adminLogin(file: string): string | null {
  if (file === '' || !fs.existsSync(file)) return null;
  const secret = () => fs.readFileSync(file, 'utf8').trim();
  const password = attempt(`Cannot read "${file}"`, secret, EXIT_INVALID_CONFIG);
  return password === '' ? null : `super:${password}`;
}

/** Flags of a server with that `zoo.cfg` and environment, so that it knows the password. */
export function superDigestFlags(
  login: string | null,
  zooCfg: string,
  variables: FlagVariables,
): string[] {
  if (login === null) return [];
  const values = new ConfigValues(
    parseProperties(zooCfg),
    propertiesOf(serverFlags(variables, [])),
  );
  const algorithm = values.get('DigestAuthenticationProvider.digestAlg');
  const digest = digestIdentity(login, algorithm, nodeHashes);
  return [`-Dzookeeper.DigestAuthenticationProvider.superDigest=${digest}`];
}
