/**
 * Configures SASL authentication for the pods and jobs of the Helm chart. The chart passes the
 * settings in environment variables, with the names that Bitnami's ZooKeeper image uses.
 */

import { attempt } from '../../../config/attempt.ts';
import { parseProperties } from '../../../config/properties-file.ts';
import { replaceFiles } from '../../../host/server-files.ts';
import { logins } from '../image/image-logins.ts';
import { ImageVariables } from '../image/image-variables.ts';
import type { Variables } from '../pod/pod-options.ts';

/** The chart sets this path in CLIENT_JVMFLAGS, for commands that an operator runs in a pod. */
const JAAS_FILE = '/tmp/zabra-jaas.conf';

/** The shared zoo.cfg with the keys that the logins need, unless it sets them. */
export function withLoginLines(base: string, environment: Variables): string {
  const present = parseProperties(base);
  const { lines } = logins(new ImageVariables(environment));
  const missing = lines.filter((line) => !present.has(line.slice(0, line.indexOf('='))));
  return `${missing.map((line) => `${line}\n`).join('')}${base}`;
}

/** Writes the JAAS file if there are logins, and sets it for this process and its children. */
export function useLogins(environment: Record<string, string | undefined>): void {
  const { jaas } = logins(new ImageVariables(environment));
  if (jaas === '') return;
  attempt(`Cannot write "${JAAS_FILE}"`, () =>
    replaceFiles({ [JAAS_FILE]: jaas }, { mode: 0o600 }),
  );
  const flag = `-Djava.security.auth.login.config=${JAAS_FILE}`;
  environment['JVMFLAGS'] = `${flag} ${environment['JVMFLAGS'] ?? ''}`;
}
