/**
 * Reads the password of ZooKeeper's `super` user from a mounted Kubernetes Secret. From this
 * password, it derives the login for commands and the `superDigest` setting for servers.
 */

import fs from 'node:fs';
import { attempt } from '../../../config/attempt.ts';
import { EXIT_INVALID_CONFIG } from '../../../config/config-error.ts';
import { ConfigValues } from '../../../config/config-values.ts';
import { type FlagVariables, propertiesOf, serverFlags } from '../../../config/jvm-flags.ts';
import { parseProperties } from '../../../config/properties-file.ts';
import { nodeHashes } from '../../../io/hashes.ts';
import { digestIdentity } from '../../../ops/identity/digest-provider.ts';

/**
 * The `digest` credentials of the user `super`, or null without a password. The password comes from
 * the pods' secret, as UTF-8 with surrounding whitespace removed.
 */
export function adminLogin(file: string): string | null {
  if (file === '' || !fs.existsSync(file)) return null;
  const secret = () => fs.readFileSync(file, 'utf8').trim();
  const password = attempt(`Cannot read "${file}"`, secret, EXIT_INVALID_CONFIG);
  return password === '' ? null : `super:${password}`;
}

/** The flags that give a server with this `zoo.cfg` and environment the super user's digest. */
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
