/**
 * Checks that a server is not about to run standalone by mistake. An ensemble member that starts
 * without its server list accepts writes on its own, so its history diverges from the ensemble's.
 * The server therefore refuses to start if the list appears to contain a mistake, although Apache's
 * server would start.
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
    `Cannot tell whether this server is standalone or has lost its ensemble: ${reason}. Correct ` +
      'the line, or remove it',
  );
}
