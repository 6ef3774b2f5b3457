/**
 * Refuses to start a server if a mistake in its server list, such as a misspelled or repeated
 * `server.N` key, would make it run standalone. Such a server would accept writes on its own, and
 * its data would diverge from the ensemble's. Apache's server does not make this check.
 */

import { ConfigError } from './config-error.ts';
import { type ConfigLine, isDynamicKey, isKnownKey } from './config-values.ts';
import { looksLikeServer, meantKey } from './key-names.ts';

/** `lines` are the source lines of the list, including overridden duplicates. */
export function refuseLostMembers(lines: readonly ConfigLine[]): void {
  const last = new Map(lines);
  for (const [key, value] of lines) {
    if (!isDynamicKey(key) && !isKnownKey(key) && looksLikeServer(value)) {
      refuse(`"${key}=${value}" is not a server line: ${meantKey(key, value)}`);
    }
    if (key.startsWith('server.') && !isKnownKey(key) && last.get(key) !== value) {
      refuse(`the file sets "${key}" to both "${value}" and "${last.get(key)}"`);
    }
  }
}

function refuse(reason: string): never {
  throw new ConfigError(
    `Cannot tell whether this server is standalone or an ensemble member: ${reason}. Correct ` +
      'the line, or remove it',
  );
}
